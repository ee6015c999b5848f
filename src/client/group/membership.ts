/**
 * The interface between `GroupConsumer` and the two group protocols.
 *
 * A member never joins in the background. `poll` calls `join`, so only a member that is consuming gets partitions. A
 * member that is not polled for `maxPollIntervalMs` leaves.
 */

import type { Outcome } from '../outcomes.ts'
import type { TopicPartition } from '../topic-partition.ts'

/** The member's assignment, or `lost` if the group has removed it and other members may own its partitions. */
export type Joined = Outcome<readonly TopicPartition[]> | 'lost'

export interface Membership {
  /** Whether the member keeps its partitions during a rebalance. */
  readonly isCooperative: boolean
  /** Whether `join` must be called, because the member is not in the group or its assignment may have changed. */
  readonly mustJoin: boolean
  /**
   * Whether partitions that the last `join` returned, and that are not consumed yet, may already belong to another
   * member.
   */
  readonly isOutdated: boolean
  /** Whether the member was removed since it last joined, so that other members may own its partitions. */
  readonly isLost: boolean
  /** Whether another member with the same `groupInstanceId` has permanently replaced this one. KIP-345. */
  readonly isFenced: boolean
  /** Whether it is a member, as far as it knows. */
  readonly isMember: boolean
  /** The identity for offset commits. The generation is −1 outside the group. */
  readonly identity: MemberIdentity
  /** Notes that the application is polling. */
  polled(): void
  /** Sets the partitions that the member consumes. */
  reads(partitions: readonly TopicPartition[]): void
  /**
   * Joins the group with the current partitions. `done` receives the assignment or the failure, and is never called
   * synchronously.
   */
  join(done: (joined: Joined) => void): void
  /** Requests another join, because partitions were revoked for other members or the assigned ones could not be started. */
  joinAgain(): void
  /**
   * Applies the error code of a commit that was sent with this identity, including NONE. `done` learns whether the
   * commit may be retried in the member's current generation.
   */
  committed(code: number, sender: MemberIdentity, done: (mayRepeat: boolean) => void): void
  /** Stops without leaving the group. */
  close(): void
  /**
   * Leaves the group, so that its partitions are reassigned at once. A static member keeps them until its session
   * expires.
   */
  leave(done: () => void): void
}

export interface MemberIdentity {
  readonly memberId: string
  readonly generation: number
}

/** The generation alone is not enough: a group that was deleted or lost counts its generations from the start again. */
export function isSameIdentity(one: MemberIdentity, other: MemberIdentity): boolean {
  return one.memberId === other.memberId && one.generation === other.generation
}
