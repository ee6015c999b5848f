/** A timeout aborts a transaction without fencing its producer. */

import type { Mutant } from './mutant.ts'
import { withTransactions } from './topologies.ts'

export const timeoutDoesNotFence: Mutant = {
  name: 'kafka-6119-timeout-does-not-fence',
  story:
    'The coordinator aborts a transaction that has timed out, but keeps the epoch. The producer continues and commits the second half of its transaction.',
  source: 'KAFKA-6119',
  fault: 'a producer pauses for longer than its transaction timeout',
  topology: withTransactions(1),
  invariants: ['S12 transaction states have a cause'],
  replace: () => ({ transactions: { fencesAtTimeout: false } }),
}
