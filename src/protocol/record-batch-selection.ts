/**
 * Removes records from a batch, for the log cleaner.
 *
 * The batch keeps its base and last offset, leader epoch, producer fields and codec. Retained records are copied byte
 * for byte, unless the batch gets a delete horizon. That replaces the base timestamp, so the timestamp deltas are
 * rewritten. Sources: KIP-98; KIP-534; Kafka's `MemoryRecords.filterTo`.
 */

import type { Crc32c } from '../compression/crc32c.ts'
import { copyBytes } from '../compression/output.ts'
import { assert } from '../world/assert.ts'
import { CompressionError, DECOMPRESSED_BYTES_MAX } from '../world/codecs.ts'
import type { JobCodecs } from '../world/lanes.ts'
import type { Steps } from '../world/steps.ts'
import {
  BATCH_ATTRIBUTE,
  BATCH_FIELD,
  BATCH_HEADER_BYTES,
  batchAttributes,
  batchBytes,
  batchCompression,
  batchDeleteHorizon,
  batchRecordCount,
  LOG_OVERHEAD,
  NO_TIMESTAMP,
} from './record-batch.ts'
import { recordsInSteps } from './record-batch-compression.ts'
import { varlongBytes, writeVarint, writeVarlong } from './record-batch-encode.ts'
import { writeCrc, writeInt16, writeInt32, writeInt64 } from './record-batch-patch.ts'
import { RecordCursor, type RecordPlace } from './records.ts'
import { visitRecords } from './visit-records.ts'

/**
 * The largest delete horizon from which realistic timestamps can still be encoded as deltas, in ms since the Unix
 * epoch.
 */
export const DELETE_HORIZON_MAX = 2 ** 51

/** By how much a new timestamp delta and length can enlarge a record. */
const RETIMED_BYTES_MAX = 8
const RECORD_BYTES_MIN = 7
/** How many bytes a step copies. */
const STEP_BYTES = 1024 * 1024
/** The largest size that a batch's length field can express. */
const BATCH_BYTES_MAX = 2 ** 31 - 1

/** Decides which records of a batch are retained. */
export interface Selection {
  /** Whether to retain a record. Its positions refer to `records`. A long decision is made in steps. */
  keeps(record: RecordPlace, records: Uint8Array): boolean | Steps<boolean>
  /** The horizon for a batch that retains a tombstone and has none yet; in [0, `DELETE_HORIZON_MAX`]. */
  readonly deleteHorizon: number
  /** Whether to set the horizon even without a tombstone, because the batch has a removable transaction marker. */
  readonly isMarkerToGo: boolean
}

/**
 * Filters the complete batch at `at`. Returns a view if nothing changes, undefined if no record is retained, and
 * otherwise a new array. @throws {ProtocolError | CompressionError} if its records cannot be read.
 */
export function* selectRecords(
  bytes: Uint8Array,
  at: number,
  selection: Selection,
  { codecs, crc32c }: { readonly codecs: JobCodecs; readonly crc32c: Crc32c },
): Steps<Uint8Array | undefined> {
  const plain = yield* recordsInSteps(bytes, at, codecs)
  if (plain instanceof CompressionError) throw plain
  const kept = yield* keptRecords(new RecordCursor(bytes, at, plain?.bytes), batchRecordCount(bytes, at), selection)
  if (kept.count === 0) return undefined
  const { deleteHorizon, isMarkerToGo } = selection
  const isDue = (kept.hasTombstone || isMarkerToGo) && batchDeleteHorizon(bytes, at) === undefined
  const isReadable = plain === undefined || retimedBytesMax(kept) <= DECOMPRESSED_BYTES_MAX
  const horizon = isDue && isReadable && fitsDeltas(kept, deleteHorizon) ? deleteHorizon : undefined
  if (kept.isWhole && horizon === undefined) return bytes.subarray(at, at + batchBytes(bytes, at))
  const records = yield* copied(new RecordCursor(bytes, at, plain?.bytes), kept, horizon)
  const codec = batchCompression(bytes, at)!
  const stored = codec === 'none' ? records : yield* codecs.compress(codec, records, { outputLimit: BATCH_BYTES_MAX })
  assert(stored !== undefined, 'the retained records fit into a batch')
  return finished(withRecords(bytes, at, { stored, kept, horizon }), crc32c)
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
  bytes: number
  /** For each record of the batch, 1 if it is retained. */
  readonly marks: Uint8Array
}

/** Whether the retained timestamps can be encoded as deltas from `horizon`. A client's timestamps may be too far away. */
function fitsDeltas({ timestampMin, timestampMax }: Kept, horizon: number): boolean {
  return Math.max(horizon - timestampMin, timestampMax - horizon) < 2 ** 52
}

function retimedBytesMax({ bytes, count }: Kept): number {
  return bytes + count * RETIMED_BYTES_MAX
}

function* keptRecords(cursor: RecordCursor, recordCount: number, selection: Selection): Steps<Kept> {
  const kept: Kept = {
    count: 0,
    isWhole: true,
    hasTombstone: false,
    bytes: 0,
    marks: new Uint8Array(Math.max(0, Math.min(recordCount, Math.ceil(cursor.bytes.length / RECORD_BYTES_MIN)))),
    timestampMin: Number.MAX_SAFE_INTEGER,
    timestampMax: Number.MIN_SAFE_INTEGER,
  }
  yield* visitRecords(cursor, () => {
    const keeps = selection.keeps(cursor, cursor.bytes)
    return typeof keeps === 'boolean' ? note(kept, cursor, keeps) : noteLater(kept, cursor, keeps)
  })
  cursor.throwProblem()
  return kept
}

function note(kept: Kept, record: RecordPlace, isKept: boolean): true {
  kept.isWhole &&= isKept
  if (!isKept) return true
  kept.count++
  kept.bytes += record.end - record.start
  kept.marks[record.index] = 1
  if (record.valueLength < 0) kept.hasTombstone = true
  if (record.timestamp < kept.timestampMin) kept.timestampMin = record.timestamp
  if (record.timestamp > kept.timestampMax) kept.timestampMax = record.timestamp
  return true
}

function* noteLater(kept: Kept, record: RecordPlace, keeps: Steps<boolean>): Steps<true> {
  return note(kept, record, yield* keeps)
}

/** The retained records. With a `horizon`, their timestamp deltas are relative to that. */
function* copied(cursor: RecordCursor, kept: Kept, horizon: number | undefined): Steps<Uint8Array> {
  const source = cursor.bytes
  const records = new Uint8Array(horizon === undefined ? kept.bytes : retimedBytesMax(kept))
  let to = 0
  yield* visitRecords(cursor, () => {
    const { index, start, end } = cursor
    if (kept.marks[index] === 0) return true
    // Everything after the length, attributes and timestamp is copied unchanged.
    const from = horizon === undefined ? start : afterVarint(source, afterVarint(source, start) + 1)
    if (horizon !== undefined) {
      const delta = cursor.timestamp - horizon
      to = writeVarlong(records, writeVarint(records, to, 1 + varlongBytes(delta) + end - from) + 1, delta)
    }
    const at = to
    to += end - from
    if (end - from > STEP_BYTES) return copyInSteps(source.subarray(from, end), records, at)
    copyBytes(source, from, end, records, at)
    return true
  })
  return records.subarray(0, to)
}

function* copyInSteps(bytes: Uint8Array, into: Uint8Array, to: number): Steps<true> {
  for (let at = 0; at < bytes.length; at += STEP_BYTES) {
    into.set(bytes.subarray(at, at + STEP_BYTES), to + at)
    yield
  }
  return true
}

function afterVarint(bytes: Uint8Array, start: number): number {
  let at = start
  while (bytes[at]! >= 0x80) at++
  return at + 1
}

interface Selected {
  /** The records, in the batch's codec. */
  readonly stored: Uint8Array
  readonly kept: Kept
  readonly horizon: number | undefined
}

/** Rebuilds the batch at `at` with these records, except for its length and checksum. */
function withRecords(bytes: Uint8Array, at: number, { stored, kept, horizon }: Selected): Uint8Array {
  const batch = new Uint8Array(BATCH_HEADER_BYTES + stored.length)
  batch.set(bytes.subarray(at, at + BATCH_HEADER_BYTES))
  batch.set(stored, BATCH_HEADER_BYTES)
  if (horizon !== undefined) {
    writeInt16(batch, BATCH_FIELD.attributes, batchAttributes(batch, 0) | BATCH_ATTRIBUTE.deleteHorizon)
    writeInt64(batch, BATCH_FIELD.baseTimestamp, horizon)
  }
  writeInt64(batch, BATCH_FIELD.maxTimestamp, kept.timestampMax)
  writeInt32(batch, BATCH_FIELD.recordCount, kept.count)
  return batch
}

function finished(batch: Uint8Array, crc32c: Crc32c): Uint8Array {
  writeInt32(batch, BATCH_FIELD.batchLength, batch.length - LOG_OVERHEAD)
  writeCrc(batch, 0, crc32c)
  return batch
}
