/** The invariants of this folder. Each export watches every cluster. */

export { acknowledgedRecordsSurvive } from './acknowledged-records-survive.ts'
export { consistentRead } from './consistent-read.ts'
export { deletionsLast } from './deletions-last.ts'
export { idempotence } from './idempotence.ts'
export { monotoneEpochs } from './monotone-epochs.ts'
export { producerExpiry } from './producer-expiry.ts'
export { producerOrder } from './producer-order.ts'
export { protocol } from './protocol.ts'
export { retention } from './retention.ts'
export { timestamps } from './timestamps.ts'
export { watermarks } from './watermarks.ts'
