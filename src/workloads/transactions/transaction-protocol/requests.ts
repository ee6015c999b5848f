/** The requests of a transactional producer in both protocols. Each results in an error code, and perhaps more. */

import type { TopicPartition } from '../../../client/topic-partition.ts'
import { apis } from '../../../protocol/apis.ts'
import { COORDINATOR_KEY_TYPE } from '../../../protocol/constants.ts'
import type { ClusterView, Request } from './cluster-view.ts'

/** The group whose offsets the transactions commit. It has no members. */
export const GROUP_ID = 'ledger-readers'

export interface ProducerIdentity {
  readonly producerId: number
  readonly producerEpoch: number
}

/** Whom a request claims to come from. */
export interface Sender extends ProducerIdentity {
  readonly transactionalId: string
  readonly isVersion2: boolean
}

export interface Result {
  readonly errorCode: number
}

export function initProducerId(
  cluster: ClusterView,
  sender: Sender,
  transactionTimeoutMs: number,
): Request<Result & ProducerIdentity> {
  const body = { ...sender, transactionTimeoutMs }
  return cluster.request(coordinatorOf(sender), apis.initProducerId, cluster.pick(3, 4, 5), body)
}

/** Only the old protocol has this request. */
export function addPartition(
  cluster: ClusterView,
  sender: Sender,
  { topic, partition }: TopicPartition,
): Request<Result> {
  const request = cluster.request(coordinatorOf(sender), apis.addPartitionsToTxn, cluster.below(4), {
    v3AndBelowTransactionalId: sender.transactionalId,
    v3AndBelowProducerId: sender.producerId,
    v3AndBelowProducerEpoch: sender.producerEpoch,
    v3AndBelowTopics: [{ name: topic, partitions: [partition] }],
  })
  return async (connection) => {
    const result = (await request(connection))?.resultsByTopicV3AndBelow[0]?.resultsByPartition[0]
    return result && { errorCode: result.partitionErrorCode }
  }
}

/** Only the old protocol has this request. */
export function addOffsets(cluster: ClusterView, sender: Sender): Request<Result> {
  return cluster.request(coordinatorOf(sender), apis.addOffsetsToTxn, cluster.below(5), {
    ...sender,
    groupId: GROUP_ID,
  })
}

export function produce(
  cluster: ClusterView,
  { transactionalId, isVersion2 }: Sender,
  target: TopicPartition,
  records: Uint8Array,
): Request<Result & { readonly baseOffset: number }> {
  const request = cluster.request(target, apis.produce, isVersion2 ? 12 : cluster.pick(7, 9, 11), {
    transactionalId,
    acks: -1,
    timeoutMs: 1000,
    topicData: [{ name: target.topic, partitionData: [{ index: target.partition, records }] }],
  })
  return async (connection) => (await request(connection))?.responses[0]?.partitionResponses[0]
}

/** With `isZombie`, the request names a member and a generation that the group does not have. */
export function commitOffset(
  cluster: ClusterView,
  sender: Sender,
  target: TopicPartition,
  isZombie: boolean,
): Request<Result> {
  const version = sender.isVersion2 ? 5 : isZombie ? cluster.pick(3, 4) : cluster.below(5)
  const request = cluster.request(
    { keyType: COORDINATOR_KEY_TYPE.group, key: GROUP_ID },
    apis.txnOffsetCommit,
    version,
    {
      ...sender,
      ...(isZombie && { memberId: 'former-member', generationIdOrMemberEpoch: 1 }),
      groupId: GROUP_ID,
      topics: someOffset(cluster, target),
    },
  )
  return async (connection) => (await request(connection))?.topics[0]?.partitions[0]
}

/** The response of version 2 has the producer id and epoch of the next transaction. */
export function endTransaction(
  cluster: ClusterView,
  sender: Sender,
  committed: boolean,
): Request<Result & ProducerIdentity> {
  const version = sender.isVersion2 ? 5 : cluster.below(5)
  return cluster.request(coordinatorOf(sender), apis.endTxn, version, { ...sender, committed })
}

/** The topics of a request that commits a random offset for one partition. */
export function someOffset(cluster: ClusterView, { topic, partition }: TopicPartition) {
  const offset = { partitionIndex: partition, committedOffset: cluster.below(100_000), committedMetadata: null }
  return [{ name: topic, partitions: [offset] }]
}

function coordinatorOf({ transactionalId }: Sender) {
  return { keyType: COORDINATOR_KEY_TYPE.transaction, key: transactionalId } as const
}
