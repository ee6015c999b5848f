/** Tombstones and markers get no retention time after the first cleaning that sees them. */

import type { Mutant } from './mutant.ts'

export const tombstonesGoneAtOnce: Mutant = {
  name: 'kip-534-tombstones-gone-at-once',
  story:
    "The cleaner does not count a tombstone's retention from the first cleaning that saw it. A consumer that has read the old value and continues a little later never sees the deletion.",
  source: 'KIP-534',
  fault: 'none: two cleanings in a row',
  invariants: ['S20 a damaged log is recovered', 'S19 compaction'],
  replace: () => ({ log: { deleteHorizon: (nowMs) => nowMs } }),
}
