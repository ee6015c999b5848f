/** Splits the responses about records into one entry for each partition, together with what the request said about it. */

import { ISOLATION_LEVEL, REPLICA_ID } from '../../protocol/constants.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import type { ResponseFact } from './facts.ts'

interface Addressed {
  /** Empty if the version names topics by id. */
  readonly topic: string
  /** Absent or zero if the version names topics by name. */
  readonly topicId?: Uuid
  readonly index: number
  readonly errorCode: number
}

export interface Produced extends Addressed {
  readonly type: 'Produced'
  readonly acks: number
  /** The batch as the producer sent it. */
  readonly sent: Uint8Array
  readonly baseOffset: number
  readonly logAppendTimeMs: number
}

export interface Fetched extends Addressed {
  readonly type: 'Fetched'
  /** −1 if the request named none, or left the partition to its fetch session. */
  readonly requestedEpoch: number
  readonly highWatermark: number
  /** Where the log diverges from what the consumer has read, if it does (KIP-320). */
  readonly divergingOffset: number | undefined
  /** Valid only until the listener returns. */
  readonly records: Uint8Array
  /** The aborted transactions that the consumer must skip. Undefined unless it reads committed records only. */
  readonly aborted: readonly { readonly producerId: number; readonly firstOffset: number }[] | undefined
}

export interface OffsetListed extends Addressed {
  readonly type: 'OffsetListed'
  readonly requestedEpoch: number
  /** A time, or a negative code such as −1 for the latest offset. */
  readonly requestedTimestamp: number
  readonly offset: number
  readonly timestamp: number
  readonly leaderEpoch: number
}

export interface RecordsDeleted extends Addressed {
  readonly type: 'RecordsDeleted'
  readonly requestedOffset: number
  readonly lowWatermark: number
}

export type PartitionResponse = Produced | Fetched | OffsetListed | RecordsDeleted

const NO_RECORDS = new Uint8Array(0)

export function produced({ request, body }: ResponseFact<'Produce'>): readonly Produced[] {
  const { acks, topicData } = request.body
  return body.responses.flatMap(({ name: topic, topicId, partitionResponses }, topicAt) =>
    partitionResponses.map(({ index, errorCode, baseOffset, logAppendTimeMs }, at): Produced => {
      const sent = topicData[topicAt]?.partitionData[at]?.records ?? NO_RECORDS
      return { type: 'Produced', topic, topicId, index, errorCode, acks, sent, baseOffset, logAppendTimeMs }
    }),
  )
}

export function fetched({ request, body }: ResponseFact<'Fetch'>): readonly Fetched[] {
  const readsCommitted = request.body.isolationLevel === ISOLATION_LEVEL.read_committed
  return body.responses.flatMap(({ topic, topicId, partitions }) => {
    const requested = request.body.topics.find((one) => one.topic === topic && one.topicId === topicId)?.partitions
    return partitions.map(({ partitionIndex: index, divergingEpoch, abortedTransactions, ...found }): Fetched => {
      const requestedEpoch = requested?.findLast(({ partition }) => partition === index)?.currentLeaderEpoch ?? -1
      const divergingOffset = divergingEpoch.epoch >= 0 ? divergingEpoch.endOffset : undefined
      const records = found.records ?? NO_RECORDS
      const aborted = readsCommitted ? (abortedTransactions ?? []) : undefined
      return { ...found, type: 'Fetched', topic, topicId, index, requestedEpoch, divergingOffset, records, aborted }
    })
  })
}

export function offsetsListed({ request, body }: ResponseFact<'ListOffsets'>): readonly OffsetListed[] {
  // Only consumers are limited to committed records.
  if (request.body.replicaId !== REPLICA_ID.consumer) return []
  return body.topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partitionIndex: index, ...found }): OffsetListed => {
      const requested = lastNamed(request.body.topics, topic, index)
      const requestedEpoch = requested?.currentLeaderEpoch ?? -1
      const requestedTimestamp = requested?.timestamp ?? -1
      return { type: 'OffsetListed', topic, index, requestedEpoch, requestedTimestamp, ...found }
    }),
  )
}

export function recordsDeleted({ request, body }: ResponseFact<'DeleteRecords'>): readonly RecordsDeleted[] {
  return body.topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partitionIndex: index, errorCode, lowWatermark }): RecordsDeleted => {
      const requestedOffset = lastNamed(request.body.topics, topic, index)?.offset ?? -1
      return { type: 'RecordsDeleted', topic, index, errorCode, requestedOffset, lowWatermark }
    }),
  )
}

/** If a request names a partition twice, the last entry counts. */
function lastNamed<Entry extends { readonly partitionIndex: number }>(
  topics: readonly { readonly name: string; readonly partitions: readonly Entry[] }[],
  topic: string,
  index: number,
): Entry | undefined {
  const entries = topics.flatMap(({ name, partitions }) => (name === topic ? partitions : []))
  return entries.findLast(({ partitionIndex }) => partitionIndex === index)
}
