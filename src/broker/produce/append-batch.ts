/** Validates one batch, and appends it to a partition that this broker leads. */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { Findings } from '../../world/background.ts'
import type { JobCodecs } from '../../world/lanes.ts'
import type { Steps } from '../../world/steps.ts'
import type { World } from '../../world/world.ts'
import type { AppendResult } from '../log/log-appender.ts'
import type { VerificationGuard } from '../log/producers/verifications.ts'
import type { Partition } from '../replication/partition.ts'
import type { Partitions } from '../replication/partitions.ts'
import type { Appended } from './produce-operation.ts'
import type { RecordError } from './produce-validation.ts'
import { storedBatch } from './stored-batch.ts'

export interface AppendServices {
  readonly world: World
  readonly partitions: Partitions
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

/** One batch of a request. The first of a transaction needs its `guard`. */
export interface SentBatch {
  readonly partition: Partition
  readonly records: Uint8Array
  readonly acks: number
  readonly guard: VerificationGuard | undefined
}

/**
 * Appends the batch, recompressed if the topic requires it. The result does not wait for acknowledgements. Anything may change
 * between the steps, so the last one judges by the leadership and the settings of its own moment.
 */
export function* appendBatch(
  { world, findings, partitions }: AppendServices,
  codecs: JobCodecs,
  sent: SentBatch,
  recordErrorsMax: number,
): Steps<PartitionResult> {
  const { partition, records, guard } = sent
  const { crc32c } = world.codecs
  let found = findings?.get(records)
  let refused = refusalOf(partitions, sent)
  while (refused === undefined) {
    const { config } = partition.log
    const nowMs = world.clock.wallMs()
    const batch = yield* storedBatch(records, {
      codecs,
      crc32c,
      config,
      nowMs,
      findings: found,
      recordErrorsMax,
    })
    // The batch may have been corrected, and then has another checksum.
    found = undefined
    refused = refusalOf(partitions, sent)
    if (refused !== undefined || config !== partition.log.config) continue
    if (batch instanceof Uint8Array) return outcome(partition, partition.asLeader.append(batch, guard))
    return failureOf(partition, batch.errorCode, batch.message, batch.recordErrors)
  }
  return refused
}

function refusalOf(partitions: Partitions, { partition, acks }: SentBatch): PartitionResult | undefined {
  const led = partitions.led(partition.topic, partition.index)
  if (led !== partition)
    return failure(partition.index, typeof led === 'number' ? led : errorCode.NOT_LEADER_OR_FOLLOWER)
  const code = partition.asLeader.appendProblem(acks)
  return code === undefined ? undefined : failureOf(partition, code)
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
