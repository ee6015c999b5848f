/** The share coordinator deletes a state whatever epoch the request has. */

import { DELETED } from '../../broker/coordinator/share-state-client.ts'
import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const lateDeletionWipesShareState: Mutant = {
  name: 'samsa-late-deletion-wipes-share-state',
  story:
    'A request to delete offsets is late, and the group has started again when it arrives. It wipes the new state.',
  source: 'a bug that samsa had',
  fault: 'a late request to a share coordinator',
  topology: withQueues(3),
  invariants: ['S64 only a newer share state replaces one'],
  replace: (rules) => ({
    shareState: {
      isOutdated: (asked, stored) => asked.startOffset !== DELETED && rules.shareState.isOutdated(asked, stored),
    },
  }),
}
