/**
 * What a follower does with the answer of its leader for one partition.
 *
 * The order matters. An answer to something else than what would be asked now is dropped. Where the logs diverge the
 * follower's is cut, and nothing else of the answer counts: the next one tells the high watermark, for the log as it is then.
 * Records are appended as they are, after their checksums were verified. Source: Kafka's `AbstractFetcherThread`, KIP-595.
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
  /** The leader does not have the offset: it must be asked what it has. */
  | { readonly kind: 'out-of-range' }
  /** To be tried again after a pause; `problem` is for the log, and absent where it passes by itself. */
  | { readonly kind: 'failed'; readonly problem?: string }

const taken: Taken = { kind: 'taken' }

export interface FollowerAround {
  readonly codecs: Codecs
  readonly rules: ReplicationRules
}

/** Does what the head of this file says. The records are borrowed. */
export function takeAnswer(
  { codecs, rules }: FollowerAround,
  partition: Partition,
  asked: FetchPosition,
  answer: LeaderAnswer,
): Taken {
  const now = partition.fetchPosition
  if (now === undefined || !rules.isAnswerTo(asked, now)) return taken
  const code = answer.errorCode as ErrorCode
  if (code === errorCode.OFFSET_OUT_OF_RANGE) return { kind: 'out-of-range' }
  if (code !== errorCode.NONE) return { kind: 'failed' }
  if (answer.divergingEpoch.endOffset >= 0) {
    if (rules.learnsWhileParted) partition.learnFromLeader(answer.highWatermark, answer.logStartOffset)
    truncate(rules, partition, answer.divergingEpoch, answer.logStartOffset)
    return taken
  }
  // The leader has deleted all that it could compare with, so records of earlier leaders may never have been committed.
  if (
    answer.logStartOffset === asked.offset &&
    asked.lastFetchedEpoch < asked.leaderEpoch &&
    partition.hasUnmatchedTail
  ) {
    partition.cut({ beginAt: asked.offset })
    return taken
  }
  const problem = appendAll(codecs, partition, asked, answer.records ?? new Uint8Array(0))
  if (problem !== undefined) return { kind: 'failed', problem }
  if (!partition.isCutting) partition.learnFromLeader(answer.highWatermark, answer.logStartOffset)
  return taken
}

function truncate(rules: ReplicationRules, partition: Partition, leader: EpochEnd, leaderStart: number): void {
  const { log, highWatermark } = partition
  // Below its start the leader cannot say whose records were right, and nobody needs them any more.
  if (leader.endOffset <= leaderStart && log.startOffset < leaderStart) return partition.cut({ beginAt: leaderStart })
  const own = log.epochs.endOf(leader.epoch, log.endOffset)
  const endOffset = rules.truncationEnd(leader, own, { endOffset: log.endOffset, highWatermark })
  partition.cutTo(endOffset)
}

/** Appends the batches, up to the first that cannot be; why it cannot. */
function appendAll(
  codecs: Codecs,
  partition: Partition,
  asked: FetchPosition,
  records: Uint8Array,
): string | undefined {
  const { log } = partition
  for (let at = 0; at + BATCH_HEADER_BYTES <= records.length; at += batchBytes(records, at)) {
    const size = batchBytes(records, at)
    // The last batch may be cut off.
    if (size > records.length - at) return undefined
    const damage = checkBatchFrame(records, at, at + size, codecs.crc32c)
    if (damage !== undefined) return `its leader sent a damaged batch behind offset ${log.endOffset}: ${damage.message}`
    // Of a leader that was elected since: its log may differ from the one that was asked.
    if (batchLeaderEpoch(records, at) > asked.leaderEpoch) return undefined
    const baseOffset = batchBaseOffset(records, at)
    if (baseOffset < log.endOffset) {
      // The leader's log begins within this batch, and so does this one, which is empty.
      if (log.startOffset < log.endOffset || batchLastOffset(records, at) < log.endOffset) {
        return `its leader sent a batch from offset ${baseOffset} on, and the log ends at ${log.endOffset}`
      }
      partition.cut({ beginAt: baseOffset, first: records.slice(at, at + size) })
      return undefined
    }
    const error = partition.appendAsFollower(records.subarray(at, at + size))
    if (error !== undefined) return error.message
  }
  return undefined
}
