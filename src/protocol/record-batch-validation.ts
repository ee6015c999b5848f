/**
 * Validates record batches, at two levels.
 *
 * `checkBatchFrame` is for batches that a leader has already accepted, in recovery, replication and consumers. It
 * checks the size, magic, checksum, and the numbers that other code relies on. `validateBatch` is the leader's check of
 * a produced batch. It examines every record without creating objects, including compressed records if it is given a
 * decompressor.
 *
 * Problems are returned, never thrown, and the broker maps them to error codes. Source: KIP-98, and the behaviour of
 * Kafka 4.4's `LogValidator`.
 */

import type { Crc32c } from '../compression/crc32c.ts'
import type { Findings } from '../world/background.ts'
import { CompressionError } from '../world/codecs.ts'
import { scanOrdinaryRecords, type TimestampDeltas } from '../world/ordinary-records.ts'
import {
  BATCH_FIELD,
  BATCH_HEADER_BYTES,
  batchBaseOffset,
  batchBaseSequence,
  batchBaseTimestamp,
  batchBytes,
  batchCompression,
  batchCrc,
  batchLastOffset,
  batchLastOffsetDelta,
  batchMagic,
  batchMaxTimestamp,
  batchProducerEpoch,
  batchProducerId,
  batchRecordCount,
  batchTimestampType,
  isControlBatch,
  isSafeField,
  isTransactionalBatch,
  LOG_OVERHEAD,
  MAGIC,
  NO_TIMESTAMP,
  NONE,
} from './record-batch.ts'
import { type Decompressor, decompressRecords } from './record-batch-compression.ts'
import { RecordCursor } from './records.ts'

/**
 * - `TRUNCATED`: the bytes end before the batch does. A producer gets INVALID_RECORD; in a log, it marks the end.
 * - `CORRUPT`: the size, magic or checksum is wrong. A producer gets CORRUPT_MESSAGE.
 * - `UNSUPPORTED_MAGIC`: format v0 or v1, removed in Kafka 4.0. A producer gets INVALID_RECORD.
 * - `INVALID_RECORD`: the checksum matches, but the batch violates the format or the topic's rules. Kafka accepts some
 *   of these: gaps in offset deltas, a producer id without an epoch, LogAppendTime from a producer.
 * - `TOO_LARGE`: the decompressed records exceed the limit. Kafka has no such limit.
 * - `INVALID_TIMESTAMP`: the topic does not accept a timestamp or its type.
 * - `MAX_TIMESTAMP`: only the header's maximum timestamp is wrong. Kafka corrects it silently (`correctMaxTimestamp`)
 *   and accepts the batch.
 */
export type BatchProblemKind =
  | 'TRUNCATED'
  | 'CORRUPT'
  | 'UNSUPPORTED_MAGIC'
  | 'INVALID_RECORD'
  | 'TOO_LARGE'
  | 'INVALID_TIMESTAMP'
  | 'MAX_TIMESTAMP'

/** The first problem found in a batch. */
export interface BatchProblem {
  readonly kind: BatchProblemKind
  /** A readable description. */
  readonly message: string
  /** The byte position of the problem. For compressed records, it is the position after decompression. */
  readonly position: number
  /** The index of the record in its batch, if the problem is in one record. */
  readonly recordIndex: number | undefined
}

/** Additional requirements of a topic or a listener. Omitted ones are not checked. */
export interface BatchLimits {
  /** Requires base offset 0, and forbids control records and LogAppendTime, which only brokers may write. */
  readonly isFromClient?: boolean
  /** Requires a key in every record, for a compacted topic. */
  readonly requiresKeys?: boolean
  /** Earliest timestamp (inclusive, ms since the Unix epoch) of a record that has one. */
  readonly timestampMin?: number
  /** Latest timestamp (inclusive, ms since the Unix epoch) of a record that has one. */
  readonly timestampMax?: number
  /** The maximum size of a record in a compressed batch, without its length prefix. */
  readonly decompressedRecordBytesMax?: number
  /** Without a decompressor, compressed records are not checked. */
  readonly decompressor?: Decompressor
  /** What is already known of the compressed records. They are decompressed only if that leaves a doubt. */
  readonly findings?: Findings | undefined
}

/**
 * Checks the size, magic and checksum of the batch in `[at, end)`, and that its offsets are safe
 * integers. Reads every byte once. Returns undefined if the batch is valid.
 */
export function checkBatchFrame(bytes: Uint8Array, at: number, end: number, crc32c: Crc32c): BatchProblem | undefined {
  const available = end - at
  if (available <= BATCH_FIELD.magic) {
    return problem('TRUNCATED', `${available} bytes are too few for a record batch`, at)
  }
  const magic = batchMagic(bytes, at)
  if (magic === 0 || magic === 1) {
    return problem('UNSUPPORTED_MAGIC', `message format v${magic} was removed in Kafka 4.0`, at + BATCH_FIELD.magic)
  }
  if (magic !== MAGIC) return problem('CORRUPT', `magic ${magic} is not a known message format`, at + BATCH_FIELD.magic)
  const size = batchBytes(bytes, at)
  if (size < BATCH_HEADER_BYTES) {
    return problem('CORRUPT', `a batch length of ${size - LOG_OVERHEAD} is too small`, at + BATCH_FIELD.batchLength)
  }
  if (size > available) {
    return problem('TRUNCATED', `a record batch of ${size} bytes is truncated to ${available}`, at)
  }
  const crc = crc32c(bytes, at + BATCH_FIELD.attributes, at + size)
  if (crc !== batchCrc(bytes, at)) {
    const message = `the checksum of the record batch is ${crc} but its header says ${batchCrc(bytes, at)}`
    return problem('CORRUPT', message, at + BATCH_FIELD.crc)
  }
  return checkOffsets(bytes, at)
}

/**
 * Checks everything that does not depend on the log: `checkBatchFrame`, the consistency of the header, every record,
 * and `limits`. Returns undefined if the batch is valid.
 */
export function validateBatch(
  bytes: Uint8Array,
  at: number,
  end: number,
  crc32c: Crc32c,
  limits: BatchLimits = {},
): BatchProblem | undefined {
  return (
    checkBatchFrame(bytes, at, end, crc32c) ??
    checkSafeIntegers(bytes, at) ??
    (limits.isFromClient === true ? checkClientRules(bytes, at) : undefined) ??
    checkFields(bytes, at) ??
    checkPlainOrCompressed(bytes, at, limits)
  )
}

function problem(kind: BatchProblemKind, message: string, position: number, recordIndex?: number): BatchProblem {
  return { kind, message, position, recordIndex }
}

function checkOffsets(bytes: Uint8Array, at: number): BatchProblem | undefined {
  const first = batchBaseOffset(bytes, at)
  const last = batchLastOffset(bytes, at)
  if (first < 0 || last < first || !Number.isSafeInteger(last)) {
    return problem('INVALID_RECORD', `offsets ${first} to ${last} are not a valid range in [0, 2^53)`, at)
  }
  return undefined
}

/** Not part of `checkBatchFrame`, because a log must keep such batches if Apache Kafka has accepted them. */
function checkSafeIntegers(bytes: Uint8Array, at: number): BatchProblem | undefined {
  if (!isSafeField(bytes, at, 'baseTimestamp') || !isSafeField(bytes, at, 'maxTimestamp')) {
    return problem('INVALID_TIMESTAMP', 'a timestamp is beyond 2^53 - 1', at + BATCH_FIELD.baseTimestamp)
  }
  if (!isSafeField(bytes, at, 'producerId')) {
    return problem('INVALID_RECORD', 'a producer id is beyond 2^53 - 1', at + BATCH_FIELD.producerId)
  }
  return undefined
}

function checkClientRules(bytes: Uint8Array, at: number): BatchProblem | undefined {
  if (batchBaseOffset(bytes, at) !== 0) {
    return problem('INVALID_RECORD', `a producer sent base offset ${batchBaseOffset(bytes, at)}, which must be 0`, at)
  }
  if (isControlBatch(bytes, at)) {
    return problem('INVALID_RECORD', 'a producer may not write control records', at + BATCH_FIELD.attributes)
  }
  if (batchTimestampType(bytes, at) === 'LogAppendTime') {
    return problem('INVALID_TIMESTAMP', 'a producer may not set LogAppendTime', at + BATCH_FIELD.attributes)
  }
  return undefined
}

function checkFields(bytes: Uint8Array, at: number): BatchProblem | undefined {
  if (batchCompression(bytes, at) === undefined) {
    return problem('INVALID_RECORD', 'the records use an unknown compression codec', at + BATCH_FIELD.attributes)
  }
  const count = batchRecordCount(bytes, at)
  const lastOffsetDelta = batchLastOffsetDelta(bytes, at)
  if (count < 1 || lastOffsetDelta !== count - 1) {
    const message = `${count} records do not fit a last offset delta of ${lastOffsetDelta}`
    return problem('INVALID_RECORD', message, at + BATCH_FIELD.recordCount)
  }
  const producerId = batchProducerId(bytes, at)
  if (producerId === NONE) {
    if (!isTransactionalBatch(bytes, at)) return undefined
    return problem('INVALID_RECORD', 'a transactional batch without a producer id', at + BATCH_FIELD.producerId)
  }
  if (producerId < 0 || batchProducerEpoch(bytes, at) < 0) {
    const message = `producer id ${producerId} with epoch ${batchProducerEpoch(bytes, at)}`
    return problem('INVALID_RECORD', message, at + BATCH_FIELD.producerId)
  }
  // Any base sequence in [0, 2^31) is valid, because later ones wrap around to 0. Markers have no sequence.
  const sequence = batchBaseSequence(bytes, at)
  if (sequence < 0 && !isControlBatch(bytes, at)) {
    return problem('INVALID_RECORD', `base sequence ${sequence}`, at + BATCH_FIELD.baseSequence)
  }
  return undefined
}

function checkPlainOrCompressed(bytes: Uint8Array, at: number, limits: BatchLimits): BatchProblem | undefined {
  if (batchCompression(bytes, at) === 'none') {
    const records = bytes.subarray(at + BATCH_HEADER_BYTES, at + batchBytes(bytes, at))
    return areSurelyValid(bytes, at, limits, records) ? undefined : checkRecords(bytes, at, limits)
  }
  if (limits.decompressor === undefined || areFoundValid(bytes, at, limits)) return undefined
  const records = decompressRecords(bytes, at, limits.decompressor, { isBorrowed: true })
  if (records instanceof CompressionError) {
    const kind = records.code === 'TOO_LARGE' ? 'TOO_LARGE' : 'INVALID_RECORD'
    return problem(kind, records.message, at + BATCH_HEADER_BYTES)
  }
  return (
    checkRecordSizes(bytes, at, limits, records) ??
    (areSurelyValid(bytes, at, limits, records) ? undefined : checkRecords(bytes, at, limits, records))
  )
}

function checkRecordSizes(
  bytes: Uint8Array,
  at: number,
  limits: BatchLimits,
  records: Uint8Array,
): BatchProblem | undefined {
  const { decompressedRecordBytesMax: max = records.length } = limits
  if (records.length <= max) return undefined
  const cursor = new RecordCursor(bytes, at, records)
  while (cursor.next()) {
    let body = cursor.start + 1
    while (records[body - 1]! >= 0x80) body++
    const size = cursor.end - body
    if (size <= max) continue
    const message = `record ${cursor.index} has ${size} bytes when it is decompressed, but max.decompressed.message.bytes is ${max}`
    return problem('INVALID_RECORD', message, at + BATCH_HEADER_BYTES + cursor.start)
  }
  return undefined
}

/** If this is true, `checkRecords` would find no problem. */
function areSurelyValid(bytes: Uint8Array, at: number, limits: BatchLimits, records: Uint8Array): boolean {
  const deltas = scanOrdinaryRecords(records, batchRecordCount(bytes, at), limits.requiresKeys === true)
  return deltas !== undefined && areTimestampsValid(bytes, at, limits, deltas)
}

/** If this is true, neither `checkRecordSizes` nor `checkRecords` would find a problem. */
function areFoundValid(bytes: Uint8Array, at: number, limits: BatchLimits): boolean {
  const { findings, requiresKeys = false, decompressedRecordBytesMax = Number.POSITIVE_INFINITY } = limits
  if (findings === undefined || findings.plainBytes > decompressedRecordBytesMax) return false
  return (findings.hasKeys || !requiresKeys) && areTimestampsValid(bytes, at, limits, findings)
}

function areTimestampsValid(bytes: Uint8Array, at: number, limits: BatchLimits, deltas: TimestampDeltas): boolean {
  if (batchTimestampType(bytes, at) === 'LogAppendTime') return false
  const { timestampMin = Number.MIN_SAFE_INTEGER, timestampMax = Number.MAX_SAFE_INTEGER } = limits
  const base = batchBaseTimestamp(bytes, at)
  const latest = base + deltas.max
  return latest === batchMaxTimestamp(bytes, at) && latest <= timestampMax && base + deltas.min >= timestampMin
}

/** `records` has the decompressed records, if the batch is compressed. */
function checkRecords(
  bytes: Uint8Array,
  at: number,
  limits: BatchLimits,
  records?: Uint8Array,
): BatchProblem | undefined {
  const requiresKeys = limits.requiresKeys ?? false
  const timestampMin = limits.timestampMin ?? Number.MIN_SAFE_INTEGER
  const timestampMax = limits.timestampMax ?? Number.MAX_SAFE_INTEGER
  const cursor = new RecordCursor(bytes, at, records)
  const shift = records === undefined ? 0 : at + BATCH_HEADER_BYTES
  let latest = Number.MIN_SAFE_INTEGER
  let timestampProblem: BatchProblem | undefined
  while (cursor.next()) {
    const { index, timestamp } = cursor
    if (cursor.offsetDelta !== index) {
      const message = `record ${index} of the batch has offset delta ${cursor.offsetDelta}`
      return problem('INVALID_RECORD', message, cursor.keyStart + shift, index)
    }
    if (requiresKeys && cursor.keyLength < 0) {
      return problem(
        'INVALID_RECORD',
        'a compacted topic requires a key in every record',
        cursor.keyStart + shift,
        index,
      )
    }
    if ((timestamp < timestampMin || timestamp > timestampMax) && timestamp !== NO_TIMESTAMP) {
      const message = `timestamp ${timestamp} is not between ${timestampMin} and ${timestampMax}`
      timestampProblem ??= problem('INVALID_TIMESTAMP', message, cursor.keyStart + shift, index)
    }
    if (timestamp > latest) latest = timestamp
  }
  if (cursor.problem !== undefined) {
    const kind = cursor.problemCode === 'OUT_OF_RANGE' ? 'INVALID_TIMESTAMP' : 'INVALID_RECORD'
    return problem(kind, cursor.problem, cursor.problemPosition + shift, cursor.index)
  }
  // Format problems take precedence, so an out-of-range timestamp is reported only now.
  if (timestampProblem !== undefined) return timestampProblem
  if (latest === batchMaxTimestamp(bytes, at)) return undefined
  const message = `the maximum timestamp is ${latest} and the header says ${batchMaxTimestamp(bytes, at)}`
  return problem('MAX_TIMESTAMP', message, at + BATCH_FIELD.maxTimestamp)
}
