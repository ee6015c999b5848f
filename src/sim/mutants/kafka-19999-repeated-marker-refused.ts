/** A partition refuses a repeated marker. */

import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

/** A marker of protocol 2 is fenced by its own first copy. */
export const repeatedMarkerRefused: Mutant = {
  name: 'kafka-19999-repeated-marker-refused',
  story:
    'A partition refuses a repeated marker as fenced, although no transaction is open. A coordinator that has missed the first response cannot learn that the marker is replicated.',
  source: 'KAFKA-19999',
  fault: 'none: a marker is sent twice',
  topology: withLateRequests(1),
  invariants: ['S30 transactional produces'],
  replace: () => ({
    log: {
      isMarkerFenced: ({ markerEpoch, newestEpoch, isBumped }) =>
        isBumped ? markerEpoch <= newestEpoch : markerEpoch < newestEpoch,
    },
  }),
}
