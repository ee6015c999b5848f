import { errorCode } from '../../../../protocol/errors.ts'
import type { FactOf } from '../../../model/facts.ts'
import type { CommittedPartition } from '../../../model/metadata/cluster-state.ts'
import type { PastState } from '../../../model/metadata/metadata-history.ts'
import { protocolRule } from '../../invariant.ts'
import { checkEquals, isValidTopicName } from '../codes.ts'
import { Intervals } from '../intervals.ts'

type Response = FactOf<'DescribeTopicPartitionsResponse'>
type Request = Response['request']['body']

export const describedPartitions = protocolRule<Intervals>('S31 described partitions', {
  statement:
    "Each page of DescribeTopicPartitions has the next partitions of the node's image, and a cursor exactly if more follow.",
  source: 'KIP-966',
  scope: 'node',
  initial: () => new Intervals(),
  on: {
    DescribeTopicPartitionsRequest: (intervals, fact, model) => intervals.begin(model, fact),
    DescribeTopicPartitionsResponse(intervals, fact, model) {
      const pages = intervals.states(model, fact)?.map((state) => expectedPage(state, fact.request.body))
      return pages && checkEquals('DescribeTopicPartitions', actualPage(fact.body), pages)
    },
  },
})

/** A page as a flat list: a partition or an error per entry, and at the end the position of the next page. */
function actualPage({ topics, nextCursor }: Response['body']): readonly unknown[] {
  const entries = topics.flatMap(({ name, errorCode: code, partitions }): unknown[] =>
    code !== errorCode.NONE
      ? [[name, code]]
      : partitions.map((one) => [
          ...[name, one.partitionIndex, one.leaderId, one.leaderEpoch, one.replicaNodes, one.isrNodes],
          ...[one.eligibleLeaderReplicas, one.lastKnownElr, one.offlineReplicas],
        ]),
  )
  return [...entries, nextCursor && [nextCursor.topicName, nextCursor.partitionIndex]]
}

function expectedPage(state: PastState, { topics, cursor, responsePartitionLimit }: Request): readonly unknown[] {
  const named = topics.map(({ name }) => name)
  const { topicName: firstName = '', partitionIndex: firstIndex = 0 } = cursor ?? {}
  const isCursorForeign = cursor !== null && named.length > 0 && !named.includes(firstName)
  if (isCursorForeign || firstIndex < 0) return [...named.map((name) => [name, errorCode.INVALID_REQUEST]), null]
  const names = [...new Set(named.length > 0 ? named : state.topics.values())]
    .filter((name) => name >= firstName)
    .sort()
  const entries: unknown[] = []
  let left = responsePartitionLimit
  for (const name of names) {
    if (left === 0) return [...entries, [name, 0]]
    const topicId = state.topicId(name)
    const refusal = isValidTopicName(name) ? errorCode.UNKNOWN_TOPIC_OR_PARTITION : errorCode.INVALID_TOPIC_EXCEPTION
    if (topicId === undefined) entries.push([name, refusal])
    for (const partition of state.partitionsOf(topicId).slice(name === firstName ? firstIndex : 0)) {
      if (left-- === 0) return [...entries, [name, partition.index]]
      entries.push(entryOf(state, name, partition))
    }
  }
  return [...entries, null]
}

function entryOf({ brokers }: PastState, name: string, partition: CommittedPartition): readonly unknown[] {
  const { index, leader, leaderEpoch, replicas, isr, elr, lastKnownElr } = partition
  const isOffline = (id: number) => brokers.get(id)?.isFenced !== false
  return [
    name,
    index,
    isOffline(leader) ? -1 : leader,
    leaderEpoch,
    replicas,
    isr,
    elr,
    lastKnownElr,
    replicas.filter(isOffline),
  ]
}
