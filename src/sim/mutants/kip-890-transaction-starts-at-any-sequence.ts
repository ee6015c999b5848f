/** An unknown producer of protocol 2 may start at any sequence. */

import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

export const transactionStartsAtAnySequence: Mutant = {
  name: 'kip-890-transaction-starts-at-any-sequence',
  story:
    'A leader accepts any sequence number from a transactional producer that it does not know. The batches before it are missing from a committed transaction.',
  source: 'KIP-890',
  fault: 'none: a producer’s first batch does not reach the leader',
  topology: withLateRequests(1),
  invariants: ['S10 transactions begin with their first batch'],
  replace: () => ({ log: { mayStartAt: () => true } }),
}
