/** The invariants of this folder. Each export watches every cluster. */

export { acknowledgedRecordsSurvive } from './acknowledged-records-survive.ts'
export { deletionsLast, retention } from './deletions.ts'
export { idempotence, monotoneEpochs, producerExpiry, producerOrder, snapshotsCoverDeletions } from './producers.ts'
export { consistentRead, protocol, timestamps, watermarks } from './served.ts'
