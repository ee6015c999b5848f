/** A voter responds to a Vote request before it persists its vote. */

import type { Mutant } from './mutant.ts'

export const answersBeforeItPersists: Mutant = {
  name: 'raft-answers-before-it-persists',
  story:
    'A voter grants a vote before persisting it. After a power loss it has forgotten the vote, and votes for another candidate in the same epoch.',
  source: 'Raft §5.2 (persistent state)',
  fault: 'a power loss right after a vote',
  topology: { controllers: 3 },
  invariants: ['S6 election safety'],
  replace: () => ({ quorum: { voteSteps: ['answer-vote', 'persist-vote'] } }),
}
