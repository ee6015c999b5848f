/**
 * WriteTxnMarkers (key 27), versions 1 and 2: appends transaction markers as the leader, and responds when all in-sync
 * replicas have them. Coordinators send it, and so do tools that abort a hanging transaction (KIP-664).
 *
 * A marker is refused if its producer epoch or its coordinator epoch is fenced. From version 2, that of a transaction of
 * version 2 must have a higher epoch than the open transaction (KIP-1228). Markers for `__consumer_offsets` go through the
 * group coordinator. Unlike in Kafka, markers for `__transaction_state` are refused, and a negative producer id or epoch
 * is INVALID_REQUEST instead of UNKNOWN_SERVER_ERROR.
 */

import { apis } from '../../protocol/apis.ts'
import { ACKS, OFFSETS_TOPIC, SHARE_STATE_TOPIC, TRANSACTIONS_TOPIC } from '../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { WriteTxnMarkersRequest } from '../../protocol/messages/27-write-txn-markers.ts'
import { getOrInsert } from '../../world/maps.ts'
import type { TransactionMarker } from '../log/producers/transaction-marker.ts'
import { type Appended, ProduceOperation } from '../produce/produce-operation.ts'
import { mergedPartitions } from '../transactions/transaction-state.ts'
import type { Denial } from './needs.ts'
import { handler, type Services } from './services.ts'

/** One marker for one partition. */
interface Write {
  readonly marker: TransactionMarker
  readonly topic: string
  readonly index: number
  /** Its error code is final when the request is complete. */
  outcome: { readonly errorCode: ErrorCode }
}

const needs = {
  required: [{ permission: 'Cluster:ClusterAction', or: 'Cluster:Alter' }],
  denied: ({ errorCode: code }: Denial, request: WriteTxnMarkersRequest) => ({
    markers: resultsOf(writesOf(request).map((write) => ({ ...write, outcome: { errorCode: code } }))),
  }),
} as const

export const handleWriteTxnMarkers = handler(apis.writeTxnMarkers, needs, (services, context, request, answer) => {
  const { partitions, groups } = services
  const writes = writesOf(request)
  // The replication of all data partitions counts as one.
  let pending = 1
  const completeOne = (): void => {
    if (--pending === 0) answer({ markers: resultsOf(writes) })
  }
  const appended: Appended[] = []
  for (const write of writes) {
    const problem = writeProblem(services, write)
    if (problem !== undefined) write.outcome = { errorCode: problem }
    else if (write.topic === OFFSETS_TOPIC) {
      pending++
      groups.writeMarker(write.index, write.marker, (error) => {
        write.outcome = { errorCode: error }
        completeOne()
      })
    } else {
      const outcome = append(services, write)
      write.outcome = outcome
      if ('partition' in outcome) appended.push(outcome)
    }
  }
  partitions.completeWaiting()
  const timeoutMs = services.settings.value('internal.request.timeout.ms')
  const options = { produces: partitions.produces, acks: ACKS.all, timeoutMs, flushTimeoutMs: timeoutMs }
  const operation = new ProduceOperation(options, appended, completeOne)
  operation.start()
  context.whenGone?.(() => operation.abandon())
})

/** A partition that a marker lists twice gets it once. */
function writesOf({ markers }: WriteTxnMarkersRequest): readonly Write[] {
  return markers.flatMap(({ transactionResult: isCommitted, topics, ...epochs }) => {
    const marker = { ...epochs, isCommitted }
    const partitions = mergedPartitions(topics.map(({ name, partitionIndexes }) => [name, partitionIndexes] as const))
    return [...partitions].flatMap(([topic, indexes]) =>
      Array.from(indexes, (index) => ({ marker, topic, index, outcome: { errorCode: errorCode.NONE } })),
    )
  })
}

/** As in Kafka, a partition without a replica here is unknown, even if another broker leads it. */
function writeProblem({ partitions }: Services, { marker, topic, index }: Write): ErrorCode | undefined {
  if (partitions.get(topic, index) === undefined) return errorCode.UNKNOWN_TOPIC_OR_PARTITION
  if (marker.producerId < 0 || marker.producerEpoch < 0) return errorCode.INVALID_REQUEST
  return topic === TRANSACTIONS_TOPIC || topic === SHARE_STATE_TOPIC ? errorCode.INVALID_TOPIC_EXCEPTION : undefined
}

function append({ partitions }: Services, { marker, topic, index }: Write): Appended | Write['outcome'] {
  const partition = partitions.get(topic, index)!
  const problem = partition.asLeader.appendProblem(ACKS.all)
  if (problem !== undefined) return { errorCode: problem }
  const result = partition.asLeader.appendMarker(marker)
  if (result.kind === 'refused') return { errorCode: errorCode[result.error] }
  if (result.kind !== 'appended') return { errorCode: errorCode.KAFKA_STORAGE_ERROR }
  return { partition, epoch: partition.leaderEpoch, endOffset: result.endOffset, errorCode: errorCode.NONE }
}

/** One entry for each producer. If several of its markers name a partition, the result of the last is reported. */
function resultsOf(writes: readonly Write[]) {
  const producers = new Map<number, Map<string, Map<number, ErrorCode>>>()
  for (const { marker, topic, index, outcome } of writes) {
    const topics = getOrInsert(producers, marker.producerId, () => new Map())
    topics.set(topic, (topics.get(topic) ?? new Map<number, ErrorCode>()).set(index, outcome.errorCode))
  }
  return Array.from(producers, ([producerId, topics]) => ({
    producerId,
    topics: Array.from(topics, ([name, codes]) => ({
      name,
      partitions: Array.from(codes, ([partitionIndex, code]) => ({ partitionIndex, errorCode: code })),
    })),
  }))
}
