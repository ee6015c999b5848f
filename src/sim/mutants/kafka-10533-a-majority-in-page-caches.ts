/** With three voters: followers report unflushed records, and the leader commits them. */

import type { Mutant } from './mutant.ts'

export const majorityInPageCaches: Mutant = {
  name: 'kafka-10533-a-majority-in-page-caches',
  story:
    'Voters count records that are only in the page cache. If a majority loses power at the same time, committed records are lost.',
  source: 'KAFKA-10533',
  fault: 'a power loss of voters that hold unflushed records',
  topology: { controllers: 3 },
  invariants: [
    'S3 leader completeness',
    'S1 committed by a majority',
    'S2 log matching',
    'S7 metadata matching',
    'S6 election safety',
  ],
  replace: () => ({ quorum: { heldEnd: (log) => log.endOffset } }),
}
