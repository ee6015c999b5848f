/** The share coordinator prunes its log up to the newest snapshot of any share partition. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const neededSnapshotPruned: Mutant = {
  name: 'kip-932-needed-snapshot-pruned',
  story: 'The only snapshot of a quiet share partition is deleted. The next coordinator has no state for it.',
  source: 'KIP-932',
  fault: 'none: two share partitions',
  topology: withQueues(1),
  invariants: ['S67 share states are stored as requested'],
  replace: () => ({ shareState: { neededFrom: (offsets) => Math.max(0, ...offsets) } }),
}
