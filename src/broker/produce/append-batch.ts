/** Validates one batch, and appends it to a partition that this broker leads. */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { batchBytes } from '../../protocol/record-batch.ts'
import type { Findings } from '../../world/background.ts'
import type { World } from '../../world/world.ts'
import type { AppendResult } from '../log/log-appender.ts'
import type { VerificationGuard } from '../log/producers/verifications.ts'
import type { Partition } from '../replication/partition.ts'
import type { Appended } from './produce-operation.ts'
import { produceProblem, type RecordError, withTopicCompression } from './produce-validation.ts'

export interface AppendServices {
  readonly world: World
  /** What other threads have found in some of the request's batches, by the array that was sent. */
  readonly findings?: ReadonlyMap<Uint8Array | null, Findings>
}

/** The outcome for one partition of a request. */
export interface PartitionResult {
  readonly index: number
  /** Absent if nothing was appended. */
  readonly appended?: Appended
  /** Why nothing was appended. */
  readonly errorCode: ErrorCode
  readonly errorMessage?: string | null
  readonly recordErrors?: readonly RecordError[]
  /** The log start offset to report, or −1 if the records did not get as far as the log. */
  readonly logStartOffset: number
  readonly baseOffset: number
  readonly logAppendTimeMs: number
}

/** Appends the batch, recompressed if the topic requires it. The result does not wait for acknowledgements. */
export function appendBatch(
  { world, findings }: AppendServices,
  partition: Partition,
  sent: Uint8Array | null,
  { acks, guard }: { readonly acks: number; readonly guard?: VerificationGuard | undefined },
): PartitionResult {
  const refused = partition.asLeader.appendProblem(acks)
  if (refused !== undefined) return failureOf(partition, refused)
  const problem = produceProblem(world, partition.log.config, sent, findings?.get(sent))
  if (problem !== undefined || sent === null) {
    return failureOf(partition, problem?.errorCode ?? errorCode.INVALID_RECORD, problem?.message, problem?.recordErrors)
  }
  // Trailing bytes that are too short to be another batch are dropped.
  const size = batchBytes(sent, 0)
  const records = sent.length === size ? sent : sent.subarray(0, size)
  const batch = withTopicCompression(world, partition.log.config, records)
  if (!(batch instanceof Uint8Array)) return failureOf(partition, batch.errorCode, batch.message)
  return outcome(partition, partition.asLeader.append(batch, guard))
}

function outcome(partition: Partition, result: AppendResult): PartitionResult {
  const { index, leaderEpoch: epoch } = partition
  const logStartOffset = partition.log.startOffset
  const inLog = (endOffset: number): Appended => ({ partition, epoch, endOffset, errorCode: errorCode.NONE })
  switch (result.kind) {
    case 'appended':
      return {
        index,
        appended: inLog(result.endOffset),
        logStartOffset,
        errorCode: errorCode.NONE,
        baseOffset: result.baseOffset,
        logAppendTimeMs: result.timestamp,
      }
    case 'duplicate': {
      const { lastOffset, offsetDelta, timestamp } = result.batch
      return {
        index,
        appended: inLog(partition.asLeader.awaitedEndOfRetry(lastOffset + 1)),
        logStartOffset,
        errorCode: errorCode.NONE,
        baseOffset: lastOffset - offsetDelta,
        // Kafka reports this regardless of the topic's timestamp type.
        logAppendTimeMs: timestamp,
      }
    }
    case 'refused':
      return failureOf(partition, errorCode[result.error])
    case 'failed':
      return failure(index, errorCode.KAFKA_STORAGE_ERROR, result.error.message)
  }
}

/** The result for records that did not reach the log. */
export function failure(index: number, code: ErrorCode, message?: string): PartitionResult {
  const errorMessage = message ?? null
  const nothing = { baseOffset: -1, logAppendTimeMs: -1, logStartOffset: -1 }
  return { index, errorCode: code, errorMessage, ...nothing }
}

/**
 * The result for a batch that the log refused. It includes the log start offset, unless the batch is too large or
 * corrupt.
 */
function failureOf(
  { index, log }: Partition,
  code: ErrorCode,
  message?: string,
  recordErrors: readonly RecordError[] = [],
): PartitionResult {
  const isUnread =
    code === errorCode.MESSAGE_TOO_LARGE ||
    code === errorCode.RECORD_LIST_TOO_LARGE ||
    code === errorCode.CORRUPT_MESSAGE
  return { ...failure(index, code, message), recordErrors, logStartOffset: isUnread ? -1 : log.startOffset }
}
