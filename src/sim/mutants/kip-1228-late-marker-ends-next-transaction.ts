/** A repeated marker ends the next transaction. */

import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

export const lateMarkerEndsNextTransaction: Mutant = {
  name: 'kip-1228-late-marker-ends-next-transaction',
  story:
    'A partition accepts a marker with the epoch of the open transaction. In protocol 2, that marker belongs to the transaction before.',
  source: 'KIP-1228',
  fault: 'none: a marker is repeated during the next transaction',
  topology: withLateRequests(1),
  invariants: ['S12 transactions are atomic'],
  replace: () => ({ log: { isMarkerFenced: ({ markerEpoch, newestEpoch }) => markerEpoch < newestEpoch } }),
}
