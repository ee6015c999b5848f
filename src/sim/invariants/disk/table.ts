/** The invariants of this folder. Each export watches every cluster. */

export { compactionRemoves } from './cleaner.ts'
export { compaction } from './compaction.ts'
export { cleanStop, directoryIdentity } from './directory.ts'
export { checkpointsAreTrue, filesAreDurable, flushedIsDurable } from './durability.ts'
export { backups, brokerStarts, lossIsNoticed, problemsHaveACause, survivesFullDisk } from './faults.ts'
export { restoredLogs } from './restored/restored-logs.ts'
export { indexesAreComplete, segmentsRollWhenFull, storageRefinement } from './segments.ts'
export { transactionIndexes } from './transaction-indexes.ts'
