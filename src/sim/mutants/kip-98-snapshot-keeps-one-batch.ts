/** A producer snapshot with one batch for each producer, in a broker that has up to five in flight. */

import type { Mutant } from './mutant.ts'

export const snapshotKeepsOneBatch: Mutant = {
  name: 'kip-98-snapshot-keeps-one-batch',
  story:
    'A producer snapshot keeps only the last batch of each producer. After a restart, the retry of an earlier batch is refused as out of order, and the producer writes it again under a new epoch.',
  source: 'KIP-98; KIP-360',
  fault: 'a broker restarts with several batches in flight',
  invariants: ['S20 a damaged log is recovered', 'S10 idempotence', 'S20 storage refinement'],
  replace: () => ({ log: { snapshotBatchesMax: 1 } }),
}
