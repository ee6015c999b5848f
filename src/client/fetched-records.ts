/**
 * Iterates over the records that one fetch returned for one partition.
 *
 * A broker returns whole batches as they are stored. The first may start below the position, the last may be cut off,
 * and some are control batches or belong to aborted transactions. Only data records at or above the position are
 * returned, in order. A batch that has a wrong checksum or cannot be decoded ends the iteration, and the position stays
 * before it.
 */

import type { Crc32c } from '../compression/crc32c.ts'
import { errorCode, errorName } from '../protocol/errors.ts'
import {
  batchBaseOffset,
  batchBytes,
  batchCompression,
  batchCrc,
  batchLastOffset,
  batchLeaderEpoch,
  batchProducerEpoch,
  batchProducerId,
  batchTimestampType,
  isControlBatch,
  isTransactionalBatch,
  type TimestampType,
} from '../protocol/record-batch.ts'
import { type Decompressor, decompressRecords } from '../protocol/record-batch-compression.ts'
import { checkBatchFrame } from '../protocol/record-batch-validation.ts'
import { RecordCursor, type RecordHeader } from '../protocol/records.ts'
import type { Uuid } from '../protocol/uuid.ts'
import type { BufferPool } from '../world/buffer-pool.ts'
import { CompressionError } from '../world/codecs.ts'
import type { Failure } from './outcomes.ts'
import type { TopicPartition } from './topic-partition.ts'

/**
 * A consumed record. Its byte fields are views of the received or decompressed bytes, and the application may keep
 * them.
 */
export interface ConsumedRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  /** Milliseconds since the Unix epoch, or -1 if the record has no timestamp. */
  readonly timestampMs: number
  /** Whether the producer set the timestamp, or the broker when it appended the record. KIP-32. */
  readonly timestampType: TimestampType
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly RecordHeader[]
  /** Present with the option `includeTopicIds`. */
  readonly topicId?: Uuid
}

/** A record of a consumer for which `Consumer.includeProducers` was called. The id is −1 without idempotence. */
export interface ProducedRecord extends ConsumedRecord {
  readonly producerId: number
  readonly producerEpoch: number
}

/** The size of a record's key, value and headers, counting one byte for each character of a header's key. */
export function contentBytes({ key, value, headers }: ConsumedRecord): number {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0)
  return bytes
}

/** Reads a record in place. The cursor is on that record, and must not be moved or kept. It must not call the client. */
export type Visit = (cursor: RecordCursor, partition: TopicPartition) => void

/** The records of one poll. It is limited by bytes too, because a small fetch can decompress to a thousand times its size. */
export class PollBuffer {
  readonly records: ConsumedRecord[] = []
  /** If it is set, it gets the records, and `records` stays empty. */
  readonly visit: Visit | undefined
  /** Whether it takes `ProducedRecord`s. */
  includesProducers = false
  count = 0
  readonly #countMax: number
  #bytesLeft: number

  constructor(countMax: number, bytesMax: number, visit?: Visit) {
    this.#countMax = countMax
    this.#bytesLeft = Math.max(1, bytesMax)
    this.visit = visit
  }

  get isFull(): boolean {
    return this.count >= this.#countMax || this.#bytesLeft <= 0
  }

  add(record: ConsumedRecord): void {
    this.records.push(record)
    this.count++
    this.#bytesLeft -= contentBytes(record)
  }

  addInPlace(cursor: RecordCursor, partition: TopicPartition): void {
    this.visit!(cursor, partition)
    this.count++
    this.#bytesLeft -= cursor.end - cursor.start
  }
}

/** An aborted transaction. Its producer's records from this offset to the next abort marker are skipped. */
export interface AbortedTransaction {
  readonly producerId: number
  readonly firstOffset: number
}

/** Whether more records remain, all were returned, or the rest cannot be decoded. */
export type Handout = 'more' | 'all' | Failure

/** The part of an `AssignedPartition` that advances as records are returned. */
interface ReadPosition {
  readonly topic: string
  readonly partition: number
  offset: number
  lastEpoch: number
  readEpoch: number
}

/** The records of one partition in one fetch response. */
export class FetchedRecords {
  readonly #bytes: Uint8Array
  /** Undefined if checksums are not verified. */
  readonly #crc32c: Crc32c | undefined
  readonly #decompressor: Decompressor
  /**
   * Aborted transactions that have not started yet, in reverse order. The next field has the producers of those that
   * have.
   */
  readonly #abortedAhead: AbortedTransaction[]
  readonly #aborting = new Set<number>()
  readonly #buffers: BufferPool | undefined
  /** Whether a record was returned as views of its bytes, which can then never be reused. */
  #isShared = false
  /** The start of the current or next batch. */
  #at = 0
  #cursor: RecordCursor | undefined
  /** If it is set, each record gets it. */
  topicId: Uuid | undefined
  /** If it is set, exactly the batches with these base offsets are returned. */
  selected: ReadonlySet<number> | undefined

  /** With `buffers`, it copies the bytes, and returns its buffers once they were read in place. */
  constructor(
    bytes: Uint8Array,
    crc32c: Crc32c | undefined,
    decompressor: Decompressor,
    aborted: readonly AbortedTransaction[],
    buffers?: BufferPool,
  ) {
    this.#abortedAhead = aborted.toSorted((a, b) => b.firstOffset - a.firstOffset)
    this.#buffers = buffers
    this.#bytes = buffers === undefined ? bytes : this.#copyOf(bytes)
    this.#decompressor = decompressor
    this.#crc32c = crc32c
  }

  /** Adds records to `into` until it is full, and moves the partition's position past each. Call it again only after 'more'. */
  handOut(partition: ReadPosition, into: PollBuffer): Handout {
    for (;;) {
      if (into.isFull) return 'more'
      if (this.#cursor === undefined) {
        const begun = this.#begin(partition)
        if (begun === 'all') this.#release(this.#bytes)
        if (begun !== 'begun') return begun
      }
      const cursor = this.#cursor
      if (cursor === undefined) continue
      if (cursor.next()) {
        if (cursor.offset < partition.offset) continue
        if (into.visit !== undefined) into.addInPlace(cursor, partition)
        else if (into.includesProducers) into.add(this.#withProducer(this.#recordAt(cursor, partition)))
        else into.add(this.#recordAt(cursor, partition))
        partition.offset = cursor.offset + 1
      } else if (cursor.problem === undefined) this.#finish(partition)
      else return unreadable(partition, errorCode.INVALID_RECORD, cursor.problem)
    }
  }

  #recordAt(cursor: RecordCursor, { topic, partition }: ReadPosition): ConsumedRecord {
    this.#isShared = true
    const { offset, timestamp, key, value, headers } = cursor.record()
    const timestampType = batchTimestampType(this.#bytes, this.#at)
    const record = { topic, partition, offset, timestampMs: timestamp, timestampType, key, value, headers }
    return this.topicId === undefined ? record : { ...record, topicId: this.topicId }
  }

  #withProducer(record: ConsumedRecord): ProducedRecord {
    const producerEpoch = batchProducerEpoch(this.#bytes, this.#at)
    return { producerId: batchProducerId(this.#bytes, this.#at), producerEpoch, ...record }
  }

  /** Moves to the next batch, and sets the cursor if it has records to return. */
  #begin(partition: ReadPosition): 'begun' | Handout {
    const bytes = this.#bytes
    const at = this.#at
    if (at >= bytes.length) return 'all'
    const crc32c = this.#crc32c ?? (() => batchCrc(bytes, at))
    const problem = checkBatchFrame(bytes, at, bytes.length, crc32c)
    if (problem !== undefined) {
      // A cut-off batch is fetched again, but the first batch of a response is always complete.
      if (problem.kind === 'TRUNCATED' && at > 0) return 'all'
      return unreadable(partition, errorCode.CORRUPT_MESSAGE, problem.message)
    }
    const isWanted =
      this.selected?.has(batchBaseOffset(bytes, at)) ?? !(this.#passAborted() || isControlBatch(bytes, at))
    if (!isWanted || batchLastOffset(bytes, at) < partition.offset) {
      this.#finish(partition)
      return 'begun'
    }
    if (batchCompression(bytes, at) === undefined) {
      const detail = 'the batch is compressed with an unknown codec'
      return unreadable(partition, errorCode.UNSUPPORTED_COMPRESSION_TYPE, detail)
    }
    const isPlain = batchCompression(bytes, at) === 'none'
    const plain = isPlain ? undefined : decompressRecords(bytes, at, this.#decompressor, { isBorrowed: true })
    if (plain instanceof CompressionError) return unreadable(partition, errorCode.INVALID_RECORD, plain.message)
    partition.readEpoch = batchLeaderEpoch(bytes, at)
    this.#cursor = new RecordCursor(bytes, at, plain && this.#copyOf(plain))
    return 'begun'
  }

  /** Tracks the aborted transactions up to the current batch, and returns whether it belongs to one. */
  #passAborted(): boolean {
    const bytes = this.#bytes
    const at = this.#at
    if (!isTransactionalBatch(bytes, at)) return false
    const ahead = this.#abortedAhead
    while (ahead.length > 0 && ahead.at(-1)!.firstOffset <= batchLastOffset(bytes, at))
      this.#aborting.add(ahead.pop()!.producerId)
    const producerId = batchProducerId(bytes, at)
    // A producer has one transaction at a time, so its next marker ends the aborted one.
    return isControlBatch(bytes, at) ? this.#aborting.delete(producerId) : this.#aborting.has(producerId)
  }

  /** Moves the position past the batch. Compaction may have removed its last records, but their offsets still count. */
  #finish(partition: ReadPosition): void {
    const lastOffset = batchLastOffset(this.#bytes, this.#at)
    if (lastOffset >= partition.offset) partition.offset = lastOffset + 1
    partition.lastEpoch = batchLeaderEpoch(this.#bytes, this.#at)
    partition.readEpoch = partition.lastEpoch
    this.#at += batchBytes(this.#bytes, this.#at)
    if (this.#cursor !== undefined && this.#cursor.bytes !== this.#bytes) this.#release(this.#cursor.bytes)
    this.#cursor = undefined
  }

  #copyOf(bytes: Uint8Array): Uint8Array {
    const copy = this.#buffers?.take(bytes.length) ?? new Uint8Array(bytes.length)
    copy.set(bytes)
    return copy
  }

  #release(bytes: Uint8Array): void {
    if (!this.#isShared) this.#buffers?.give(bytes)
  }
}

function unreadable({ topic, partition, offset }: ReadPosition, code: number, detail: string): Failure {
  const message = `records of ${topic}-${partition} at offset ${offset} cannot be read: ${detail}`
  return { kind: 'failed', certainty: 'definite', error: errorName(code), message }
}
