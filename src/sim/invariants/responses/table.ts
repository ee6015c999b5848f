/** The invariants of this folder. Each export watches every cluster. */

export { automaticDefaults, automaticTopics } from './automatic-topics.ts'
export { describedMetadata, describedQuorum } from './described-metadata.ts'
export { fetches, incrementalResponses } from './fetches.ts'
export { listedOffsets } from './listed-offsets.ts'
export { logLevels, threadCounts } from './node-settings.ts'
export { produces } from './produces.ts'
export { fixedResponses, invalidRequestsAreRefused, peersAreUnderstood } from './refusals.ts'
export { describedProducers, logDirectories, recordDeletions } from './replica-requests.ts'
export { describedSettings, settingChanges } from './settings.ts'
export { requestedChanges, topicChanges } from './topics.ts'
