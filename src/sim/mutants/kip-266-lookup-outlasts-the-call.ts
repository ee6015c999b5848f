/** A call waits for a lookup beyond its timeout. */

import type { Mutant } from './mutant.ts'

export const lookupOutlastsTheCall: Mutant = {
  name: 'kip-266-lookup-outlasts-the-call',
  story:
    'A call checks its timeout only between attempts. While it waits for metadata or for its coordinator, it can take many times as long as its application allows.',
  source: 'KIP-266',
  fault: 'a broker that is unreachable during a lookup',

  invariants: ['L10 client calls end in time'],
  replace: () => ({ client: { limitsLookups: false } }),
}
