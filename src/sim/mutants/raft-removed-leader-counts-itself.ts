/** A leader that has removed itself still counts its own log towards commits. */

import type { Mutant } from './mutant.ts'

export const removedLeaderCountsItself: Mutant = {
  name: 'raft-removed-leader-counts-itself',
  story:
    'The leader commits its removal with a minority of the remaining voters. If that minority fails, the committed records are on no voter.',
  source: 'Raft thesis §4.2.2',
  fault: 'the leader is removed from the voters',
  topology: { controllers: 3, brokers: 0, changesVoters: true },
  invariants: ['S1 committed by a majority'],
  replace: () => ({ quorum: { committers: (voters, leaderId) => [...new Set([...voters, leaderId])] } }),
}
