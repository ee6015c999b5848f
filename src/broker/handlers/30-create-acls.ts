/**
 * CreateAcls (key 30), versions 1 to 3: responds for each ACL once the new ones are committed. Brokers may learn of them
 * slightly later. Without an authorizer it fails with SECURITY_DISABLED.
 */

import type { AclBinding } from '../../protocol/acls.ts'
import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { CreateAclsRequest } from '../../protocol/messages/30-create-acls.ts'
import { hostRefusal, warnOfIneffectiveAcls } from '../authorization/ineffective-acls.ts'
import { createAcls } from '../controller/acls.ts'
import { LEVEL_OF, missingUpgrade } from '../metadata/features.ts'
import { type Denial, NO_AUTHORIZER } from './needs.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:Alter'], denied: failAll } as const

export const handleCreateAcls = handler(apis.createAcls, needs, (services, _, request, answer) => {
  const { authorizer, controller, observer } = services
  if (authorizer === undefined) return answer(failAll(NO_AUTHORIZER, request))
  const acls = request.creations.map(({ resourcePatternType: patternType, ...rest }) => ({ ...rest, patternType }))
  const created = { errorCode: errorCode.NONE, errorMessage: '' }
  const check = (acl: AclBinding) => hostRefusal(acl, missingUpgrade(controller.state, LEVEL_OF.aclSubnets))
  createAcls(controller, acls, check, (outcomes) => {
    const stored = acls.filter((_acl, index) => outcomes[index] === undefined)
    warnOfIneffectiveAcls(stored, observer)
    answer({ results: outcomes.map((refusal) => refusal ?? created) })
  })
})

function failAll(denial: Denial, { creations }: CreateAclsRequest) {
  return { results: creations.map(() => denial) }
}
