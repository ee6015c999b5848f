/** A coordinator acts on states that are not committed. */

import type { Mutant } from './mutant.ts'
import { withTransactions } from './topologies.ts'

export const markersBeforeTheCommit: Mutant = {
  name: 'kip-98-markers-before-the-commit',
  story:
    'The coordinator sends markers before its decision is committed. After a failover, its successor can decide otherwise.',
  source: 'KIP-98',
  fault: 'a coordinator fails before its followers have its decision',
  topology: withTransactions(3),
  invariants: [
    'S12 transactions are atomic',
    'S12 responses agree with the transaction state',
    'S12 transaction states have a cause',
  ],
  replace: () => ({ transactions: { waitsForCommit: false } }),
}
