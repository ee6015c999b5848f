/** The invariants of this folder. Each export watches every cluster. */

export {
  acceptsAreFinal,
  committedDeliveries,
  deliveryCounts,
  exclusiveLocks,
  nothingIsSkipped,
  progressCoversNoLaterRecords,
} from './deliveries.ts'
export { offsetRequestsFailForACause, offsetsAreDescribed } from './described-offsets.ts'
export { fetchesAcquireWhatIsNext } from './fetches.ts'
export { leadersGiveUpForACause, leadersKeepTheStoredState } from './loading.ts'
export { locksEnd, shareFetchesEndInTime } from './progress.ts'
export { resetsCountAtOnce } from './resets.ts'
export { shareErrorsHaveACause } from './sessions.ts'
export { offsetRequestsEnd, partitionsGetAState } from './state-progress.ts'
export { statesAreStoredAsRequested, statesFit, statesOnlyAdvance } from './states.ts'
export { statesAreCleanedUp } from './upkeep.ts'
