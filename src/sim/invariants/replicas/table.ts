/** The invariants of this folder. Each export watches every cluster. */

export {
  acknowledgedByEnough,
  committedRecordsStay,
  inSyncReplicasHaveWhatIsCommitted,
  leadersHaveWhatIsCommitted,
  shownIsCommitted,
} from './committed.ts'
export { damagedReplicasStayOut, repairsKeepCopies } from './damage.ts'
export { leadersAreAsCommitted, onlyTheLeaderAppendsRecords, otherEpochsAreRefused } from './leader-epochs.ts'
export { deletionsReachEveryReplica, tombstonesWaitForReplicas } from './tombstones.ts'
