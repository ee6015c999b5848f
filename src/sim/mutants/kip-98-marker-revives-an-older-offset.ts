/** The offset of a committing transaction replaces a later one. */

import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

/** Offsets take effect in the order in which they become final, not in that of the log. */
export const markerRevivesAnOlderOffset: Mutant = {
  name: 'kip-98-marker-revives-an-older-offset',
  story:
    'The offset of a committing transaction replaces one that was written after it. Compaction keeps the later record, so the position changes with the next coordinator.',
  source: 'KIP-98',
  fault: 'none: an offset is committed while a transaction has one pending',
  topology: withLateRequests(1),
  invariants: ['S17 committed positions stay'],
  replace: () => ({ offsets: { isLater: () => true } }),
}
