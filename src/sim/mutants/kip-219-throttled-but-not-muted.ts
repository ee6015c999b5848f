/** The broker reports a throttle time, but continues to read from the connection. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const throttledButNotMuted: Mutant = {
  name: 'kip-219-throttled-but-not-muted',
  story: 'A client that ignores throttle times is not limited at all.',
  source: 'KIP-219',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S42 quotas are enforced'],
  replace: () => ({ quotas: { mutedUs: () => 0 } }),
}
