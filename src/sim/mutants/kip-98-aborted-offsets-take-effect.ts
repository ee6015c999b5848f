/** The offsets of an aborted transaction take effect. */

import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

export const abortedOffsetsTakeEffect: Mutant = {
  name: 'kip-98-aborted-offsets-take-effect',
  story:
    'The group coordinator applies a transaction’s offsets at its marker, even if that aborts. The group skips records whose results were never committed.',
  source: 'KIP-98',
  fault: 'none: a transaction with offsets aborts',
  topology: withLateRequests(1),
  invariants: ['S17 committed positions stay'],
  replace: () => ({ offsets: { takesEffect: () => true } }),
}
