/** An unknown producer of protocol 2 may start at any sequence. */

import type { Mutant } from './mutant.ts'
import { withTransactions } from './topologies.ts'

export const transactionStartsAtAnySequence: Mutant = {
  name: 'kip-360-transaction-starts-at-any-sequence',
  story:
    'A leader accepts any sequence number from a transactional producer that it does not know. The batches before it are missing from a committed transaction.',
  source: 'KIP-360, KAFKA-18202',
  fault: 'a producer’s first batch does not reach the leader',
  topology: withTransactions(3),
  invariants: ['S30 transactional produces'],
  replace: (rules) => ({ ...rules, log: { ...rules.log, mayStartAt: () => true } }),
}
