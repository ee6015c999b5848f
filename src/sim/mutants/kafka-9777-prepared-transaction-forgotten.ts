/** A new coordinator does not complete prepared transactions. */

import type { Mutant } from './mutant.ts'
import { withTransactions } from './topologies.ts'

export const preparedTransactionForgotten: Mutant = {
  name: 'kafka-9777-prepared-transaction-forgotten',
  story:
    'A new coordinator loads a decided transaction, but sends no markers. The transaction never ends, and its producer cannot continue.',
  source: 'KAFKA-9777',
  fault: 'a coordinator fails between its decision and the markers',
  topology: withTransactions(1),
  invariants: ['L5 transactions end'],
  replace: (rules) => ({ ...rules, transactions: { ...rules.transactions, resumesPrepared: false } }),
}
