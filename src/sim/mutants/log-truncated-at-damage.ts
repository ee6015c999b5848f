/** A load truncates a log at a damaged batch, and its broker still counts as clean. */

import type { Mutant } from './mutant.ts'

export const truncatedAtDamage: Mutant = {
  name: 'log-truncated-at-damage',
  story:
    'One bit flips while a broker is stopped. The broker removes the damaged batch and all later ones, but reports a clean shutdown. It is elected, and its followers truncate their intact copies.',
  source: 'durability contract; KIP-966',
  fault: 'a flipped bit in a segment, and a clean restart',
  invariants: ['S1 acknowledged records survive', 'S2 committed records stay', 'S20 a damaged log is recovered'],
  topology: { controllers: 1, brokers: 3 },
  replace: () => ({ log: { keepsRecordsAfterDamage: false } }),
}
