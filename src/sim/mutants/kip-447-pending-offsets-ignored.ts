/** OffsetFetch ignores the offsets of open transactions. */

import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

export const pendingOffsetsIgnored: Mutant = {
  name: 'kip-447-pending-offsets-ignored',
  story:
    'A new owner of a partition gets the offset from before a transaction that is about to commit, and processes its records again.',
  source: 'KIP-447',
  fault: 'none: offsets are fetched between TxnOffsetCommit and the marker',
  topology: withLateRequests(1),
  invariants: ['S17 committed positions stay'],
  replace: () => ({ offsets: { isUnstable: () => false } }),
}
