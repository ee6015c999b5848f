/** A leader ignores the delivery limit. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const poisonReturnsForever: Mutant = {
  name: 'kip-932-poison-returns-forever',
  story:
    'A record that every member releases is never archived. It is delivered without end, and the group cannot move past it.',
  source: 'KIP-932',
  fault: 'none: a record that always fails',
  topology: withQueues(1),
  invariants: ['S62 deliveries are counted'],
  replace: () => ({ queues: { afterFailure: () => 'available' } }),
}
