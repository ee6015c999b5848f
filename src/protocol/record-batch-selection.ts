/**
 * Removes records from a batch, for the log cleaner.
 *
 * The batch keeps its base and last offset, leader epoch, producer fields and codec. Retained records are copied byte
 * for byte, unless the batch gets a delete horizon. That replaces the base timestamp, so the timestamp deltas are
 * rewritten. Sources: KIP-98; KIP-534; Kafka's `MemoryRecords.filterTo`.
 */

import type { Crc32c } from '../compression/crc32c.ts'
import type { Codecs } from '../world/codecs.ts'
import { joined } from './bytes.ts'
import {
  BATCH_ATTRIBUTE,
  BATCH_FIELD,
  BATCH_HEADER_BYTES,
  batchAttributes,
  batchBytes,
  batchCompression,
  batchDeleteHorizon,
  LOG_OVERHEAD,
  NO_TIMESTAMP,
} from './record-batch.ts'
import { plainRecords } from './record-batch-compression.ts'
import { varintBytes, varlongBytes, writeVarint, writeVarlong } from './record-batch-encode.ts'
import { writeCrc, writeInt16, writeInt32, writeInt64 } from './record-batch-patch.ts'
import { RecordCursor, type RecordPlace } from './records.ts'

/**
 * The largest delete horizon from which realistic timestamps can still be encoded as deltas, in ms since the Unix
 * epoch.
 */
export const DELETE_HORIZON_MAX = 2 ** 51

/** Decides which records of a batch are retained. */
export interface Selection {
  /** Whether to retain a record. Its positions refer to `records`. */
  keeps(record: RecordPlace, records: Uint8Array): boolean
  /** The horizon for a batch that retains a tombstone and has none yet; in [0, `DELETE_HORIZON_MAX`]. */
  readonly deleteHorizon: number
  /** Whether to set the horizon even without a tombstone, because the batch has a removable transaction marker. */
  readonly isMarkerToGo: boolean
}

/**
 * Filters the complete batch at `at`. Returns a view if nothing changes, undefined if no record is retained, and
 * otherwise a new array. @throws {ProtocolError | CompressionError} if its records cannot be read.
 */
export function selectRecords(
  bytes: Uint8Array,
  at: number,
  selection: Selection,
  codecs: Codecs,
): Uint8Array | undefined {
  const records = plainRecords(bytes, at, codecs)
  const kept = keptRecords(bytes, at, records, selection)
  if (kept.count === 0) return undefined
  const { deleteHorizon, isMarkerToGo } = selection
  const isDue = (kept.hasTombstone || isMarkerToGo) && batchDeleteHorizon(bytes, at) === undefined
  const horizon = isDue && fitsDeltas(kept, deleteHorizon) ? deleteHorizon : undefined
  if (kept.isWhole && horizon === undefined) return bytes.subarray(at, at + batchBytes(bytes, at))
  const source = records ?? bytes
  const parts =
    horizon === undefined
      ? kept.ranges.map(([start, end]) => source.subarray(start, end))
      : retimed(new RecordCursor(bytes, at, records), source, kept, horizon)
  return withRecords(bytes, at, { records: joined(parts), kept, horizon }, codecs)
}

/** Returns the batch at `at` without records, keeping its offsets and producer fields. */
export function emptiedBatch(bytes: Uint8Array, at: number, crc32c: Crc32c): Uint8Array {
  const batch = bytes.slice(at, at + BATCH_HEADER_BYTES)
  const { logAppendTime, transactional, control } = BATCH_ATTRIBUTE
  writeInt16(batch, BATCH_FIELD.attributes, batchAttributes(batch, 0) & (logAppendTime | transactional | control))
  writeInt64(batch, BATCH_FIELD.baseTimestamp, NO_TIMESTAMP)
  writeInt32(batch, BATCH_FIELD.recordCount, 0)
  return finished(batch, crc32c)
}

/** The retained records. */
interface Kept {
  count: number
  /** Whether no record was removed. */
  isWhole: boolean
  hasTombstone: boolean
  timestampMin: number
  timestampMax: number
  /** Their byte ranges `[start, end)`, with adjacent ones merged. */
  readonly ranges: [start: number, end: number][]
}

/** Whether the retained timestamps can be encoded as deltas from `horizon`. A client's timestamps may be too far away. */
function fitsDeltas({ timestampMin, timestampMax }: Kept, horizon: number): boolean {
  return Math.max(horizon - timestampMin, timestampMax - horizon) < 2 ** 52
}

function keptRecords(bytes: Uint8Array, at: number, records: Uint8Array | undefined, selection: Selection): Kept {
  const cursor = new RecordCursor(bytes, at, records)
  const kept: Kept = {
    count: 0,
    isWhole: true,
    hasTombstone: false,
    ranges: [],
    timestampMin: Number.MAX_SAFE_INTEGER,
    timestampMax: Number.MIN_SAFE_INTEGER,
  }
  while (cursor.next()) {
    if (!selection.keeps(cursor, records ?? bytes)) {
      kept.isWhole = false
      continue
    }
    kept.count++
    if (cursor.valueLength < 0) kept.hasTombstone = true
    if (cursor.timestamp < kept.timestampMin) kept.timestampMin = cursor.timestamp
    if (cursor.timestamp > kept.timestampMax) kept.timestampMax = cursor.timestamp
    const last = kept.ranges.at(-1)
    if (last?.[1] === cursor.start) last[1] = cursor.end
    else kept.ranges.push([cursor.start, cursor.end])
  }
  cursor.throwProblem()
  return kept
}

/** The retained records, in parts, with timestamp deltas relative to `horizon`. */
function retimed(cursor: RecordCursor, source: Uint8Array, { ranges }: Kept, horizon: number): Uint8Array[] {
  const parts: Uint8Array[] = []
  let range = 0
  while (cursor.next()) {
    const { start, end, timestamp } = cursor
    while (range < ranges.length && ranges[range]![1] <= start) range++
    if (range === ranges.length || start < ranges[range]![0]) continue
    // Everything after the length, attributes and timestamp is copied unchanged.
    const rest = afterVarint(source, afterVarint(source, start) + 1)
    const delta = timestamp - horizon
    const length = 1 + varlongBytes(delta) + end - rest
    const head = new Uint8Array(varintBytes(length) + length - (end - rest))
    const attributesAt = writeVarint(head, 0, length)
    writeVarlong(head, attributesAt + 1, delta)
    parts.push(head, source.subarray(rest, end))
  }
  return parts
}

function afterVarint(bytes: Uint8Array, start: number): number {
  let at = start
  while (bytes[at]! >= 0x80) at++
  return at + 1
}

interface Selected {
  readonly records: Uint8Array
  readonly kept: Kept
  readonly horizon: number | undefined
}

/** Rebuilds the batch at `at` with these records, using its original codec. */
function withRecords(bytes: Uint8Array, at: number, { records, kept, horizon }: Selected, codecs: Codecs): Uint8Array {
  const codec = batchCompression(bytes, at)
  const stored = codec === 'none' || codec === undefined ? records : codecs.compress(codec, records)
  const batch = new Uint8Array(BATCH_HEADER_BYTES + stored.length)
  batch.set(bytes.subarray(at, at + BATCH_HEADER_BYTES))
  batch.set(stored, BATCH_HEADER_BYTES)
  if (horizon !== undefined) {
    writeInt16(batch, BATCH_FIELD.attributes, batchAttributes(batch, 0) | BATCH_ATTRIBUTE.deleteHorizon)
    writeInt64(batch, BATCH_FIELD.baseTimestamp, horizon)
  }
  writeInt64(batch, BATCH_FIELD.maxTimestamp, kept.timestampMax)
  writeInt32(batch, BATCH_FIELD.recordCount, kept.count)
  return finished(batch, codecs.crc32c)
}

function finished(batch: Uint8Array, crc32c: Crc32c): Uint8Array {
  writeInt32(batch, BATCH_FIELD.batchLength, batch.length - LOG_OVERHEAD)
  writeCrc(batch, 0, crc32c)
  return batch
}
