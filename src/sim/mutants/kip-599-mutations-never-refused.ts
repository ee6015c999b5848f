/** The controller treats every client as one that is too old for THROTTLING_QUOTA_EXCEEDED. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const mutationsNeverRefused: Mutant = {
  name: 'kip-599-mutations-never-refused',
  story: 'A client that reconnects instead of pausing creates partitions at any rate.',
  source: 'KIP-599',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S42 mutations are limited'],
  replace: () => ({ quotas: { refusesMutations: () => false } }),
}
