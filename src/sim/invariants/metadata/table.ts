/** The invariants of this folder. Each export watches every cluster. */

export { eligibleLeaders, isrsGrowAsAsked, uncleanStopsExclude } from './candidates.ts'
export { answeredIsCommitted, openTransactions, topicsAreUnique } from './changes.ts'
export { failedAppliesAreFatal, metadataConverges, metadataMatching, shownAsCommitted } from './images.ts'
export { earlierIncarnationsAreRefused, membership, registrationAnswers } from './registrations.ts'
