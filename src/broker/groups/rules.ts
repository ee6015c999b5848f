/** The rules of groups that correctness depends on. A mutant replaces one of them. */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'

/** The generation in an offset commit, and the state of the group. */
export interface CommitClaim {
  readonly generation: number
  readonly currentGeneration: number
  /** UNKNOWN_MEMBER_ID if the sender is not a member, or FENCED_INSTANCE_ID if it is a static member that was replaced. */
  readonly memberProblem: ErrorCode | undefined
}

/** The epoch in a heartbeat of the consumer protocol, and the member's stored epochs. */
export interface EpochClaim {
  readonly asked: number
  readonly epoch: number
  readonly previousEpoch: number
  /** Whether the heartbeat lists the member's partitions, and all of them are assigned to it. */
  readonly hasOnlyItsOwn: boolean
}

export interface GroupRules {
  /**
   * Whether a request belongs to the current generation. A member that missed a rebalance has lost its partitions, even
   * if it does not know yet.
   */
  isCurrent(asked: number, generation: number): boolean
  /**
   * The error for a member's commit, if any. A member that missed a rebalance could otherwise overwrite newer offsets.
   * The consumer protocol uses STALE_MEMBER_EPOCH for this (KIP-848).
   */
  commitProblem(claim: CommitClaim): ErrorCode | undefined
  /**
   * Whether a joining static member replaces the member that has its instance id. Otherwise both would process the same
   * partitions. KIP-345, KAFKA-8225.
   */
  readonly replacesStaticMembers: boolean
  /** Whether a request comes from a static member that has been replaced. KIP-345. */
  isReplaced(asking: string, owner: string): boolean
  /**
   * Whether members receive their assignment only after it is committed. Otherwise the next coordinator could have a
   * different assignment for the same generation.
   */
  readonly tellsCommittedOnly: boolean
  /**
   * Whether a member that does not send SyncGroup in time is removed, so that the others do not wait forever.
   * KAFKA-12890.
   */
  readonly removesWhoNeverSyncs: boolean
  /**
   * Whether a partition can be assigned to a member of a consumer group: no member owns it or is still revoking it.
   * Otherwise two members would process its records. KIP-848.
   */
  isFree(owner: string | undefined): boolean
  /**
   * Whether a member has completed a revocation: it reports its partitions, and the revoked ones are not among them.
   * The argument is undefined if it reported nothing. Sending it the new assignment is not enough, because it keeps
   * consuming until that arrives. KIP-848.
   */
  hasGivenBack(hasSomeOfIt: boolean | undefined): boolean
  /**
   * Whether the epoch in a heartbeat is valid. The response with a new epoch may have been lost, so the previous epoch
   * is accepted too if the member only owns partitions that are still assigned to it. KIP-848.
   */
  isEpochAccepted(claim: EpochClaim): boolean
  /**
   * Whether a member of a consumer group may commit or fetch any offsets: only with its current epoch. `epoch` is undefined
   * if it is no longer a member. KIP-848, STALE_MEMBER_EPOCH.
   */
  isCommitEpoch(asked: number, epoch: number | undefined): boolean
  /**
   * Whether a member may commit for a partition with an earlier epoch than its current one: only if it has had the partition since
   * then. `assignmentEpoch` is undefined if it does not have it now. KIP-1251.
   */
  isKeptSince(asked: number, assignmentEpoch: number | undefined): boolean
  /** The group epoch after members have left. It must be new, so that their partitions are reassigned. KIP-848. */
  epochWithout(epoch: number): number
  /**
   * Whether the instance id of a static member of a consumer group may be reused: only after that member has left.
   * KIP-848.
   */
  isReleased(isAway: boolean): boolean
  /**
   * Whether a group that a static member downgrades may keep its target as its assignment. `epoch` is the group epoch after that
   * member's join. A classic group never computes the target that is due, so it must rebalance instead. KAFKA-19546, KAFKA-20273.
   */
  isTargetCurrent(targetEpoch: number, epoch: number): boolean
  /**
   * Whether a static member that returns to a stable classic group gets its previous assignment without a rebalance. The leader
   * learns of other topics only in a rebalance. KAFKA-12759.
   */
  keepsAssignment(hasOtherTopics: boolean): boolean
  /**
   * Whether a heartbeat with epoch 0 states the member's whole subscription. A new process omits what it does not use, so it would
   * otherwise get the partitions of its predecessor's pattern, and never read them. KIP-848.
   */
  readonly joinsFromScratch: boolean
}

export const groupRules: GroupRules = {
  isCurrent: (asked, generation) => asked === generation,
  commitProblem({ generation, currentGeneration, memberProblem }) {
    if (memberProblem !== undefined) return memberProblem
    return generation === currentGeneration ? undefined : errorCode.ILLEGAL_GENERATION
  },
  replacesStaticMembers: true,
  isReplaced: (asking, owner) => asking !== owner,
  tellsCommittedOnly: true,
  removesWhoNeverSyncs: true,
  isFree: (owner) => owner === undefined,
  hasGivenBack: (hasSomeOfIt) => hasSomeOfIt === false,
  isEpochAccepted: ({ asked, epoch, previousEpoch, hasOnlyItsOwn }) =>
    asked === epoch || (asked < epoch && asked === previousEpoch && hasOnlyItsOwn),
  isCommitEpoch: (asked, epoch) => asked === epoch,
  isKeptSince: (asked, assignmentEpoch) => assignmentEpoch !== undefined && assignmentEpoch <= asked,
  epochWithout: (epoch) => epoch + 1,
  isReleased: (isAway) => isAway,
  isTargetCurrent: (targetEpoch, epoch) => targetEpoch === epoch,
  keepsAssignment: (hasOtherTopics) => !hasOtherTopics,
  joinsFromScratch: true,
}
