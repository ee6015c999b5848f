/** The rules of replication. `replicationRules` is the correct book; a mutant replaces one. */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { PartitionLog } from '../log/partition-log.ts'

/** The durable steps of a deletion of records that a client asked for, in their order. */
export type DeletionStep = 'flush' | 'move-start' | 'checkpoint-start'

/** Where an epoch ends: the largest epoch not above the one asked for, and the offset after its last record. */
export interface EpochEnd {
  readonly epoch: number
  readonly endOffset: number
}

/** What a follower asked its leader for, or would ask for now. */
export interface FetchPosition {
  readonly leaderEpoch: number
  readonly offset: number
  /** The latest leader epoch in the follower's log; −1 where it has none. */
  readonly lastFetchedEpoch: number
}

/** Who leads a partition, and in which epoch. */
export interface LeaderInEpoch {
  readonly leaderId: number
  readonly epoch: number
}

/** Where a log begins and ends. */
export interface LogRange {
  readonly startOffset: number
  readonly endOffset: number
}

/** What a follower does whose next offset its leader does not have. */
export type OutOfRange =
  | { readonly kind: 'truncate'; readonly endOffset: number }
  | { readonly kind: 'begin-anew'; readonly offset: number }
  | { readonly kind: 'go-on' }

/** Named by who knows no leader epoch. */
const NO_EPOCH = -1

export interface ReplicationRules {
  /**
   * Why a request that names a leader epoch is refused: with an older one its sender follows a leader that was replaced, a
   * newer one is not known here yet. KIP-320.
   */
  epochProblem(asked: number, leaderEpoch: number): ErrorCode | undefined
  /**
   * What this replica vouches for: the records below this offset may be acknowledged, shown to consumers, and counted
   * towards the high watermark. Its log end, or its flushed end where `flush.messages=1` promises that a power loss
   * takes nothing that was acknowledged.
   */
  vouchedEnd(log: PartitionLog): number
  /**
   * What happens before a deletion of records is answered. What is deleted is flushed, for a start on record above what a
   * power loss leaves would make the log begin without a trace of its producers; then the start moves; and what was
   * answered is deleted for good, so it must be on record. KIP-107.
   */
  readonly deletionSteps: readonly DeletionStep[]
  /**
   * Whether so many replicas in sync are enough to acknowledge records that all of them must have: asked before an append,
   * and again before the high watermark moves. With fewer, the last ones could take acknowledged records with them.
   */
  hasEnoughInSync(inSync: number, minInSync: number): boolean
  /**
   * Whether a follower has what it must have to join the ISR: everything that is committed, and everything up to where the
   * leader's epoch begins, for the high watermark of a new leader may lag behind what the one before had committed.
   * KAFKA-7128.
   */
  mayJoinIsr(followerEnd: number, highWatermark: number, epochStart: number): boolean
  /**
   * Whether the leader has been able to compare a follower's log with its own. It cannot compare records that it has deleted,
   * and they may never have been committed. A follower that has only such records must drop them before it joins the ISR.
   */
  isComparable(follower: LogRange, leaderStart: number): boolean
  /**
   * Whether a leader forgets its followers' positions in each new leader epoch, even if it led the last epoch that it knows
   * of. Metadata changes can be skipped: another broker may have led in between, and followers may have truncated. KIP-101.
   */
  readonly forgetsFollowersInNewEpoch: boolean
  /**
   * Whether a leader stops counting a proposed follower when the controller refuses the proposal. If the request was a retry,
   * an earlier copy may still arrive and be accepted, as long as the partition epoch is unchanged. KIP-497.
   */
  isRefusalFinal(wasRetried: boolean): boolean
  /**
   * Whether a fetch comes from the registered life of its broker: one of an earlier life tells of a log that a restart may
   * have shortened since. KIP-903.
   */
  isBrokerEpochCurrent(fetched: number, registered: number): boolean
  /**
   * Whether the log of a follower, which ends so, has records that its leader does not have; `leader` is where the follower's last
   * epoch ends there. Records that both have at an offset are the same only up to there. KIP-101, KIP-595.
   */
  haveParted(follower: EpochEnd, leader: EpochEnd): boolean
  /**
   * Whether a follower goes over to a leader that it is told of: in every new epoch, though the same broker leads, for it may have
   * lost records in between. KAFKA-7164.
   */
  isNewLeader(known: LeaderInEpoch, told: LeaderInEpoch): boolean
  /**
   * Whether a follower takes over the high watermark from an answer that says that the logs have parted: what it has there was
   * never committed. KAFKA-14704.
   */
  readonly learnsWhileParted: boolean
  /**
   * Whether an answer is to what the follower would ask for now. It may follow another leader, or have cut its log and filled it
   * up to the same offset with other records.
   */
  isAnswerTo(asked: FetchPosition, now: FetchPosition): boolean
  /**
   * Where a follower cuts its log after its leader said how far an epoch reaches that both know: at the smaller end of that
   * epoch in both logs, never at its own high watermark, which may lag. KIP-101, KIP-279.
   */
  truncationEnd(
    leader: EpochEnd,
    own: EpochEnd | undefined,
    follower: { readonly endOffset: number; readonly highWatermark: number },
  ): number
  /**
   * What a follower does when its leader does not have the offset it asks for. Only a log that ends before the leader's
   * begins is of no more use. KAFKA-2143.
   */
  outOfRange(leader: LogRange, ownEnd: number): OutOfRange
}

export const replicationRules: ReplicationRules = {
  epochProblem(asked, leaderEpoch) {
    if (asked === NO_EPOCH || asked === leaderEpoch) return undefined
    return asked < leaderEpoch ? errorCode.FENCED_LEADER_EPOCH : errorCode.UNKNOWN_LEADER_EPOCH
  },
  vouchedEnd: (log) => (log.config.flushMessages === 1 ? log.flushedEnd : log.endOffset),
  deletionSteps: ['flush', 'move-start', 'checkpoint-start'],
  hasEnoughInSync: (inSync, minInSync) => inSync >= minInSync,
  mayJoinIsr: (followerEnd, highWatermark, epochStart) => followerEnd >= highWatermark && followerEnd >= epochStart,
  isComparable: ({ startOffset, endOffset }, leaderStart) =>
    endOffset > leaderStart || Math.max(startOffset, 0) >= endOffset,
  forgetsFollowersInNewEpoch: true,
  isRefusalFinal: (wasRetried) => !wasRetried,
  isBrokerEpochCurrent: (fetched, registered) => fetched === registered,
  haveParted: (follower, leader) => leader.epoch < follower.epoch || leader.endOffset < follower.endOffset,
  isNewLeader: (known, told) => told.epoch !== known.epoch,
  learnsWhileParted: false,
  isAnswerTo: (asked, now) =>
    asked.offset === now.offset &&
    asked.leaderEpoch === now.leaderEpoch &&
    asked.lastFetchedEpoch === now.lastFetchedEpoch,
  truncationEnd: (leader, own, { endOffset }) => {
    const ownEnd = own?.endOffset ?? endOffset
    // A leader's epoch that is not known here says nothing of where this log's own smaller one ends there: that is asked next.
    const isShared = own === undefined || own.epoch === leader.epoch
    return Math.min(ownEnd, endOffset, isShared ? leader.endOffset : endOffset)
  },
  outOfRange: (leader, ownEnd) => {
    if (leader.endOffset < ownEnd) return { kind: 'truncate', endOffset: leader.endOffset }
    if (leader.startOffset > ownEnd) return { kind: 'begin-anew', offset: leader.startOffset }
    return { kind: 'go-on' }
  },
}
