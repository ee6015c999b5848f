/** A new coordinator does not complete prepared transactions. */

import type { Mutant } from './mutant.ts'
import { withTransactions } from './topologies.ts'

export const preparedTransactionForgotten: Mutant = {
  name: 'kip-98-prepared-transaction-forgotten',
  story:
    'A new coordinator loads a decided transaction, but sends no markers. The transaction never ends, and its producer cannot continue.',
  source: 'KIP-98',
  fault: 'a coordinator fails between its decision and the markers',
  topology: withTransactions(1),
  invariants: ['L5 transactions end'],
  replace: () => ({ transactions: { resumesPrepared: false } }),
}
