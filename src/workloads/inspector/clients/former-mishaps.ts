/** The mishaps of the operations with the suffix `-unreliable`. Only saved plans have them, and a change would alter their runs. */

import { type Api, apis } from '../../../protocol/apis.ts'
import type { ErrorName } from '../../../protocol/errors.ts'
import type { Dice } from '../dice.ts'
import type { Mishap, MishapOf } from './unreliable-network.ts'

const ofLeader = ['NOT_LEADER_OR_FOLLOWER', 'UNKNOWN_TOPIC_OR_PARTITION', 'TOPIC_AUTHORIZATION_FAILED'] as const
const ofCoordinator = ['NOT_COORDINATOR', 'COORDINATOR_LOAD_IN_PROGRESS'] as const
const ofGroup = [...ofCoordinator, 'GROUP_AUTHORIZATION_FAILED'] as const
const ofMember = [...ofGroup, 'UNKNOWN_MEMBER_ID', 'ILLEGAL_GENERATION', 'REBALANCE_IN_PROGRESS'] as const
const ofId = [...ofCoordinator, 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'] as const
const ofTransaction = [...ofId, 'PRODUCER_FENCED', 'INVALID_PRODUCER_ID_MAPPING'] as const

const errors = new Map<Api, readonly ErrorName[]>([
  [apis.metadata, []],
  [apis.produce, [...ofLeader, 'NOT_ENOUGH_REPLICAS', 'UNKNOWN_PRODUCER_ID', 'INVALID_RECORD']],
  [apis.fetch, ['FETCH_SESSION_ID_NOT_FOUND', 'INVALID_FETCH_SESSION_EPOCH']],
  [apis.listOffsets, [...ofLeader, 'OFFSET_NOT_AVAILABLE']],
  [apis.deleteRecords, ofLeader],
  [apis.describeProducers, ofLeader],
  [apis.describeConfigs, ['TOPIC_AUTHORIZATION_FAILED']],
  [apis.findCoordinator, ['COORDINATOR_NOT_AVAILABLE']],
  [apis.joinGroup, [...ofGroup, 'UNKNOWN_MEMBER_ID', 'GROUP_MAX_SIZE_REACHED']],
  [apis.syncGroup, ofMember],
  [apis.heartbeat, ofMember],
  [apis.consumerGroupHeartbeat, [...ofGroup, 'UNKNOWN_MEMBER_ID', 'FENCED_MEMBER_EPOCH']],
  [apis.offsetCommit, [...ofGroup, 'UNKNOWN_MEMBER_ID']],
  [apis.offsetFetch, ofGroup],
  [apis.describeGroups, ofGroup],
  [apis.listGroups, ['COORDINATOR_LOAD_IN_PROGRESS']],
  [apis.initProducerId, [...ofCoordinator, 'CLUSTER_AUTHORIZATION_FAILED']],
  [apis.addPartitionsToTxn, ofTransaction],
  [apis.endTxn, ofTransaction],
  [apis.describeTransactions, ofId],
  [apis.listTransactions, ['COORDINATOR_LOAD_IN_PROGRESS']],
])

/** Half of the APIs fail. Some mishaps repeat for so long that a call times out. */
export function formerMishaps(dice: Dice): MishapOf {
  const coming = new Map([...errors.keys()].filter(() => dice.oneIn(2)).map((api) => [api, [] as Mishap[]]))
  return (api) => {
    const queue = coming.get(api)
    if (queue?.length === 0 && dice.oneIn(3)) {
      const mishap = dice.pick<Mishap>(['lost-request', 'lost-response', ...errors.get(api)!])
      queue.push(...Array<Mishap>(dice.mostly(1, [5])).fill(mishap))
    }
    return queue?.pop()
  }
}
