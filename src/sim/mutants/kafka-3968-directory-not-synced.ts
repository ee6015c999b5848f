/** A flush syncs files but not their directories. */

import type { Mutant } from './mutant.ts'

export const directoryNotSynced: Mutant = {
  name: 'kafka-3968-directory-not-synced',
  story:
    'A flush syncs a new segment file but not its directory. After a power loss the file is gone, with records that were flushed and acknowledged.',
  source: 'KAFKA-3968; fsync(2)',
  fault: 'a power loss after a segment was rolled and flushed',
  invariants: ['S20 files are durable when they count', 'S1 acknowledged records survive', 'S20 storage refinement'],
  replace: () => ({ log: { flushSteps: ['sync-segments', 'checkpoint-epochs'] } }),
}
