/**
 * DeleteAcls (key 31), versions 1 to 3: responds for each filter with the ACLs that it matched, once their deletion is
 * committed. Without an authorizer it fails with SECURITY_DISABLED.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { DeleteAclsRequest } from '../../protocol/messages/31-delete-acls.ts'
import { deleteAcls } from '../controller/acls.ts'
import { Refusal } from '../controller/refusal.ts'
import { type Denial, NO_AUTHORIZER } from './needs.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:Alter'], denied: failAll } as const

export const handleDeleteAcls = handler(apis.deleteAcls, needs, ({ authorizer, controller }, _, request, answer) => {
  if (authorizer === undefined) return answer(failAll(NO_AUTHORIZER, request))
  const success = { errorCode: errorCode.NONE, errorMessage: null }
  deleteAcls(controller, request.filters, (outcomes) => {
    const filterResults = outcomes.map((outcome) =>
      outcome instanceof Refusal
        ? { errorCode: outcome.errorCode, errorMessage: outcome.errorMessage, matchingAcls: [] }
        : { ...success, matchingAcls: outcome.map((acl) => ({ ...acl, ...success })) },
    )
    answer({ filterResults })
  })
})

function failAll(denial: Denial, { filters }: DeleteAclsRequest) {
  return { filterResults: filters.map(() => ({ ...denial, matchingAcls: [] })) }
}
