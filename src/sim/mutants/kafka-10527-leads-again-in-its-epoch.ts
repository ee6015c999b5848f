/** A restarted quorum leader resumes leading in the same epoch. */

import type { Mutant } from './mutant.ts'

export const leadsAgainInItsEpoch: Mutant = {
  name: 'kafka-10527-leads-again-in-its-epoch',
  story:
    'A quorum leader loses power and resumes as leader of the same epoch, without the unflushed end of its log. It assigns the same offsets to different records.',
  source: 'KAFKA-10527; Raft §5.2',
  fault: 'the leader loses power or is killed, and restarts quickly',
  topology: { controllers: 3 },
  invariants: ['S6 election safety', 'S3 leader completeness', 'S2 log matching'],
  replace: () => ({ quorum: { leadsAgainAfterRestart: true } }),
}
