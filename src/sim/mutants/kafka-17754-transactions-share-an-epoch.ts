/** Consecutive transactions have the same producer epoch. */

import type { Mutant } from './mutant.ts'
import { withTransactions } from './topologies.ts'

export const transactionsShareAnEpoch: Mutant = {
  name: 'kafka-17754-transactions-share-an-epoch',
  story:
    'A transaction of protocol 2 ends without a new producer epoch. A delayed EndTxn then commits or aborts the next transaction halfway.',
  source: 'KAFKA-17754, KIP-890',
  fault: 'an EndTxn request arrives late on an old connection',
  topology: withTransactions(1),
  invariants: [
    'S12 transaction states have a cause',
    'S12 responses agree with the transaction state',
    'S12 late requests',
  ],
  replace: () => ({ transactions: { endsWithNewEpoch: () => false } }),
}
