/**
 * FindCoordinator (key 10), versions 0 to 6: returns the leader of the group's partition of `__consumer_offsets`. The
 * first request triggers the creation of that topic.
 *
 * Version 4 accepts several keys (KIP-699). Transactions are not supported and get UNSUPPORTED_VERSION, which makes
 * clients fail at once; with COORDINATOR_NOT_AVAILABLE they would retry until they time out. Share groups are not
 * supported either.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode, errorMessage } from '../../protocol/errors.ts'
import { endpointAt } from '../metadata/broker-image.ts'
import { handler, type Services } from './services.ts'

const GROUP = 0
const TRANSACTION = 1

/** The first version that accepts several keys. */
const SEVERAL_SINCE = 4

interface Coordinator {
  readonly errorCode: ErrorCode
  readonly errorMessage: string
  readonly nodeId: number
  readonly host: string
  readonly port: number
}

export const handleFindCoordinator = handler(apis.findCoordinator, (services, context, request, answer) => {
  const { key, keyType, coordinatorKeys } = request
  if (keyType === TRANSACTION) services.unserved.asked(context.clientId, 'transactions')
  const find = (id: string): Coordinator => coordinatorOf(services, context.listener, keyType, id)
  if (context.apiVersion < SEVERAL_SINCE) {
    const found = find(key)
    // In these versions Kafka reports success with the name of the error code.
    return answer(found.errorCode === errorCode.NONE ? { ...found, errorMessage: 'NONE' } : found)
  }
  answer({ coordinators: coordinatorKeys.map((each) => ({ key: each, ...find(each) })) })
})

function coordinatorOf({ image, groups }: Services, listener: string, keyType: number, id: string): Coordinator {
  if (keyType === TRANSACTION) {
    return { ...nobody(errorCode.UNSUPPORTED_VERSION), errorMessage: 'this broker does not serve transactions' }
  }
  if (keyType !== GROUP) return nobody(errorCode.INVALID_REQUEST)
  const leader = groups.topic.leaderOf(id)
  const broker = image.broker(leader)
  const endpoint = broker?.fenced === false ? endpointAt(broker, listener) : undefined
  if (endpoint === undefined) return nobody(errorCode.COORDINATOR_NOT_AVAILABLE)
  return { errorCode: errorCode.NONE, errorMessage: '', nodeId: leader, host: endpoint.host, port: endpoint.port }
}

function nobody(code: ErrorCode): Coordinator {
  return { errorCode: code, errorMessage: errorMessage(code), nodeId: -1, host: '', port: -1 }
}
