/** A leader uses a loaded share state for as long as its group has a session. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const shareResetGoesUnnoticed: Mutant = {
  name: 'samsa-share-reset-goes-unnoticed',
  story:
    'The connection of a former member keeps the old state loaded. A reset or a deletion of the group has no effect on its new members.',
  source: 'a bug that samsa had',
  fault: 'none: a former member stays connected during a reset',
  topology: withQueues(1),
  invariants: ['S65 a reset counts at once'],
  replace: () => ({ queues: { isConfirmed: () => true } }),
}
