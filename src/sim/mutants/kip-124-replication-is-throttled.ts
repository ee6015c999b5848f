/** Client quotas also apply to requests between brokers. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const replicationIsThrottled: Mutant = {
  name: 'kip-124-replication-is-throttled',
  story: 'A default quota throttles the followers, which fall behind and leave the ISR.',
  source: 'KIP-124',
  fault: 'no fault',
  topology: secured(3),
  invariants: ['S42 clients are throttled for a cause'],
  replace: () => ({ quotas: { isExempt: () => false } }),
}
