/**
 * What offset management needs to know about group membership. Classic groups and consumer groups both implement it.
 *
 * A group that has offsets but never had members is not known through this interface.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'

/** The sender of an OffsetCommit. A client outside the group sends generation −1 and no member id. */
export interface Committer {
  readonly memberId: string
  readonly instanceId: string | null
  /** The member epoch in the consumer protocol. */
  readonly generation: number
  /** Whether the request version supports the consumer protocol. */
  readonly knowsEpochs: boolean
}

export interface GroupMembers {
  /** As in `Shard`. */
  started(): void
  stopped(): void
  /** Whether the group has or had members, and has not been deleted. */
  has(groupId: string): boolean
  /** The error for a commit to a known group, if any. In a classic group, an accepted commit also counts as a heartbeat. */
  commitProblem(groupId: string, committer: Committer): ErrorCode | undefined
  /** The error for deleting offsets of the group, if any. An unknown group has none. */
  deletionProblem(groupId: string): ErrorCode | undefined
  /** Whether a member subscribes to the topic, so that its offsets are in use. */
  isSubscribed(groupId: string, topic: string): boolean
  /**
   * The time at which `offsets.retention.minutes` starts for an offset that was committed at `committedMs`. Both are in
   * ms since the Unix epoch. Returns undefined if the offset cannot expire at present.
   */
  retainedSinceMs(groupId: string, committedMs: number): number | undefined
  /** Deletes the group if it is known here and has no members, and returns whether it did. */
  deleteIfEmpty(groupId: string): boolean
}

/** The error for a commit to a group that only has offsets: the sender must not claim to be a member. */
export function problemWithoutMembers({ generation }: Committer): ErrorCode | undefined {
  return generation < 0 ? undefined : errorCode.UNKNOWN_MEMBER_ID
}
