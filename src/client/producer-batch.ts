/**
 * Records for one partition that are sent and completed together.
 *
 * A batch is open, closed, in flight, then complete. A retry returns it to closed. An attempt without a conclusive
 * response leaves the outcome unknown, unless a later attempt with the same sequence is acknowledged.
 */

import { BATCH_HEADER_BYTES, nextSequence } from '../protocol/record-batch.ts'
import type { RecordInput } from '../protocol/record-batch-encode.ts'
import type { Uuid } from '../protocol/uuid.ts'
import { assert } from '../world/assert.ts'
import type { Failure } from './outcomes.ts'

/** The outcome of a send. */
export type SendOutcome = Acknowledged | Failure

interface Acknowledged {
  readonly kind: 'acknowledged'
  readonly partition: number
  /** Undefined with acks=0, or if the broker recognised a duplicate but no longer knows its offset. */
  readonly offset: number | undefined
  /** The record's create time, or the broker's time if the topic uses LogAppendTime. In ms since the Unix epoch. */
  readonly timestampMs: number
  /** Present with the option `includeTopicIds`. */
  readonly topicId?: Uuid
}

/** Receives the outcome of one record. */
export type Settle = (outcome: SendOutcome) => void

/** The maximum size of one record's lengths, attributes and deltas. */
const recordOverheadBytes = 21

/** An upper bound of the record's encoded size if it is alone in a batch, in bytes. */
export function recordSizeBound(record: RecordInput): number {
  let size = BATCH_HEADER_BYTES + recordOverheadBytes + (record.key?.length ?? 0) + (record.value?.length ?? 0)
  // A header's key takes at most three UTF-8 bytes per code unit, and its two lengths at most five bytes each.
  for (const header of record.headers ?? []) size += 10 + 3 * header.key.length + (header.value?.length ?? 0)
  return size
}

export class ProducerBatch {
  readonly partition: number
  /** Monotonic time. */
  readonly createdUs: number
  /** The flush era of its first record. */
  readonly era: number
  readonly records: RecordInput[] = []
  readonly #settlers: Settle[] = []
  /** An upper bound of the encoded size. */
  sizeBytes = 0
  /** Whether the batch accepts no more records. */
  isClosed = false
  /** Whether an attempt may have appended the batch. It is never reset. */
  isUnknown = false
  /** The number of finished attempts. */
  attempts = 0
  /** The earliest monotonic time of the next attempt. */
  retryAtUs = 0
  /** How many records of the partition were first sent before it; -1 until it is sent. */
  ordinal = -1
  /** How many later batches of its partition were acknowledged before it. */
  overtakenBy = 0
  /** The producer id, epoch and base sequence that it was last encoded with, or -1 if it has none. */
  producerId = -1
  producerEpoch = -1
  baseSequence = -1
  /** The encoded batch, kept for retries. */
  encoded: Uint8Array | undefined = undefined

  constructor(partition: number, createdUs: number, era: number) {
    this.partition = partition
    this.createdUs = createdUs
    this.era = era
  }

  /** Whether it holds sequence numbers. No other batch may use them until its outcome is known. */
  get isSequenced(): boolean {
    return this.baseSequence >= 0
  }

  /** True if the record was added; false if the batch is closed, or would grow beyond `batchBytes`. */
  tryAdd(record: RecordInput, size: number, batchBytes: number, settle: Settle): boolean {
    if (this.isClosed) return false
    if (this.records.length > 0 && this.sizeBytes + size > batchBytes) return false
    this.records.push(record)
    this.#settlers.push(settle)
    this.sizeBytes += size
    return true
  }

  /**
   * Returns two batches that replace this one, each with about half of the bytes and its share of the sequence numbers.
   * The batch must have several records and be known not to be in the log.
   */
  split(): readonly [ProducerBatch, ProducerBatch] {
    assert(
      this.records.length > 1 && !this.isUnknown,
      'a batch that is split has several records and is not in the log',
    )
    let cut = 0
    for (let bytes = 0; bytes * 2 < this.sizeBytes && cut < this.records.length - 1; cut++) {
      bytes += recordSizeBound(this.records[cut]!)
    }
    return [this.#part(0, cut), this.#part(cut, this.records.length)]
  }

  /** Releases its sequence numbers. No attempt with them may have been appended, or be appended later. */
  unsequence(): void {
    this.baseSequence = -1
    this.producerId = -1
    this.producerEpoch = -1
    this.encoded = undefined
  }

  /**
   * Completes every record successfully. `baseOffset` is -1 if unknown. `appendTimeMs` is -1 if records keep their
   * create time.
   */
  acknowledge(baseOffset: number, appendTimeMs: number, topicId?: Uuid): void {
    const { partition, records } = this
    for (let index = 0; index < records.length; index++) {
      const outcome: Acknowledged = {
        kind: 'acknowledged',
        partition,
        offset: baseOffset < 0 ? undefined : baseOffset + index,
        timestampMs: appendTimeMs < 0 ? records[index]!.timestamp : appendTimeMs,
      }
      this.#settlers[index]!(topicId === undefined ? outcome : { ...outcome, topicId })
    }
  }

  /** Completes every record with this failure. */
  fail(outcome: Failure): void {
    for (const settle of this.#settlers) settle(outcome)
  }
  /** A new batch with the records `[start, end)`, which is sent in place of this one. */
  #part(start: number, end: number): ProducerBatch {
    const part = new ProducerBatch(this.partition, this.createdUs, this.era)
    for (let index = start; index < end; index++) {
      const record = this.records[index]!
      part.tryAdd(record, recordSizeBound(record), Number.MAX_SAFE_INTEGER, this.#settlers[index]!)
    }
    part.isClosed = true
    part.attempts = this.attempts
    part.ordinal = this.ordinal + start
    part.overtakenBy = this.overtakenBy
    if (!this.isSequenced) return part
    part.producerId = this.producerId
    part.producerEpoch = this.producerEpoch
    part.baseSequence = nextSequence(this.baseSequence, start)
    return part
  }
}
