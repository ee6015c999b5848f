/** TxnOffsetCommit ignores the generation. */

import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

export const zombieCommitsInATransaction: Mutant = {
  name: 'kip-447-zombie-commits-in-a-transaction',
  story:
    'A member that has lost its partitions still commits their offsets in a transaction, so two members write results for the same records.',
  source: 'KIP-447',
  fault: 'none: a former member commits offsets in a transaction',
  topology: withLateRequests(1),
  invariants: ['S17 dead generations commit nothing'],
  replace: () => ({ offsets: { fencesTransactionsByGeneration: false } }),
}
