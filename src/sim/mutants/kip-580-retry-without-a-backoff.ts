/** A producer retries a batch at once. */

import type { Mutant } from './mutant.ts'

export const retryWithoutABackoff: Mutant = {
  name: 'kip-580-retry-without-a-backoff',
  story:
    'A producer repeats a failed batch without a pause, although it knows of no new leader. It floods a broker that is already in trouble.',
  source: 'KIP-580, KIP-951',
  fault: 'a batch that fails',

  invariants: ['S50 clients retry after a backoff'],
  replace: () => ({ client: { retriesAtOnce: () => true } }),
}
