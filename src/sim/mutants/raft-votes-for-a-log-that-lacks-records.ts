/** A voter grants its vote without checking the candidate's log. */

import type { Mutant } from './mutant.ts'

export const votesForALogThatLacksRecords: Mutant = {
  name: 'raft-votes-for-a-log-that-lacks-records',
  story:
    'A voter grants its vote to the first candidate without comparing logs. A node that missed committed records is elected, and those records are lost.',
  source: 'Raft §5.4.1',
  fault: 'a voter is cut off or down while records are committed, and then becomes a candidate',
  topology: { controllers: 3 },
  invariants: [
    'S3 leader completeness',
    'S1 committed by a majority',
    'S2 log matching',
    'S7 metadata matching',
    'S1 acknowledged records survive',
    'the broker does not throw',
    'S6 votes follow the rules',
  ],
  replace: () => ({ quorum: { isUpToDate: () => true } }),
}
