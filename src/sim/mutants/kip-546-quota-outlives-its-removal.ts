/** The removal of a quota is acknowledged, but no record is written. */

import type { Mutant } from './mutant.ts'
import { administered } from './topologies.ts'

export const quotaOutlivesItsRemoval: Mutant = {
  name: 'kip-546-quota-outlives-its-removal',
  story: 'An operator removes a quota, and the request succeeds. The client stays throttled.',
  source: 'KIP-546',
  fault: 'no fault',
  topology: administered(),
  invariants: ['S43 security changes take effect'],
  replace: () => ({ controller: { changesQuota: (current, wanted) => wanted !== undefined && wanted !== current } }),
}
