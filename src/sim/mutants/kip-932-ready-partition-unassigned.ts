/** A share group gets a new target only when its members or its topics change. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const readyPartitionUnassigned: Mutant = {
  name: 'kip-932-ready-partition-unassigned',
  story: 'A partition gets its state after the last member has joined. It is in no target, so nobody reads it.',
  source: 'KIP-932',
  fault: 'none: one member',
  topology: withQueues(1),
  invariants: ['L6 partitions find a reader'],
  replace: () => ({ shareGroups: { assignsNewStates: false } }),
}
