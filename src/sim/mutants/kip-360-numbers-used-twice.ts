/** A producer restarts at sequence 0 without bumping its epoch. */

import type { Mutant } from './mutant.ts'

export const numbersUsedTwice: Mutant = {
  name: 'kip-360-numbers-used-twice',
  story:
    'After a gap in its sequence numbers, a producer restarts at 0 without bumping its epoch. The broker rejects its batches as out of order, or mistakes one for a duplicate and acknowledges it without appending it.',
  source: 'KIP-360, KAFKA-8710',
  fault: 'a batch whose outcome the producer never learns',
  invariants: [
    'L2 everything is answered',
    'S1 acknowledged records survive',
    'inconsistent-offsets',
    'lost-write',
    'S51 producers number their batches',
  ],
  replace: () => ({ client: { beginsNewEpoch: false } }),
}
