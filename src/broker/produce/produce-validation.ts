/**
 * Checks the form of a Produce request and of the records for one partition, before any log is consulted, in the order of
 * Kafka 4.4's checks (`ProduceRequest.validateRecords`). `stored-batch.ts` checks the rest.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { ProduceRequest } from '../../protocol/messages/00-produce.ts'
import {
  BATCH_FIELD,
  batchBytes,
  batchCompression,
  batchMagic,
  isTransactionalBatch,
  LOG_OVERHEAD,
  MAGIC,
} from '../../protocol/record-batch.ts'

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
