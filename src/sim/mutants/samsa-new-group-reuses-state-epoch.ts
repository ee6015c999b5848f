/** The share coordinator forgets the epoch of a deleted state. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const newGroupReusesStateEpoch: Mutant = {
  name: 'samsa-new-group-reuses-state-epoch',
  story:
    'A group that is created again starts with the epochs of the deleted one. Writes for the old state pass, and the new group skips records.',
  source: 'a bug that samsa had',
  fault: 'none: a share group is deleted and created again',
  topology: withQueues(1),
  invariants: ['S64 only a newer share state replaces one'],
  replace: () => ({ shareState: { keepsDeletedEpoch: false } }),
}
