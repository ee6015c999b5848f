/** A controller listens before it has caught up with the metadata log, so it receives requests that it cannot decide yet. */

import { errorCode } from '../../../protocol/errors.ts'
import { isTenant } from '../../facts/tenants.ts'
import { isSuperUser } from '../../model/security/permissions.ts'
import { guarantee } from '../invariant.ts'
import { hasCode } from '../responses/codes.ts'
import { neededPermissions } from './needed-permissions.ts'

/** The state has the end of the newest image that an earlier process of the node had. */
export const aclsAreLoadedFirst = guarantee('S41 ACLs are loaded first', {
  statement:
    'A node that restarts serves only super users until it has its ACLs again. Without them, it could allow what they deny.',
  source: 'KIP-801',
  scope: 'node',
  initial: () => ({ earlierEnd: 0 }),
  ProcessEnded(state, { node }, model) {
    state.earlierEnd = Math.max(state.earlierEnd, model.node(node).imageEnd)
  },
  Served({ earlierEnd }, { node: id, request, session, body }, model) {
    const node = model.node(id)
    if (node.isServing || !node.hasAuthorizer || earlierEnd === 0 || !isTenant(request.clientId)) return undefined
    if (session === undefined || isSuperUser(node.options.settings, session.user)) return undefined
    if (neededPermissions.get(request.api)!.needs === undefined) return undefined
    const end = Math.max(node.imageEnd, node.deliveredEnd)
    if (end >= earlierEnd || hasCode(body, errorCode.UNKNOWN_SERVER_ERROR)) return true
    return `the ${request.api.name} request of ${session.user} was decided with the metadata below offset ${end}, although the node had that below ${earlierEnd} before its restart`
  },
})
