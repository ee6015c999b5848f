import { type Api, apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Client } from '../../model/clients/client.ts'
import { protocolRule } from '../invariant.ts'

/** A member or a producer has one call of each of these at a time. */
const SEQUENTIAL: readonly Api[] = [apis.heartbeat, apis.joinGroup, apis.syncGroup, apis.endTxn]

/** For each client, the API whose request has failed since it last found a coordinator. */
export const clientsFollowCoordinators = protocolRule<WeakMap<Client, Api>>('S50 clients follow their coordinators', {
  statement:
    'If its coordinator does not respond or has moved, a client looks it up before it repeats the request, even in a new call.',
  source: 'Kafka protocol guide, NOT_COORDINATOR',
  initial: () => new WeakMap(),
  on: {
    AttemptEnded(failed, { client, attempt: { api, error, codes, hasFailed } }) {
      if (api === apis.findCoordinator && !hasFailed) failed.delete(client)
      const hasMoved = error !== undefined || codes.includes(errorCode.NOT_COORDINATOR)
      if (hasMoved && SEQUENTIAL.includes(api) && client.callsOf(api).length > 0) failed.set(client, api)
    },
    AttemptStarted(failed, { client, attempt: { api, broker } }) {
      if (!SEQUENTIAL.includes(api) || client.callsOf(api).length !== 1) return
      return (
        failed.get(client) !== api ||
        `${client.name} sent ${api.name} to node ${broker} again, without looking for its coordinator`
      )
    },
  },
})
