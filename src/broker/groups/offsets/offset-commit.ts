/**
 * The partitions of one request to commit offsets: the records that store them, and the error of each.
 *
 * A partition that does not exist, or whose metadata is too long, gets its own error and no record. Whether the sender
 * may commit is decided by its group. Source: Kafka's `KafkaApis` and `OffsetMetadataManager.commitOffset`.
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { NewRecord } from '../../coordinator/shard.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { encoded } from '../records/encoded.ts'
import { type CommittedOffset, offsetRecord } from './offset-records.ts'

export interface RequestedTopic {
  /** Undefined if the request has an unknown topic id. */
  readonly name: string | undefined
  readonly partitions: readonly RequestedOffset[]
  /** Set if the sender may not read the topic. It is not told whether the topic exists. */
  readonly isDenied?: boolean
}

interface RequestedOffset {
  readonly partitionIndex: number
  readonly committedOffset: number | bigint
  readonly committedLeaderEpoch: number
  readonly committedMetadata: string | null
}

interface PartitionResult {
  readonly partitionIndex: number
  errorCode: ErrorCode
}

/** A requested offset of a partition that exists. */
interface Existing {
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
  readonly requested: RequestedOffset
  readonly result: PartitionResult
}

export class OffsetCommit {
  /** The results by topic and partition, in the order of the request. */
  readonly results: readonly (readonly Readonly<PartitionResult>[])[]
  readonly #groupId: string
  readonly #existing: Existing[] = []

  constructor(image: Pick<MetadataImage, 'topic'>, groupId: string, topics: readonly RequestedTopic[]) {
    this.#groupId = groupId
    this.results = topics.map(({ name, partitions, isDenied }) => {
      if (isDenied)
        return partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          errorCode: errorCode.TOPIC_AUTHORIZATION_FAILED,
        }))
      const topic = name === undefined ? undefined : image.topic(name)
      const missing = name === undefined ? errorCode.UNKNOWN_TOPIC_ID : errorCode.UNKNOWN_TOPIC_OR_PARTITION
      return partitions.map((requested) => {
        const { partitionIndex } = requested
        if (topic?.partitions[partitionIndex] === undefined) return { partitionIndex, errorCode: missing }
        const result = { partitionIndex, errorCode: errorCode.NONE }
        this.#existing.push({ topic: topic.name, topicId: topic.id, partition: partitionIndex, requested, result })
        return result
      })
    })
  }

  /** Whether none of the partitions exists. The request then does not reach its group. */
  get isEmpty(): boolean {
    return this.#existing.length === 0
  }

  /** Refuses the offsets whose metadata is longer than `metadataMax`. */
  limitMetadata(metadataMax: number): void {
    for (const { requested, result } of this.#existing) {
      if ((requested.committedMetadata?.length ?? 0) > metadataMax)
        result.errorCode = errorCode.OFFSET_METADATA_TOO_LARGE
    }
  }

  /** The offsets that have no error. */
  get valid(): readonly Existing[] {
    return this.#existing.filter(({ result }) => result.errorCode === errorCode.NONE)
  }

  records(times: Pick<CommittedOffset, 'committedMs' | 'expiresMs'>): Iterable<NewRecord> {
    const records = this.valid.map(({ topic, topicId, partition, requested }) => {
      const { committedOffset: offset, committedLeaderEpoch: leaderEpoch } = requested
      const metadata = requested.committedMetadata ?? ''
      const key = { group: this.#groupId, topic, partition }
      return offsetRecord(key, { offset, topicId, leaderEpoch, metadata, ...times })
    })
    return encoded(records)
  }

  /** Sets the outcome of the whole commit. An error applies to every partition that exists. */
  complete(error: ErrorCode): void {
    if (error !== errorCode.NONE) for (const { result } of this.#existing) result.errorCode = error
  }
}
