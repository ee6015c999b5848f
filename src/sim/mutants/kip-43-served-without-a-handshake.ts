/** A SASL listener serves requests before the handshake. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const servedWithoutAHandshake: Mutant = {
  name: 'kip-43-served-without-a-handshake',
  story: 'A client that skips authentication is served as the anonymous user.',
  source: 'KIP-43',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S40 only sessions are served'],
  replace: () => ({ authentication: { isServedBeforeHandshake: () => true } }),
}
