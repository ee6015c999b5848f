/** A repeated marker ends the next transaction. */

import type { Mutant } from './mutant.ts'
import { withTransactions } from './topologies.ts'

export const lateMarkerEndsNextTransaction: Mutant = {
  name: 'kip-1228-late-marker-ends-next-transaction',
  story:
    'A partition accepts a marker with the epoch of the open transaction. In protocol 2, that marker belongs to the transaction before.',
  source: 'KIP-1228',
  fault: 'a marker arrives late on an old connection',
  topology: withTransactions(3),
  invariants: ['S15 fencing', 'S12 transactions are atomic'],
  replace: (rules) => ({
    ...rules,
    log: { ...rules.log, isMarkerFenced: ({ markerEpoch, newestEpoch }) => markerEpoch < newestEpoch },
  }),
}
