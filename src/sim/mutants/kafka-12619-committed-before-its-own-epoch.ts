/** The high watermark advances before a record of the leader's epoch is on a majority (Raft, figure 8). */

import type { Mutant } from './mutant.ts'

export const committedBeforeItsOwnEpoch: Mutant = {
  name: 'kafka-12619-committed-before-its-own-epoch',
  story:
    'A new leader commits records of earlier epochs before a majority has a record of its own epoch. A voter without those records can still be elected, and truncates them.',
  source: 'KAFKA-12619; Raft §5.4.2, figure 8',
  fault: 'several elections in a row, in which some leaders reach only a minority',
  topology: { controllers: 3 },
  invariants: ['S3 leader completeness', 'S1 committed by a majority', 'S2 log matching', 'S7 metadata matching'],
  replace: () => ({ quorum: { mayCommit: (offset, epochStart) => offset >= epochStart } }),
}
