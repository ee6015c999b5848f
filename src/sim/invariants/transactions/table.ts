/** The invariants of this folder. Each export watches every cluster. */

export { acknowledgedMarkers } from './acknowledged-markers.ts'
export { atomicity, lateRequests, noOrphans } from './atomicity.ts'
export { coordinatorResponses, fencedForACause } from './coordinator-responses.ts'
export { noGuessedOutcomes } from './damaged-markers.ts'
export { fencing, firstBatches } from './fencing.ts'
export { coordinatorsRespond, transactionsEnd } from './progress.ts'
export { readCommitted, truncatedTransactions } from './read-committed.ts'
export { postponedWrites, refusedWrites } from './refused-writes.ts'
export { describedTransactions, stateChanges } from './states.ts'
export { transactionsAreVerified } from './verifications.ts'
