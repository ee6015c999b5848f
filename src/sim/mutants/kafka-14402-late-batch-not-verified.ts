/** A leader appends transactional batches without verification. */

import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

export const lateBatchNotVerified: Mutant = {
  name: 'kafka-14402-late-batch-not-verified',
  story:
    'A leader does not ask the coordinator before it appends. A batch that arrives after its marker opens a transaction that never ends, and read_committed consumers stop there.',
  source: 'KAFKA-14402, KIP-890',
  fault: 'none: a Produce request arrives outside its transaction',
  topology: withLateRequests(1),
  invariants: ['S14 no orphaned transactions', 'S14 transactions are verified'],
  replace: () => ({ verification: { asksCoordinator: (addsPartition) => addsPartition } }),
}
