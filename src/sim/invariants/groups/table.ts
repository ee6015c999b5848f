/** The invariants of this folder. Each export watches every cluster. */

export {
  coordinatorsFailForACause,
  coordinatorsRespondInTime,
  deadGenerationsCommitNothing,
  errorsHaveACause,
} from './calls.ts'
export { groupsAreDescribedAsTheyAre } from './descriptions.ts'
export { memberEpochsNeverFall, onePartitionHasOneOwner } from './ownership.ts'
export { patternsAreMatched } from './patterns.ts'
export { committedPositionsStay } from './positions.ts'
export { generationsHaveTheJoinedMembers, groupsGetStable, rebalancesHaveACause } from './rebalances.ts'
export { membersHearWhatIsCommitted, partitionsFindAReader } from './reconciliation.ts'
export { conversionsKeepTheMembers, groupsAreStoredAsTheyAre } from './records.ts'
export { membersAreRemovedForACause, silentMembersAreRemoved } from './removals.ts'
export { offsetsAreDeletedForACause, unusedOffsetsExpire } from './retention.ts'
export { targetsAreBalancedAndSticky } from './targets.ts'
