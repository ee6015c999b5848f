/** Checks the position of a fetch against a replica's log and leader epoch, in Kafka's order. KIP-320, KIP-595. */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { EpochEnd, ReplicationRules } from './rules.ts'

/** The offset and epochs of a fetch. An unknown epoch is −1. */
export interface AskedPosition {
  readonly currentLeaderEpoch: number
  readonly lastFetchedEpoch: number
  readonly fetchOffset: number
}

/** An error, or the point of divergence: the last epoch that both logs can share and its end offset here. */
export type FetchProblem = { readonly errorCode: ErrorCode } | { readonly divergingEpoch: EpochEnd }

/** The reason why a fetch of a consumer or a follower cannot be served, or undefined. */
export function fetchProblem(
  rules: ReplicationRules,
  { startOffset, endOffset, epochs }: PartitionLog,
  leaderEpoch: number,
  { currentLeaderEpoch, lastFetchedEpoch, fetchOffset }: AskedPosition,
  isFollower: boolean,
): FetchProblem | undefined {
  // Any negative epoch in a fetch means unknown.
  const epochProblem = rules.epochProblem(Math.max(currentLeaderEpoch, -1), leaderEpoch)
  if (epochProblem !== undefined) return { errorCode: epochProblem }
  if (lastFetchedEpoch >= 0) {
    const end = epochs.endOf(lastFetchedEpoch, endOffset)
    if (end === undefined) return { errorCode: errorCode.OFFSET_OUT_OF_RANGE }
    // A replica that copied a compacted log does not know the epochs before its first batch, so it cannot verify them.
    // Kafka takes them to match, and the follower keeps its uncommitted records there.
    const [first] = epochs.entries
    if (isFollower && lastFetchedEpoch < first!.epoch && startOffset < Math.min(first!.startOffset, fetchOffset))
      return { divergingEpoch: { epoch: lastFetchedEpoch, endOffset: startOffset } }
    if (rules.haveParted({ epoch: lastFetchedEpoch, endOffset: fetchOffset }, end)) return { divergingEpoch: end }
  }
  const isInLog = fetchOffset >= startOffset && fetchOffset <= endOffset
  return isInLog ? undefined : { errorCode: errorCode.OFFSET_OUT_OF_RANGE }
}
