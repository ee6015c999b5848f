/**
 * Applies one partition of the leader's Fetch response on a follower.
 *
 * The order matters. The records of a response to an outdated fetch position are dropped. If the logs diverge, the
 * follower truncates and ignores the rest of the response, including the high watermark. Otherwise it verifies the
 * checksums and appends the batches unchanged. Source: Kafka's `AbstractFetcherThread`, KIP-595.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { FetchResponse } from '../../protocol/messages/01-fetch.ts'
import {
  BATCH_HEADER_BYTES,
  batchBaseOffset,
  batchBytes,
  batchLastOffset,
  batchLeaderEpoch,
} from '../../protocol/record-batch.ts'
import { checkBatchFrame } from '../../protocol/record-batch-validation.ts'
import type { Codecs } from '../../world/codecs.ts'
import type { Partition } from './partition.ts'
import type { EpochEnd, FetchPosition, ReplicationRules } from './rules.ts'

/** One partition of a Fetch response. */
export type LeaderAnswer = FetchResponse['responses'][number]['partitions'][number]

export type Taken =
  | { readonly kind: 'taken' }
  /** The leader does not have the offset, so the follower must request the leader's log range. */
  | { readonly kind: 'out-of-range' }
  | Failure

/** The follower retries after a backoff. `problem` is logged, and is absent for transient errors. */
export interface Failure {
  /** `unreadable` means that the leader has no intact batch at the follower's log end. */
  readonly kind: 'unreadable' | 'failed'
  readonly problem?: string
}

const taken: Taken = { kind: 'taken' }

export interface FollowerAround {
  readonly codecs: Codecs
  readonly rules: ReplicationRules
}

/** Applies the response. The record bytes are borrowed. */
export function takeAnswer(
  { codecs, rules }: FollowerAround,
  partition: Partition,
  asked: FetchPosition,
  answer: LeaderAnswer,
): Taken {
  const now = partition.asFollower.fetchPosition
  const code = answer.errorCode as ErrorCode
  if (now === undefined || !rules.isAnswerTo(asked, now)) {
    // A fetch session reports the leader's offsets only once.
    if (code === errorCode.NONE && answer.divergingEpoch.endOffset < 0 && isOvertaken(partition, asked)) {
      partition.asFollower.learnFromLeader(answer.highWatermark, answer.logStartOffset)
    }
    return taken
  }
  if (code === errorCode.OFFSET_OUT_OF_RANGE) return { kind: 'out-of-range' }
  if (code === errorCode.CORRUPT_MESSAGE)
    return { kind: 'unreadable', problem: `its leader's log is corrupt at offset ${asked.offset}` }
  if (code !== errorCode.NONE) return { kind: 'failed' }
  if (answer.divergingEpoch.endOffset >= 0) {
    if (rules.learnsWhileParted) partition.asFollower.learnFromLeader(answer.highWatermark, answer.logStartOffset)
    truncate(rules, partition, answer.divergingEpoch, answer.logStartOffset)
    return taken
  }
  // The leader has deleted everything that it could compare, so records from earlier leaders may be uncommitted.
  if (
    answer.logStartOffset === asked.offset &&
    asked.lastFetchedEpoch < asked.leaderEpoch &&
    partition.asFollower.hasUnmatchedTail
  ) {
    partition.asFollower.truncate({ beginAt: asked.offset })
    return taken
  }
  const failure = appendAll(codecs, partition, asked, answer.records ?? new Uint8Array(0))
  if (failure !== undefined) return failure
  partition.asFollower.learnFromLeader(answer.highWatermark, answer.logStartOffset)
  return taken
}

/** Whether another fetch from the same leader has brought the records first. */
function isOvertaken(partition: Partition, asked: FetchPosition): boolean {
  const isFollowing = partition.asFollower.leaderId !== undefined && !partition.asFollower.isTruncating
  return isFollowing && partition.leaderEpoch === asked.leaderEpoch && partition.log.endOffset > asked.offset
}

function truncate(rules: ReplicationRules, partition: Partition, leader: EpochEnd, leaderStart: number): void {
  const { log, highWatermark } = partition
  // The leader cannot verify records below its start offset, and they are no longer needed.
  if (leader.endOffset <= leaderStart && log.startOffset < leaderStart)
    return partition.asFollower.truncate({ beginAt: leaderStart })
  const own = log.epochs.endOf(leader.epoch, log.endOffset)
  const endOffset =
    rules.divergenceStart?.(leader, log, highWatermark) ??
    rules.truncationEnd(leader, own, { endOffset: log.endOffset, highWatermark })
  partition.asFollower.truncateTo(endOffset)
}

/** Appends the batches until one fails, and returns that failure. */
export function appendAll(
  codecs: Codecs,
  partition: Partition,
  asked: FetchPosition,
  records: Uint8Array,
): Failure | undefined {
  const { log } = partition
  for (let at = 0; at + BATCH_HEADER_BYTES <= records.length; at += batchBytes(records, at)) {
    const size = batchBytes(records, at)
    // The last batch may be incomplete.
    if (size > records.length - at) return undefined
    const damage = checkBatchFrame(records, at, at + size, codecs.crc32c)
    if (damage !== undefined)
      return {
        kind: 'unreadable',
        problem: `its leader sent a corrupt batch at offset ${log.endOffset}: ${damage.message}`,
      }
    // The batch is from a later leader epoch, whose log may differ from the one this fetch was validated against.
    if (batchLeaderEpoch(records, at) > asked.leaderEpoch) return undefined
    const baseOffset = batchBaseOffset(records, at)
    if (baseOffset < log.endOffset) {
      // This log is empty, and its start offset, like the leader's, is inside this batch.
      if (log.startOffset < log.endOffset || batchLastOffset(records, at) < log.endOffset) {
        return failedWith({
          message: `its leader sent a batch that starts at offset ${baseOffset}, but the log ends at ${log.endOffset}`,
        })
      }
      partition.asFollower.truncate({ beginAt: baseOffset, first: records.slice(at, at + size) })
      return undefined
    }
    // The batch is fetched again once recovery would accept the gap before it.
    if (baseOffset > log.endOffset && log.gapNote !== 'recorded') return failedWith(log.prepareGap())
    const error = partition.asFollower.append(records.subarray(at, at + size))
    if (error !== undefined) return failedWith(error)
  }
  return undefined
}

function failedWith(error: { readonly message: string } | undefined): Failure | undefined {
  return error && { kind: 'failed', problem: error.message }
}
