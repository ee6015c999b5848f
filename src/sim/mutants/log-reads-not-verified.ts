/** A read leaves the checksums to the consumer. */

import type { Mutant } from './mutant.ts'

export const readsNotVerified: Mutant = {
  name: 'log-reads-not-verified',
  story:
    'A bit flips in a record, and the broker sends it as it is. By default, librdkafka and kafkajs verify no checksums, so their applications get a record that nobody has written.',
  source: 'durability contract',
  fault: 'a flipped bit in a segment that is read',
  invariants: ['S5 consistent read', 'S1 loss is noticed'],
  replace: () => ({ log: { verifiesReads: false } }),
}
