/** A batch overtakes one whose verification failed. */

import type { Mutant } from './mutant.ts'
import { withTransactions } from './topologies.ts'

export const secondBatchOvertakesTheFirst: Mutant = {
  name: 'kafka-14920-second-batch-overtakes-the-first',
  story:
    'The verification of a producer’s first batch fails, and its second batch is appended. Every retry of the first is then out of order.',
  source: 'KAFKA-14920',
  fault: 'a verification fails while another batch is in flight',
  topology: withTransactions(3),
  invariants: ['S30 transactional produces'],
  replace: (rules) => ({ ...rules, log: { ...rules.log, overtakesUnverified: () => false } }),
}
