/** Leader epochs stay in the cache after the log start offset has passed all their records. */

import type { Mutant } from './mutant.ts'

export const epochsOutliveTheirRecords: Mutant = {
  name: 'kip-101-epochs-outlive-their-records',
  story:
    'Retention or DeleteRecords moves the log start offset, but older leader epochs stay in the epoch cache and its checkpoint. A client that asks for the end of such an epoch gets an offset that no longer exists.',
  source: 'KIP-101; KIP-107',
  fault: 'none: retention or DeleteRecords',
  invariants: ['S20 storage refinement', 'S20 a damaged log is recovered', 'assertions of the broker hold'],
  replace: () => ({ log: { forgetsEpochsBelowStart: false } }),
}
