/** The broker reports the lifetime of a session, but does not enforce it. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const sessionNeverExpires: Mutant = {
  name: 'kip-368-session-never-expires',
  story: 'A client whose token has expired, or whose password was changed, keeps its connection as long as it likes.',
  source: 'KIP-368; KAFKA-7352',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S40 only sessions are served'],
  replace: () => ({ authentication: { hasExpired: () => false } }),
}
