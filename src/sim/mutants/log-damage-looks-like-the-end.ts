/** A read that meets a damaged batch header returns no records and no error. */

import type { Mutant } from './mutant.ts'

export const damageLooksLikeTheEnd: Mutant = {
  name: 'log-damage-looks-like-the-end',
  story:
    'No checksum covers the length of a batch. A read that meets an impossible length stops as if the log ended there, so consumers and followers wait forever, and nothing is logged.',
  source: 'durability contract',
  fault: 'a flipped bit in a batch header',
  invariants: ['S1 loss is noticed'],
  replace: () => ({ log: { reportsDamage: false } }),
}
