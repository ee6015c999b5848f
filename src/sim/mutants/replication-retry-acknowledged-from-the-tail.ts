/** A retry is acknowledged before its first copy is committed. */

import type { Mutant } from './mutant.ts'
import { withTransactions } from './topologies.ts'

export const retryAcknowledgedFromTheTail: Mutant = {
  name: 'replication-retry-acknowledged-from-the-tail',
  story:
    'A leader recognizes a retried batch and acknowledges it at once, although the first copy is not replicated and can still be lost.',
  source: 'constructed',
  fault: 'a producer retries while replication is stalled',
  topology: withTransactions(3),
  invariants: ['S4 acknowledged by enough replicas', 'S1 acknowledged records survive'],
  replace: () => ({ replication: { awaitedEndOfRetry: Math.min } }),
}
