/** The invariants of this folder. Each export watches every cluster. */

export { acknowledgedByEnough } from './acknowledged-by-enough.ts'
export { committedRecordsStay } from './committed-records-stay.ts'
export { deletionsReachEveryReplica } from './deletions-reach-every-replica.ts'
export { inSyncReplicasHaveWhatIsCommitted } from './in-sync-replicas-have-what-is-committed.ts'
export { leadersAreAsCommitted } from './leaders-are-as-committed.ts'
export { leadersHaveWhatIsCommitted } from './leaders-have-what-is-committed.ts'
export { onlyTheLeaderAppendsRecords } from './only-the-leader-appends.ts'
export { otherEpochsAreRefused } from './other-epochs-are-refused.ts'
export { shownIsCommitted } from './shown-is-committed.ts'
export { tombstonesWaitForReplicas } from './tombstones-wait-for-replicas.ts'
