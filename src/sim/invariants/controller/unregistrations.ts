/** The effect and the cause of UnregisterController. A controller does not trace this API, so both are checked on the wire. */

import { errorCode } from '../../../protocol/errors.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import { codesIf } from '../../model/error-codes.ts'
import { checkEach, protocolRule } from '../invariant.ts'
import { checkChange, ofCommits } from '../responses/changes.ts'

/** The level of metadata.version from which controllers can be unregistered. */
const UNREGISTRATION_SINCE = 33

export const controllerUnregistrations = protocolRule<WeakMap<SeenRequest, number>>(
  'S21 controllers are unregistered as requested',
  {
    statement:
      'UnregisterController succeeds exactly if the controller is registered and not the active one, and only after its commit.',
    source: "Kafka's ClusterControlManager",
    initial: () => new WeakMap(),
    ...ofCommits('UnregisterController', ({ node, request, body: { errorCode: code } }, during, model) => {
      const { controllerId: id } = request.body
      if (code === errorCode.UNKNOWN_SERVER_ERROR && model.node(node).hasAuthorizer) return undefined
      // Any controller may have been the active one while the request was forwarded.
      if (code === errorCode.INVALID_REQUEST && model.voters.includes(id)) return undefined
      return checkChange(during, `the unregistration of controller ${id}`, {
        code,
        refusals: ({ features, controllers }) =>
          codesIf({
            UNSUPPORTED_VERSION: (features.get('metadata.version') ?? 0) < UNREGISTRATION_SINCE,
            CONTROLLER_ID_NOT_REGISTERED: !controllers.includes(id),
          }),
        isDone: ({ controllers }) => !controllers.includes(id),
      })
    }),
  },
)

/** The state has the ids that clients have asked to unregister. */
export const controllersStayRegistered = protocolRule<Set<number>>('S21 only requests unregister controllers', {
  statement: 'The active controller unregisters only a controller that a request has named, and never itself.',
  source: "Kafka's ClusterControlManager",
  initial: () => new Set(),
  UnregisterControllerRequest: (named, { body }) => void named.add(body.controllerId),
  ControllerDecided: (named, { node, records }) =>
    checkEach(records, (record) => {
      if (record.type !== 'UnregisterControllerRecord') return undefined
      const { controllerId: id } = record
      if (id === node) return `controller ${node} unregisters itself`
      return named.has(id) || `controller ${node} unregisters controller ${id} without a request`
    }),
})
