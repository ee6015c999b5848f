/** A load believes the length of a segment's last batch. */

import type { Mutant } from './mutant.ts'

export const wrongLengthLooksTorn: Mutant = {
  name: 'log-wrong-length-looks-torn',
  story:
    'After a kill, the length of the last batch of a segment is too large. The broker takes that for a torn write, and removes the batch and all later segments. If it leads, its followers truncate their intact copies.',
  source: 'durability contract',
  fault: 'several wrong bytes in an unflushed batch',
  invariants: ['S20 a damaged log is recovered'],
  replace: (rules) => ({ ...rules, log: { ...rules.log, isCutShort: () => true } }),
}
