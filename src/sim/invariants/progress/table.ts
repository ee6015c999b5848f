/** The invariants of this folder. Each export watches every cluster. */

export { answersComeWhenTheyCan } from './answers-come-when-they-can.ts'
export { forwardedRequestsEnd } from './forwarded-requests.ts'
export { writableWithRoom } from './full-disks.ts'
export { expiredRecordsGo, leftoversGo, recordsAreFlushed, roomIsNoticed } from './housekeeping.ts'
export { logsAreCompacted } from './logs-are-compacted.ts'
export { replicasCatchUp } from './replicas-catch-up.ts'
export { nodesDoNotSpin, requestsEnd, stopsEnd, timeoutsHaveACause } from './requests.ts'
