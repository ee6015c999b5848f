/** Batches as they are stored, and how they are found and compared. */

import { areSameBytes } from '../../protocol/bytes.ts'
import {
  BATCH_ATTRIBUTE,
  type BatchHeader,
  batchAttributes,
  batchBaseOffset,
  batchCrc,
  batchLastOffsetDelta,
  batchRecordCount,
  readBatchHeader,
} from '../../protocol/record-batch.ts'
import { decompressBatch, plainRecords } from '../../protocol/record-batch-compression.ts'
import { decodeRecords, RecordCursor } from '../../protocol/records.ts'
import { countWhile } from '../../world/binary-search.ts'
import { simCodecs } from '../devices/sim-codecs.ts'

export interface KeyedRecord {
  readonly offset: number
  readonly timestamp: number
  /** One character for each byte. Undefined for a record without a key. */
  readonly key: string | undefined
  readonly isTombstone: boolean
  /** The key, the value and the headers. */
  readonly content: Uint8Array
  readonly batch: Batch
}

/** The bytes of a batch, which must not change while it is in use, and what is decoded from them. */
export class Batch {
  readonly header: BatchHeader
  readonly bytes: Uint8Array
  #records: readonly KeyedRecord[] | undefined

  constructor(bytes: Uint8Array) {
    this.header = readBatchHeader(bytes, 0)
    this.bytes = bytes
  }

  /** Its records, decoded on first use. */
  get records(): readonly KeyedRecord[] {
    this.#records ??= keyedRecordsOf(this)
    return this.#records
  }
}

function keyedRecordsOf(batch: Batch): readonly KeyedRecord[] {
  const plain = plainRecords(batch.bytes, 0, simCodecs)
  const cursor = new RecordCursor(batch.bytes, 0, plain)
  const bytes = plain ?? batch.bytes
  const records: KeyedRecord[] = []
  while (cursor.next()) {
    const { offset, timestamp, keyStart, keyLength, valueLength } = cursor
    let key = ''
    for (let at = keyStart; at < keyStart + keyLength; at++) key += String.fromCharCode(bytes[at]!)
    const content = bytes.subarray(keyStart, cursor.end)
    const isTombstone = valueLength < 0
    records.push({ offset, timestamp, key: keyLength < 0 ? undefined : key, isTombstone, content, batch })
  }
  return records
}

/** The whole records of a batch, or none if it cannot be decompressed. */
export function recordsIn(batch: Uint8Array) {
  const plain = decompressBatch(batch, 0, simCodecs)
  return plain instanceof Uint8Array ? decodeRecords(plain, 0) : []
}

/** Keeps one copy of each appended batch. Replicas share it, so it is decoded once, and equal batches are mostly identical. */
export class BatchCopies {
  readonly #byChecksum = new Map<number, Batch>()

  /** Returns a batch with the content of the borrowed buffer. */
  of(bytes: Uint8Array): Batch {
    // The checksum does not cover the base offset. The key has 30 bits, so that it is a small integer.
    const key = (batchCrc(bytes, 0) ^ batchBaseOffset(bytes, 0)) & 0x3fff_ffff
    const known = this.#byChecksum.get(key)
    if (known !== undefined && areSameBytes(known.bytes, bytes)) return known
    const batch = new Batch(bytes.slice())
    this.#byChecksum.set(key, batch)
    return batch
  }
}

/** The index of the first batch that ends at or above the offset, or the number of batches if there is none. */
export function firstBatchFrom(batches: readonly Batch[], offset: number): number {
  return countWhile(batches, ({ header }) => header.lastOffset < offset)
}

/** The batch that holds the offset. */
export function batchAt(batches: readonly Batch[], offset: number): Batch | undefined {
  const found = batches[firstBatchFrom(batches, offset)]
  return found !== undefined && found.header.baseOffset <= offset ? found : undefined
}

/** The total size of the batches. */
export function bytesOf(batches: readonly Batch[]): number {
  let total = 0
  for (const { header } of batches) total += header.sizeBytes
  return total
}

/**
 * Whether two batches are the same apart from compaction. A cleaner removes records and encodes the timestamps of the others
 * differently, but never changes a record's offset or content.
 */
export function sameBatch(
  one: Uint8Array,
  other: Uint8Array,
  timestamps: 'compared' | 'ignored' = 'compared',
): boolean {
  if (areSameBytes(one, other)) return true
  if (!isCleaned(one) && !isCleaned(other)) return false
  if (placeOf(one) !== placeOf(other)) return false
  const records = new Map(new Batch(one).records.map((record) => [record.offset, record]))
  return new Batch(other).records.every((record) => {
    const { key, content, timestamp } = records.get(record.offset) ?? record
    const isSameTime = timestamps === 'ignored' || timestamp === record.timestamp
    return isSameTime && key === record.key && areSameBytes(content, record.content)
  })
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

/** The base offset of the first batch of each leader epoch, by epoch. */
export function epochStartsIn(batches: readonly Batch[]): ReadonlyMap<number, number> {
  const starts = new Map<number, number>()
  let last: number | undefined
  for (const { header } of batches) {
    const { leaderEpoch, baseOffset } = header
    if (leaderEpoch === last) continue
    last = leaderEpoch
    if (!starts.has(leaderEpoch)) starts.set(leaderEpoch, baseOffset)
  }
  return starts
}
