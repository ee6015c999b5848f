/**
 * Records for one partition that are sent and completed together.
 *
 * A batch is open, closed, in flight, then complete. A retry returns it to closed. An attempt without a conclusive
 * response leaves the outcome unknown, unless a later attempt with the same sequence is acknowledged.
 */

import { BATCH_HEADER_BYTES, nextSequence } from '../protocol/record-batch.ts'
import type { RecordInput } from '../protocol/record-batch-encode.ts'
import { assert } from '../world/assert.ts'
import type { Failure } from './outcomes.ts'

/** How a send ends. */
export type SendOutcome = Acknowledged | Failure

interface Acknowledged {
  readonly kind: 'acknowledged'
  readonly partition: number
  /** Undefined with acks 0, and where the broker knows only that it has the batch already. */
  readonly offset: number | undefined
  /** The record's own time, or the broker's where the topic keeps that of appending; ms since the Unix epoch. */
  readonly timestampMs: number
}

/** Receives the outcome of one record. */
export type Settle = (outcome: SendOutcome) => void

/** The most that the lengths, the attributes and the deltas of one record take. */
const recordOverheadBytes = 21

/** An upper bound of what the record takes in a batch of its own, in bytes. */
export function recordSizeBound(record: RecordInput): number {
  let size = BATCH_HEADER_BYTES + recordOverheadBytes + (record.key?.length ?? 0) + (record.value?.length ?? 0)
  // A header's key has at most three bytes of UTF-8 per unit, its two lengths at most five bytes each.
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
  /** No record may be added any more. */
  isClosed = false
  /** An attempt may have appended it. Never taken back. */
  isUnknown = false
  /** Attempts that have ended. */
  attempts = 0
  /** Not sent again before this moment of monotonic time. */
  retryAtUs = 0
  /** How many records of the partition were first sent before it; -1 until it is sent. */
  ordinal = -1
  /** How many later batches of its partition were acknowledged before it. */
  overtakenBy = 0
  /** The producer id, epoch and first sequence it was last encoded under; -1 where it has none. */
  producerId = -1
  producerEpoch = -1
  baseSequence = -1
  /** The batch as it is sent, kept for the retries. */
  encoded: Uint8Array | undefined = undefined

  constructor(partition: number, createdUs: number, era: number) {
    this.partition = partition
    this.createdUs = createdUs
    this.era = era
  }

  /** It holds sequence numbers that no other batch may use until its fate is known. */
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
   * The records as two batches, each with about half of the bytes and its part of the numbers; this one is used no more. Only
   * for a batch of several records that certainly is not in the log.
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

  /** Gives up its sequence numbers: nothing of it is, or will be, in the log under them. */
  unsequence(): void {
    this.baseSequence = -1
    this.producerId = -1
    this.producerEpoch = -1
    this.encoded = undefined
  }

  /** Tells every sender of a record; `baseOffset` -1 is an offset unknown, `appendTimeMs` -1 the record's own time. */
  acknowledge(baseOffset: number, appendTimeMs: number): void {
    const { partition, records } = this
    for (let index = 0; index < records.length; index++) {
      this.#settlers[index]!({
        kind: 'acknowledged',
        partition,
        offset: baseOffset < 0 ? undefined : baseOffset + index,
        timestampMs: appendTimeMs < 0 ? records[index]!.timestamp : appendTimeMs,
      })
    }
  }

  /** Tells every sender of a record. */
  fail(outcome: Failure): void {
    for (const settle of this.#settlers) settle(outcome)
  }
  /** The records `[start, end)` as a batch that is sent again in this one's place. */
  #part(start: number, end: number): ProducerBatch {
    const part = new ProducerBatch(this.partition, this.createdUs, this.era)
    for (let index = start; index < end; index++) {
      const record = this.records[index]!
      part.tryAdd(record, recordSizeBound(record), Number.MAX_SAFE_INTEGER, this.#settlers[index]!)
    }
    part.isClosed = true
    part.attempts = this.attempts
    part.ordinal = this.ordinal + start
    if (!this.isSequenced) return part
    part.producerId = this.producerId
    part.producerEpoch = this.producerEpoch
    part.baseSequence = nextSequence(this.baseSequence, start)
    return part
  }
}
