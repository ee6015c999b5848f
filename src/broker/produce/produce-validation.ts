/**
 * Validates the records for one partition of a Produce request, in the order of Kafka 4.4's checks
 * (`ProduceRequest.validateRecords`, `UnifiedLog.analyzeAndValidateRecords`, `LogValidator`).
 *
 * As in Kafka, a batch whose only fault is a wrong max timestamp in its header is corrected.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { ProduceRequest } from '../../protocol/messages/00-produce.ts'
import {
  BATCH_FIELD,
  batchBaseOffset,
  batchBytes,
  batchCompression,
  batchMagic,
  isTransactionalBatch,
  LOG_OVERHEAD,
  MAGIC,
  NO_TIMESTAMP,
} from '../../protocol/record-batch.ts'
import { compressBatch, type Decompressor, decompressBatch } from '../../protocol/record-batch-compression.ts'
import { correctMaxTimestamp } from '../../protocol/record-batch-patch.ts'
import { type BatchLimits, type BatchProblemKind, validateBatch } from '../../protocol/record-batch-validation.ts'
import { RecordCursor } from '../../protocol/records.ts'
import { assert } from '../../world/assert.ts'
import type { Findings } from '../../world/background.ts'
import { CompressionError } from '../../world/codecs.ts'
import type { World } from '../../world/world.ts'
import { compressionOf, isCompacted, type LogConfig } from '../config/topic-settings.ts'

export interface ProduceProblem {
  readonly errorCode: ErrorCode
  readonly message: string
  /** The offending records by their index in the batch, if the error is specific to records (KIP-467). */
  readonly recordErrors?: readonly RecordError[]
}

export interface RecordError {
  readonly batchIndex: number
  readonly batchIndexErrorMessage: string
}

const codes: { readonly [kind in Exclude<BatchProblemKind, 'MAX_TIMESTAMP'>]: ErrorCode } = {
  TRUNCATED: errorCode.INVALID_RECORD,
  CORRUPT: errorCode.CORRUPT_MESSAGE,
  UNSUPPORTED_MAGIC: errorCode.INVALID_RECORD,
  INVALID_RECORD: errorCode.INVALID_RECORD,
  INVALID_TIMESTAMP: errorCode.INVALID_TIMESTAMP,
  // A producer splits a batch that is too large and sends its parts.
  TOO_LARGE: errorCode.MESSAGE_TOO_LARGE,
}

/**
 * Returns why the records are refused, or undefined if they may be appended. May correct the batch's max timestamp.
 */
export function produceProblem(
  { clock, codecs }: World,
  config: LogConfig,
  records: Uint8Array | null,
  findings?: Findings,
): ProduceProblem | undefined {
  if (records === null) return undefined
  const baseOffset = batchBaseOffset(records, 0)
  if (baseOffset !== 0) {
    const message = `a producer sent base offset ${baseOffset}, which must be 0`
    return { errorCode: errorCode.INVALID_RECORD, message }
  }
  if (records.length > config.maxMessageBytes) {
    return tooLarge(records, config)
  }
  const asked = limits(config, clock.wallMs(), codecs, findings)
  const known = findings?.crc32c
  const problem = validateBatch(records, 0, records.length, known === undefined ? codecs.crc32c : () => known, asked)
  if (problem === undefined) return segmentProblem(config, records)
  if (problem.kind !== 'MAX_TIMESTAMP') {
    const { kind, message } = problem
    const isOfRecord =
      problem.recordIndex !== undefined && (kind === 'INVALID_TIMESTAMP' || asked.requiresKeys === true)
    const recordErrors = isOfRecord ? recordErrorsOf(decompressBatch(records, 0, codecs), asked) : []
    const hasBadTimestamps = kind === 'INVALID_TIMESTAMP' && recordErrors.length > 0
    return { errorCode: codes[kind], message: hasBadTimestamps ? BAD_TIMESTAMPS : message, recordErrors }
  }
  const plain = decompressBatch(records, 0, codecs)
  assert(!(plain instanceof CompressionError), 'a batch whose records were checked decompresses')
  correctMaxTimestamp(records, 0, codecs.crc32c, plain)
  return segmentProblem(config, records)
}

/** Kafka's words, which its tests read. The errors of the records name the limits. */
const BAD_TIMESTAMPS = 'One or more records have been rejected due to invalid timestamp'

/** A compressed batch of one megabyte can hold millions of records. */
const RECORD_ERRORS_MAX = 10_000

/** Lists the first records that lack a required key, or whose timestamp is outside the topic's limits. */
function recordErrorsOf(plain: Uint8Array | CompressionError, limits: BatchLimits): readonly RecordError[] {
  const { timestampMin = Number.MIN_SAFE_INTEGER, timestampMax = Number.MAX_SAFE_INTEGER } = limits
  const found: RecordError[] = []
  const cursor = plain instanceof CompressionError ? undefined : new RecordCursor(plain, 0)
  while (found.length < RECORD_ERRORS_MAX && cursor?.next()) {
    const { index, timestamp } = cursor
    if (limits.requiresKeys === true && cursor.keyLength < 0) {
      found.push({ batchIndex: index, batchIndexErrorMessage: 'a compacted topic requires a key in every record' })
      continue
    }
    if (timestamp === NO_TIMESTAMP || (timestamp >= timestampMin && timestamp <= timestampMax)) continue
    const batchIndexErrorMessage = `Timestamp ${timestamp} of message with offset ${index} is out of range. The timestamp should be within [${timestampMin}, ${timestampMax}]`
    found.push({ batchIndex: index, batchIndexErrorMessage })
  }
  return found
}

/**
 * Returns the error that fails the whole request, or undefined if there is none. Kafka first looks at the first batch
 * of every partition. A corrupt one, or a transactional one in a request without a transactional id, fails all
 * partitions.
 */
export function requestProblem({ transactionalId, topicData }: ProduceRequest): ErrorCode | undefined {
  for (const { partitionData } of topicData) {
    for (const { records } of partitionData) {
      const found = records === null ? 'none' : batchAt(records, 0)
      if (found === 'corrupt') return errorCode.CORRUPT_MESSAGE
      if (records === null || found === 'none') continue
      if (batchMagic(records, 0) === MAGIC && isTransactionalBatch(records, 0) && transactionalId === null) {
        return errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
      }
    }
  }
  return undefined
}

/** Whether the first batch of any partition is transactional. No other batch of a partition can be appended. */
export function hasTransactionalBatch({ topicData }: ProduceRequest): boolean {
  const isTransactional = (records: Uint8Array): boolean =>
    typeof batchAt(records, 0) === 'number' && batchMagic(records, 0) === MAGIC && isTransactionalBatch(records, 0)
  return topicData.some(({ partitionData }) =>
    partitionData.some(({ records }) => records !== null && isTransactional(records)),
  )
}

/**
 * Checks, before the log is consulted, that the records are exactly one batch of the current format. Versions before 7
 * must not use zstd (KIP-110).
 */
export function formProblem(apiVersion: number, records: Uint8Array | null): ProduceProblem | undefined {
  const invalid = (message: string): ProduceProblem => ({ errorCode: errorCode.INVALID_RECORD, message })
  if (records === null) return invalid('Produce requests must have a non-null record set')
  const first = batchAt(records, 0)
  if (typeof first !== 'number') return invalid('Produce requests must have at least one record batch per partition')
  if (batchMagic(records, 0) !== MAGIC) return invalid('Produce requests take record batches with magic version 2 only')
  if (apiVersion < 7 && batchCompression(records, 0) === 'zstd') {
    const message = `Produce requests with version ${apiVersion} are not allowed to use ZStandard compression`
    return { errorCode: errorCode.UNSUPPORTED_COMPRESSION_TYPE, message }
  }
  const second = batchAt(records, first)
  if (second === 'corrupt') return { errorCode: errorCode.CORRUPT_MESSAGE, message: 'the record batch is corrupt' }
  if (second === 'none') return undefined
  return invalid('Produce requests must contain exactly one record batch per partition')
}

/**
 * Returns the end of the batch at `at`; `none` if there are too few bytes; `corrupt` if its length or magic is
 * impossible.
 */
function batchAt(records: Uint8Array, at: number): number | 'none' | 'corrupt' {
  const available = records.length - at
  if (available < LOG_OVERHEAD) return 'none'
  const size = batchBytes(records, at)
  if (size < LOG_OVERHEAD + SMALLEST_LENGTH) return 'corrupt'
  if (available <= BATCH_FIELD.magic) return 'none'
  if (batchMagic(records, at) < 0 || batchMagic(records, at) > MAGIC) return 'corrupt'
  return size <= available ? at + size : 'none'
}

/** The smallest valid length in any message format (Kafka's `RECORD_OVERHEAD_V0`). */
const SMALLEST_LENGTH = 14

/**
 * Returns a validated batch as the topic stores it. If `compression.type` names another codec, that is a recompressed
 * copy with the same records, offsets, timestamps and sequence numbers.
 */
export function withTopicCompression(
  { codecs }: World,
  config: LogConfig,
  records: Uint8Array,
): Uint8Array | ProduceProblem {
  const wanted = compressionOf(config)
  if (wanted === undefined || wanted.codec === batchCompression(records, 0)) return records
  const plain = decompressBatch(records, 0, codecs)
  assert(!(plain instanceof CompressionError), 'a batch whose records were checked decompresses')
  const batch = compressBatch(plain, codecs, wanted.codec, wanted.level)
  if (batch.length <= config.maxMessageBytes) return segmentProblem(config, batch) ?? batch
  return tooLarge(batch, config)
}

function tooLarge(records: Uint8Array, { maxMessageBytes }: LogConfig): ProduceProblem {
  const message = `The record batch size is ${records.length} bytes, which exceeds the maximum of ${maxMessageBytes}.`
  return { errorCode: errorCode.MESSAGE_TOO_LARGE, message }
}

function segmentProblem({ segmentBytes }: LogConfig, records: Uint8Array): ProduceProblem | undefined {
  if (records.length <= segmentBytes) return undefined
  const message = `The record batch size is ${records.length} bytes, which exceeds the segment size of ${segmentBytes}.`
  return { errorCode: errorCode.RECORD_LIST_TOO_LARGE, message }
}

function limits(config: LogConfig, nowMs: number, decompressor: Decompressor, findings?: Findings): BatchLimits {
  const requiresKeys = isCompacted(config)
  const decompressedRecordBytesMax = config.maxDecompressedMessageBytes
  if (config.timestampType === 'LogAppendTime')
    return { isFromClient: true, requiresKeys, decompressor, findings, decompressedRecordBytesMax }
  return {
    isFromClient: true,
    requiresKeys,
    decompressor,
    findings,
    decompressedRecordBytesMax,
    timestampMin: Math.max(nowMs - config.timestampBeforeMaxMs, Number.MIN_SAFE_INTEGER),
    timestampMax: Math.min(nowMs + config.timestampAfterMaxMs, Number.MAX_SAFE_INTEGER),
  }
}
