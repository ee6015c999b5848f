/** The partitions of a transaction are not stored. */

import type { Mutant } from './mutant.ts'
import { withTransactions } from './topologies.ts'

export const partitionsOnlyInMemory: Mutant = {
  name: 'redpanda-6019-partitions-only-in-memory',
  story:
    'The coordinator keeps the partitions of an open transaction only in memory. After a failover they get no marker, and the transaction is torn.',
  source: 'Redpanda #6019',
  fault: 'a coordinator fails during a transaction',
  topology: withTransactions(1),
  invariants: [
    'S12 transaction states have a cause',
    'S12 responses agree with the transaction state',
    'S14 no orphaned transactions',
  ],
  replace: () => ({ transactions: { storesAddedPartitions: false } }),
}
