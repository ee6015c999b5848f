/** The invariants of this folder. Each export watches every cluster. */

export { controllerRefusals, isrResponses } from './broker-responses.ts'
export { brokerChanges, heartbeatResponses } from './brokers.ts'
export { operatorResponses } from './operator-responses.ts'
export { elrChanges, isrChanges, leaderElections, reassignments } from './partition-changes.ts'
export { placement } from './placement.ts'
export { producerIdBlocks } from './producer-id-blocks.ts'
export { controllerResponds, noOpRecords, timelyDecisions } from './progress.ts'
export { controllersStayRegistered, controllerUnregistrations } from './unregistrations.ts'
