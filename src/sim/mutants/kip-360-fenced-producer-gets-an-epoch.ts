/** A fenced producer may request the next epoch. */

import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

export const fencedProducerGetsAnEpoch: Mutant = {
  name: 'kip-360-fenced-producer-gets-an-epoch',
  story:
    'InitProducerId ignores the epoch that a producer sends. A fenced instance takes the transactional id back from its successor.',
  source: 'KIP-360',
  fault: 'none: a fenced instance asks for the next epoch',
  topology: withLateRequests(1),
  invariants: ['S12 transaction states have a cause', 'S12 responses agree with the transaction state', 'S15 fencing'],
  replace: () => ({ transactions: { isCurrentEpoch: () => true } }),
}
