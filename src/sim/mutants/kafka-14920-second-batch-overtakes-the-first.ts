/** A batch overtakes one whose verification failed. */

import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

export const secondBatchOvertakesTheFirst: Mutant = {
  name: 'kafka-14920-second-batch-overtakes-the-first',
  story:
    'The verification of a producer’s first batch fails, and its second batch is appended. Every retry of the first is then out of order.',
  source: 'KAFKA-14920',
  fault: 'none: the verification of the first of two batches fails',
  topology: withLateRequests(1),
  invariants: ['S10 transactions begin with their first batch'],
  replace: () => ({ log: { overtakesUnverified: () => false } }),
}
