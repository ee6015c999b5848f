/** Batches as they are stored, and how they are found and compared. */

import {
  BATCH_ATTRIBUTE,
  type BatchHeader,
  batchAttributes,
  batchLastOffsetDelta,
  batchRecordCount,
  readBatchHeader,
} from '../../protocol/record-batch.ts'
import { plainRecords } from '../../protocol/record-batch-compression.ts'
import { RecordCursor } from '../../protocol/records.ts'
import { simCodecs } from '../devices/sim-codecs.ts'

export interface Batch {
  readonly header: BatchHeader
  readonly bytes: Uint8Array
}

/** Copies a batch out of a borrowed buffer. */
export function copyBatch(bytes: Uint8Array): Batch {
  return { header: readBatchHeader(bytes, 0), bytes: bytes.slice() }
}

/** The index of the first batch that ends at or above the offset, or the number of batches if there is none. */
export function firstBatchFrom(batches: readonly Batch[], offset: number): number {
  let low = 0
  let high = batches.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (batches[middle]!.header.lastOffset < offset) low = middle + 1
    else high = middle
  }
  return low
}

/** The batch that holds the offset. */
export function batchAt(batches: readonly Batch[], offset: number): Batch | undefined {
  const found = batches[firstBatchFrom(batches, offset)]
  return found !== undefined && found.header.baseOffset <= offset ? found : undefined
}

export function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false
  for (let index = 0; index < a.length; index++) if (a[index] !== b[index]) return false
  return true
}

/**
 * Whether two batches are the same apart from compaction. A cleaner removes records and encodes the timestamps of the others
 * differently, but never changes a record's offset or content.
 */
export function sameBatch(one: Uint8Array, other: Uint8Array): boolean {
  if (one === other || sameBytes(one, other)) return true
  if (!isCleaned(one) && !isCleaned(other)) return false
  if (placeOf(one) !== placeOf(other)) return false
  const records = recordsOf(one)
  for (const [offset, record] of recordsOf(other)) {
    const known = records.get(offset)
    if (known !== undefined && !sameRecord(known, record)) return false
  }
  return true
}

/** The header fields that compaction keeps, as one string. */
function placeOf(batch: Uint8Array): string {
  const { baseOffset, lastOffset, leaderEpoch, producerId, producerEpoch, baseSequence } = readBatchHeader(batch, 0)
  const kind = batchAttributes(batch, 0) & (BATCH_ATTRIBUTE.transactional | BATCH_ATTRIBUTE.control)
  return [baseOffset, lastOffset, leaderEpoch, producerId, producerEpoch, baseSequence, kind].join()
}

/** A batch was cleaned if it lacks records or has a delete horizon. */
function isCleaned(batch: Uint8Array): boolean {
  const hasHorizon = (batchAttributes(batch, 0) & BATCH_ATTRIBUTE.deleteHorizon) !== 0
  return hasHorizon || batchRecordCount(batch, 0) <= batchLastOffsetDelta(batch, 0)
}

interface RecordContent {
  readonly timestamp: number
  /** Distinguishes an empty key from a null key. */
  readonly keyLength: number
  /** The key, the value and the headers. */
  readonly rest: Uint8Array
}

/** The records of a batch, by offset. */
function recordsOf(batch: Uint8Array): ReadonlyMap<number, RecordContent> {
  const plain = plainRecords(batch, 0, simCodecs)
  const cursor = new RecordCursor(batch, 0, plain)
  const bytes = plain ?? batch
  const records = new Map<number, RecordContent>()
  while (cursor.next()) {
    const { offset, timestamp, keyStart, keyLength, end } = cursor
    records.set(offset, { timestamp, keyLength, rest: bytes.subarray(keyStart, end) })
  }
  return records
}

function sameRecord(one: RecordContent, other: RecordContent): boolean {
  return one.timestamp === other.timestamp && one.keyLength === other.keyLength && sameBytes(one.rest, other.rest)
}
