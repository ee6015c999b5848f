/**
 * DescribeAcls, CreateAcls and DeleteAcls (keys 29 to 31), versions 1 to 3. There is no authorizer, so they fail with
 * SECURITY_DISABLED, as they do in a Kafka cluster without one. Tools such as MirrorMaker 2 expect that error.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { type Handler, handler } from './services.ts'

const disabled = { errorCode: errorCode.SECURITY_DISABLED, errorMessage: 'No Authorizer is configured.' }

export const aclHandlers: readonly Handler[] = [
  handler(apis.describeAcls, { required: ['Cluster:Describe'] }, (_services, _context, _request, answer) =>
    answer({ ...disabled, errorMessage: 'No Authorizer is configured on the broker', resources: [] }),
  ),
  handler(apis.createAcls, { required: ['Cluster:Alter'] }, (_services, _context, { creations }, answer) =>
    answer({ results: creations.map(() => disabled) }),
  ),
  handler(apis.deleteAcls, { required: ['Cluster:Alter'] }, (_services, _context, { filters }, answer) =>
    answer({ filterResults: filters.map(() => ({ ...disabled, matchingAcls: [] })) }),
  ),
]
