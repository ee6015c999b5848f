/**
 * Validates a produced batch for a topic, and converts it to what the log stores. The checks are in Kafka 4.4's order
 * (`UnifiedLog.analyzeAndValidateRecords`, `LogValidator`).
 *
 * As in Kafka, a batch whose only fault is a wrong max timestamp in its header is corrected, and one in another codec than the
 * topic's is recompressed. Unlike in Kafka, so is a stream that some consumers cannot read.
 */

import type { Crc32c } from '../../compression/crc32c.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import {
  BATCH_HEADER_BYTES,
  batchBaseOffset,
  batchBytes,
  batchCompression,
  type Compression,
  NO_TIMESTAMP,
} from '../../protocol/record-batch.ts'
import { recompressedBatch, recordsInSteps } from '../../protocol/record-batch-compression.ts'
import { setMaxTimestamp } from '../../protocol/record-batch-patch.ts'
import {
  areFoundValid,
  type BatchLimits,
  type BatchProblem,
  type BatchProblemKind,
  checkBatchHeader,
  checkRecords,
} from '../../protocol/record-batch-validation.ts'
import { RecordCursor } from '../../protocol/records.ts'
import { visitRecords } from '../../protocol/visit-records.ts'
import type { Findings } from '../../world/background.ts'
import { CompressionError } from '../../world/codecs.ts'
import type { JobCodecs } from '../../world/lanes.ts'
import type { Steps } from '../../world/steps.ts'
import { compressionOf, isCompacted, type LogConfig } from '../config/topic-settings.ts'
import type { ProduceProblem, RecordError } from './produce-validation.ts'

export interface Validation {
  readonly codecs: JobCodecs
  readonly crc32c: Crc32c
  readonly config: LogConfig
  readonly nowMs: number
  /** What another thread has found. The records are then decompressed only if that leaves a doubt. */
  readonly findings?: Findings | undefined
  /** How many invalid records to list. */
  readonly recordErrorsMax: number
}

const codes: { readonly [kind in BatchProblemKind]: ErrorCode } = {
  TRUNCATED: errorCode.INVALID_RECORD,
  CORRUPT: errorCode.CORRUPT_MESSAGE,
  UNSUPPORTED_MAGIC: errorCode.INVALID_RECORD,
  INVALID_RECORD: errorCode.INVALID_RECORD,
  INVALID_TIMESTAMP: errorCode.INVALID_TIMESTAMP,
  MAX_TIMESTAMP: errorCode.NONE,
}

/** Kafka's words, which its tests read. The errors of the records name the limits. */
const BAD_TIMESTAMPS = 'One or more records have been rejected due to invalid timestamp'

/**
 * Returns the batch to append, or why it is refused. That is the sent batch, perhaps corrected in place, or a recompressed copy
 * with the same records, offsets, timestamps and sequence numbers.
 */
export function* storedBatch(sent: Uint8Array, validation: Validation): Steps<Uint8Array | ProduceProblem> {
  const { codecs, crc32c, config, findings } = validation
  const limits = limitsOf(config, validation.nowMs)
  const ofHeader = headerProblem(sent, validation, limits)
  if (ofHeader !== undefined) return ofHeader
  // Trailing bytes that are too short to be another batch are dropped.
  const batch = sent.length === batchBytes(sent, 0) ? sent : sent.subarray(0, batchBytes(sent, 0))
  const sentCodec = batchCompression(batch, 0)!
  const wanted = compressionOf(config) ?? { codec: sentCodec, level: undefined }
  if (wanted.codec === sentCodec && findings !== undefined && areFoundValid(batch, 0, limits, findings)) {
    return segmentProblem(config, sent) ?? batch
  }
  const plain = yield* recordsInSteps(batch, 0, codecs)
  if (plain instanceof CompressionError) {
    // A producer splits a batch that is too large and sends its parts.
    const code = plain.code === 'TOO_LARGE' ? errorCode.MESSAGE_TOO_LARGE : errorCode.INVALID_RECORD
    return { errorCode: code, message: plain.message }
  }
  if (plain?.flaw !== undefined) return { errorCode: errorCode.INVALID_RECORD, message: plain.flaw }
  const problem = yield* checkRecords(batch, 0, limits, plain?.bytes)
  if (problem?.maxTimestamp !== undefined) setMaxTimestamp(batch, 0, problem.maxTimestamp, crc32c)
  else if (problem !== undefined) {
    return yield* explained(problem, new RecordCursor(batch, 0, plain?.bytes), limits, validation.recordErrorsMax)
  }
  const ofSegment = segmentProblem(config, sent)
  if (ofSegment !== undefined || (wanted.codec === sentCodec && plain?.isUnusual !== true)) return ofSegment ?? batch
  return yield* recompressed(batch, plain?.bytes ?? batch.subarray(BATCH_HEADER_BYTES), wanted, validation)
}

function headerProblem(
  sent: Uint8Array,
  { config, findings, crc32c }: Validation,
  limits: BatchLimits,
): ProduceProblem | undefined {
  const baseOffset = batchBaseOffset(sent, 0)
  if (baseOffset !== 0) {
    const message = `a producer sent base offset ${baseOffset}, which must be 0`
    return { errorCode: errorCode.INVALID_RECORD, message }
  }
  if (sent.length > config.maxMessageBytes) return tooLarge(sent.length, config)
  const problem = checkBatchHeader(
    sent,
    0,
    sent.length,
    findings === undefined ? crc32c : () => findings.crc32c,
    limits,
  )
  return problem && { errorCode: codes[problem.kind], message: problem.message }
}

/** Lists the first records that lack a required key, or whose timestamp is outside the topic's limits. */
function* explained(
  { kind, message, recordIndex }: BatchProblem,
  cursor: RecordCursor,
  { requiresKeys = false, timestampMin = Number.MIN_SAFE_INTEGER, timestampMax = Number.MAX_SAFE_INTEGER }: BatchLimits,
  errorsMax: number,
): Steps<ProduceProblem> {
  if (recordIndex === undefined || !(kind === 'INVALID_TIMESTAMP' || requiresKeys))
    return { errorCode: codes[kind], message }
  const recordErrors: RecordError[] = []
  yield* visitRecords(cursor, () => {
    const { index, timestamp } = cursor
    if (requiresKeys && cursor.keyLength < 0) {
      recordErrors.push({
        batchIndex: index,
        batchIndexErrorMessage: 'a compacted topic requires a key in every record',
      })
    } else if (timestamp !== NO_TIMESTAMP && (timestamp < timestampMin || timestamp > timestampMax)) {
      const batchIndexErrorMessage = `Timestamp ${timestamp} of message with offset ${index} is out of range. The timestamp should be within [${timestampMin}, ${timestampMax}]`
      recordErrors.push({ batchIndex: index, batchIndexErrorMessage })
    }
    return recordErrors.length < errorsMax
  })
  const hasBadTimestamps = kind === 'INVALID_TIMESTAMP' && recordErrors.length > 0
  return { errorCode: codes[kind], message: hasBadTimestamps ? BAD_TIMESTAMPS : message, recordErrors }
}

function* recompressed(
  batch: Uint8Array,
  records: Uint8Array,
  { codec, level }: { readonly codec: Compression; readonly level?: number | undefined },
  { codecs, crc32c, config }: Validation,
): Steps<Uint8Array | ProduceProblem> {
  const outputLimit = config.maxMessageBytes - BATCH_HEADER_BYTES
  const stored = codec === 'none' ? records : yield* codecs.compress(codec, records, { level, outputLimit })
  if (stored === undefined) {
    const message = `The record batch exceeds the maximum of ${config.maxMessageBytes} bytes when it is compressed with ${codec}.`
    return { errorCode: errorCode.MESSAGE_TOO_LARGE, message }
  }
  if (stored.length > outputLimit) return tooLarge(BATCH_HEADER_BYTES + stored.length, config)
  const copy = recompressedBatch(batch, stored, codec, crc32c)
  return segmentProblem(config, copy) ?? copy
}

function tooLarge(bytes: number, { maxMessageBytes }: LogConfig): ProduceProblem {
  const message = `The record batch size is ${bytes} bytes, which exceeds the maximum of ${maxMessageBytes}.`
  return { errorCode: errorCode.MESSAGE_TOO_LARGE, message }
}

function segmentProblem({ segmentBytes }: LogConfig, records: Uint8Array): ProduceProblem | undefined {
  if (records.length <= segmentBytes) return undefined
  const message = `The record batch size is ${records.length} bytes, which exceeds the segment size of ${segmentBytes}.`
  return { errorCode: errorCode.RECORD_LIST_TOO_LARGE, message }
}

function limitsOf(config: LogConfig, nowMs: number): BatchLimits {
  const requiresKeys = isCompacted(config)
  const decompressedRecordBytesMax = config.maxDecompressedMessageBytes
  if (config.timestampType === 'LogAppendTime') return { isFromClient: true, requiresKeys, decompressedRecordBytesMax }
  return {
    isFromClient: true,
    requiresKeys,
    decompressedRecordBytesMax,
    timestampMin: Math.max(nowMs - config.timestampBeforeMaxMs, Number.MIN_SAFE_INTEGER),
    timestampMax: Math.min(nowMs + config.timestampAfterMaxMs, Number.MAX_SAFE_INTEGER),
  }
}
