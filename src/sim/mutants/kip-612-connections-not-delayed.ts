/** The broker measures the rate of new connections, but accepts each at once. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const connectionsNotDelayed: Mutant = {
  name: 'kip-612-connections-not-delayed',
  story: 'A storm of connections is served in full, whatever max.connection.creation.rate says.',
  source: 'KIP-612',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S42 connection rates are limited'],
  replace: () => ({ quotas: { connectionDelayMs: () => 0 } }),
}
