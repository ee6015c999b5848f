/** A voter formats its empty directory and votes at once. */

import type { Mutant } from './mutant.ts'

export const wipedVoterVotes: Mutant = {
  name: 'samsa-wiped-voter-votes',
  story:
    'A controller loses its disk and is started with its usual command. Every log is more recent than its empty one, so it helps to elect a leader that lacks what it had acknowledged. Committed topics vanish.',
  source: 'a bug that samsa had; Raft §5.4.1',
  fault: 'a voter returns with an empty disk during an election',
  topology: { controllers: 3, brokers: 1 },
  invariants: ['S6 votes follow the rules'],
  replace: () => ({ quorum: { distrustsEmptyVoters: false } }),
}
