/** M84: a producer begins at sequence 0 again in the same epoch. */

import type { Mutant } from './mutant.ts'

export const numbersUsedTwice: Mutant = {
  name: 'kip-360-numbers-used-twice',
  story:
    'A producer whose numbers have a gap begins at 0 again in the same epoch. The broker refuses its batches as out of order for ever, or takes one for an earlier batch of the same numbers: acknowledged, and not in the log.',
  source: 'KIP-360, KAFKA-8710',
  fault: 'a batch of which the producer never learns what became',
  invariants: ['L2 everything is answered', 'S1 acknowledged records survive', 'inconsistent-offsets', 'lost-write'],
  replace: (rules) => ({ ...rules, client: { ...rules.client, beginsNewEpoch: false } }),
}
