/** Sequence numbers do not wrap at 2^31. */

import type { Mutant } from './mutant.ts'

export const sequencesDoNotWrap: Mutant = {
  name: 'kafka-7692-sequences-do-not-wrap',
  story:
    "After 2^31 records a producer's sequence number wraps to 0, as the protocol requires. The broker treats that as a gap, and the producer can never write again.",
  source: 'KAFKA-7692',
  fault: 'none: a producer that has sent many records',
  invariants: [
    'S20 a damaged log is recovered',
    'S10 idempotence',
    'S20 storage refinement',
    'L2 everything is answered',
    'S30 produces',
  ],
  replace: () => ({ log: { sequenceAfter: (sequence, count) => sequence + count } }),
}
