/** A leader changes the voters while the previous change is not committed. */

import type { Mutant } from './mutant.ts'

export const overlappingVoterChanges: Mutant = {
  name: 'raft-overlapping-voter-changes',
  story:
    'Two voters are added or removed in quick succession. A majority of the newest set need not overlap one of the last committed set, so each can elect a leader.',
  source: 'Raft thesis §4.1',
  fault: 'two changes of the voters at once',
  topology: { controllers: 3, brokers: 0, changesVoters: true },
  invariants: ['S6 voters change one at a time'],
  replace: () => ({ quorum: { mayChangeVoters: () => true } }),
}
