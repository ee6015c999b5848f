/** Recovery treats leader epoch 0 as missing. */

import type { Mutant } from './mutant.ts'

export const epochZeroNotRecovered: Mutant = {
  name: 'kafka-10432-epoch-zero-not-recovered',
  story: 'Recovery skips leader epoch 0, so the log has records whose epoch is missing from the epoch cache.',
  source: 'KAFKA-10432',
  fault: 'a crash while the log has unflushed records of its first epoch',
  invariants: ['S20 a damaged log is recovered', 'S20 storage refinement'],
  replace: () => ({ log: { isEpoch: (leaderEpoch) => leaderEpoch > 0 } }),
}
