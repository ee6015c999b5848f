/**
 * FindCoordinator (key 10), versions 0 to 6: returns the leader of a group's partition of `__consumer_offsets`, or of a transactional
 * id's partition of `__transaction_state`. The first request triggers the creation of that topic.
 *
 * Version 4 accepts several keys (KIP-699). Version 6 lets brokers find a share partition in `__share_group_state` (KIP-932).
 */

import { apis } from '../../protocol/apis.ts'
import { COORDINATOR_KEY_TYPE } from '../../protocol/constants.ts'
import { type ErrorCode, errorCode, errorMessage } from '../../protocol/errors.ts'
import { parseUuid } from '../../protocol/uuid.ts'
import { shareStateId } from '../coordinator/share-state-client.ts'
import { endpointAt } from '../metadata/broker-image.ts'
import { denialOf } from './needs.ts'
import { type AuthorizedContext, handler, type Services } from './services.ts'

const SHARE_SINCE = 6

/** The first version that accepts several keys. */
const SEVERAL_SINCE = 4

interface Coordinator {
  readonly errorCode: ErrorCode
  readonly errorMessage: string
  readonly nodeId: number
  readonly host: string
  readonly port: number
}

function isForShares({ keyType }: { readonly keyType: number }, apiVersion: number): boolean {
  return keyType === COORDINATOR_KEY_TYPE.share && apiVersion >= SHARE_SINCE
}

const needs = {
  required: [{ permission: 'Cluster:ClusterAction', when: isForShares, condition: 'for share partitions' }],
  perResource: ['Group:Describe', 'TransactionalId:Describe'],
} as const

export const handleFindCoordinator = handler(apis.findCoordinator, needs, (services, context, request, answer) => {
  const { key, keyType, coordinatorKeys } = request
  const find = (id: string): Coordinator =>
    isForShares(request, context.apiVersion)
      ? shareCoordinatorOf(services, context.listener, id)
      : coordinatorOf(services, context, keyType, id)
  if (context.apiVersion < SEVERAL_SINCE) {
    const found = find(key)
    // In these versions Kafka reports success with the name of the error code.
    return answer(found.errorCode === errorCode.NONE ? { ...found, errorMessage: 'NONE' } : found)
  }
  answer({ coordinators: coordinatorKeys.map((each) => ({ key: each, ...find(each) })) })
})

function coordinatorOf(
  { image, groups, transactions }: Services,
  { listener, access }: AuthorizedContext<(typeof needs.perResource)[number]>,
  keyType: number,
  id: string,
): Coordinator {
  if (keyType !== COORDINATOR_KEY_TYPE.group && keyType !== COORDINATOR_KEY_TYPE.transaction)
    return nobody(errorCode.INVALID_REQUEST)
  const permission = keyType === COORDINATOR_KEY_TYPE.group ? 'Group:Describe' : 'TransactionalId:Describe'
  if (!access.allows(permission, id)) return nobody(denialOf(permission).errorCode)
  return located(image, listener, (keyType === COORDINATOR_KEY_TYPE.group ? groups : transactions).topic.leaderOf(id))
}

/** The key is `group:topic id:partition`, and the group may contain colons. */
function shareCoordinatorOf({ image, shareCoordinator }: Services, listener: string, key: string): Coordinator {
  const [, groupId = '', topic = '', index] = /^(.*):([^:]{22}):([+-]?\d{1,10})$/s.exec(key) ?? []
  const topicId = parseUuid(topic)
  const partition = Number(index)
  if (groupId.trim() === '' || topicId === undefined || partition !== (partition | 0))
    return nobody(errorCode.INVALID_REQUEST)
  return located(image, listener, shareCoordinator.topic.leaderOf(shareStateId({ groupId, topicId, partition })))
}

function located(image: Services['image'], listener: string, leader: number): Coordinator {
  const broker = image.broker(leader)
  const endpoint = broker?.fenced === false ? endpointAt(broker, listener) : undefined
  if (endpoint === undefined) return nobody(errorCode.COORDINATOR_NOT_AVAILABLE)
  return { errorCode: errorCode.NONE, errorMessage: '', nodeId: leader, host: endpoint.host, port: endpoint.port }
}

function nobody(code: ErrorCode): Coordinator {
  return { errorCode: code, errorMessage: errorMessage(code), nodeId: -1, host: '', port: -1 }
}
