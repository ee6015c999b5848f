/**
 * The members of the groups of one partition of `__consumer_offsets`, as far as committed offsets hang on them: of the classic groups,
 * and of those of the new protocol.
 *
 * A group without members need not be known here: its offsets alone make it one.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'

/** Who commits; generation −1 and no member id: somebody who is not in the group. */
export interface Committer {
  readonly memberId: string
  readonly instanceId: string | null
  /** Of the new protocol: the epoch of the member. */
  readonly generation: number
  /** Whether the request is of a version that knows the new protocol. */
  readonly knowsEpochs: boolean
}

export interface GroupMembers {
  /** As of a `Shard`. */
  started(): void
  stopped(): void
  /** Whether the group has members or had any, and was not deleted since. */
  has(groupId: string): boolean
  /** Of a group that is known here: why this commit is refused. One that is not is a sign of life of its member. */
  commitProblem(groupId: string, committer: Committer): ErrorCode | undefined
  /** Why nobody may delete offsets of the group; undefined where they may, and where it is not known. */
  deletionProblem(groupId: string): ErrorCode | undefined
  /** Whether a member reads the topic: its offsets are in use. */
  isSubscribed(groupId: string, topic: string): boolean
  /**
   * From when on an offset that was committed at a time is kept for `offsets.retention.minutes`, both in ms since the Unix
   * epoch; undefined while it does not expire.
   */
  retainedSinceMs(groupId: string, committedMs: number): number | undefined
  /** Deletes the group if it is known here and has no members, and returns whether it did. */
  deleteIfEmpty(groupId: string): boolean
}

/** Why a commit to a group that has nothing but offsets is refused: nobody is a member of it. */
export function problemWithoutMembers({ generation }: Committer): ErrorCode | undefined {
  return generation < 0 ? undefined : errorCode.UNKNOWN_MEMBER_ID
}
