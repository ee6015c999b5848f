/** The invariants of this folder. Each export watches every cluster. */

export { batchesFollowTheOptions, sequences } from './batches.ts'
export { fetchPositions, polls, pollsFailForACause } from './consumers.ts'
export { heartbeats, leaderAssignments, ownership } from './members.ts'
export { adminOutcomes, commitOutcomes, sendOutcomes, transactionOutcomes } from './outcomes.ts'
export { fatalErrors, rejoins } from './reactions.ts'
export { callsFailForACause, clientsFollowCoordinators, clientsFollowLeaders, retries } from './requests.ts'
export { shareOutcomes, shareRequests } from './share-consumers.ts'
export { callsEndInTime, clientsKeepTrying } from './timing.ts'
