/** The broker accepts batches from an earlier epoch of their producer. */

import type { Mutant } from './mutant.ts'

export const batchOfAnOlderEpochTaken: Mutant = {
  name: 'kip-98-batch-of-an-older-epoch-taken',
  story:
    "A producer times out on a batch and bumps its epoch. The old batch arrives late, and its sequence number happens to fit. It is appended after newer records, or acknowledged with another batch's offset.",
  source: 'KIP-98; KIP-360',
  fault: 'Produce requests are delayed beyond the delivery timeout',
  invariants: ['S30 produces', 'S8 monotone epochs', 'S1 acknowledged records survive', 'S10 idempotence'],
  replace: () => ({ log: { isFenced: () => false } }),
}
