/** The share coordinator accepts a write for another state epoch. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const oldLeaderWritesNewState: Mutant = {
  name: 'samsa-old-leader-writes-new-state',
  story:
    'A former member disconnects after a reset, with records in hand. Its leader stores the old progress in the new state, and the group skips records.',
  source: 'a bug that samsa had',
  fault: 'none: a former member holds records during a reset',
  topology: withQueues(1),
  invariants: ['S65 a reset counts at once'],
  replace: () => ({ shareState: { isStateFenced: () => false } }),
}
