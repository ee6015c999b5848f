/** The invariants of this folder. Each export watches every cluster. */

export { answersComeWhenTheyCan } from './answers-come-when-they-can.ts'
export { expiredRecordsGo } from './expired-records-go.ts'
export { leftoversGo } from './leftovers-go.ts'
export { logsAreCompacted } from './logs-are-compacted.ts'
export { nodesDoNotSpin } from './nodes-do-not-spin.ts'
export { recordsAreFlushed } from './records-are-flushed.ts'
export { replicasCatchUp } from './replicas-catch-up.ts'
export { requestsEnd } from './requests-end.ts'
export { roomIsNoticed } from './room-is-noticed.ts'
export { snapshotsAreTaken } from './snapshots-are-taken.ts'
export { stopsEnd } from './stops-end.ts'
export { timeoutsHaveACause } from './timeouts-have-a-cause.ts'
