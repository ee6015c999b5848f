/** Re-authentication does not compare the new principal with that of the session. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const renewedByAnotherUser: Mutant = {
  name: 'kip-368-renewed-by-another-user',
  story:
    'A client whose credentials were revoked keeps its session and its permissions by logging in as any other user.',
  source: 'KIP-368',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S40 logins are verified'],
  replace: () => ({ authentication: { mayRenew: () => true } }),
}
