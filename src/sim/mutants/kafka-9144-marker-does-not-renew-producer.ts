/** A marker does not postpone the expiry of its producer. */

import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

export const markerDoesNotRenewProducer: Mutant = {
  name: 'kafka-9144-marker-does-not-renew-producer',
  story:
    'A producer expires by the time of its last batch, although a marker came later. The log forgets the marker’s epochs, and accepts a zombie.',
  source: 'KAFKA-9144',
  fault: 'none: a transaction is open for a while',
  topology: withLateRequests(1),
  invariants: ['S30 described producers', 'S10 producers expire on time'],
  replace: () => ({ log: { timestampAfterMarker: (_marker, last) => last } }),
}
