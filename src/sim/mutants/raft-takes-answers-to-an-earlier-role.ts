/** A voter accepts a Fetch response to a request from an earlier epoch or role. */

import type { Mutant } from './mutant.ts'

export const takesAnswersToAnEarlierRole: Mutant = {
  name: 'raft-takes-answers-to-an-earlier-role',
  story:
    'A node accepts the response to a fetch that it sent to a former leader in an earlier epoch, and truncates or extends its log accordingly.',
  source: 'KIP-595; Raft §5.3',
  fault: 'a fetch response is delayed while another leader is elected',
  topology: { controllers: 3 },
  invariants: [
    'S20 problems have a cause',
    'S2 followers copy their leader',
    'S2 log matching',
    'S1 committed by a majority',
    'S3 leader completeness',
    'S7 metadata matching',
    'assertions of the broker hold',
    // A node refuses to truncate committed records, and halts. The current leader never asks it to.
    'the broker starts on what it left',
  ],
  replace: () => ({ quorum: { ignoresStaleFetches: false } }),
}
