/** A quorum leader does not resign when a majority stops fetching from it. */

import type { Mutant } from './mutant.ts'

export const leadsNobodyForEver: Mutant = {
  name: 'kafka-15489-leads-nobody-for-ever',
  story:
    'A quorum leader that is cut off from the majority never resigns. Nodes that still reach it are directed to a leader that cannot commit anything.',
  source: 'KAFKA-15489',
  fault: 'a leader that stays cut off from the other voters',
  topology: { controllers: 3 },
  invariants: ['L3 isolated leaders resign', 'L3 the quorum has a leader and keeps it'],
  replace: () => ({ quorum: { resignsWithoutMajority: false } }),
}
