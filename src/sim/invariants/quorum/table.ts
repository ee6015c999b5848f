/** The invariants of this folder. Each export watches every cluster. */

export { committedByMajority, leaderCompleteness } from './commits.ts'
export { describedReplicas } from './described-replicas.ts'
export { electionSafety, monotoneQuorumEpochs, votes } from './elections.ts'
export { isolatedLeadersResign, noNeedlessFailover, quorumHasLeader } from './failovers.ts'
export { followersCopyTheirLeader, logMatching, metadataFetches, onlyTheLeaderAppends } from './log-matching.ts'
export { metadataRetention, snapshots, snapshotsAreDue, snapshotsAreTaken } from './snapshots.ts'
export { voterCalls } from './voter-calls.ts'
export { voterAddresses, voterChanges } from './voter-changes.ts'
export { newVotersAreAsked, silentVotersAreCalled, voterChangesComplete } from './voter-progress.ts'
export { voterViews } from './voter-views.ts'
