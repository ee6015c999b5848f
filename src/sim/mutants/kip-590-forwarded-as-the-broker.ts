/** The controller checks a forwarded request against the permissions of the broker that forwarded it. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const forwardedAsTheBroker: Mutant = {
  name: 'kip-590-forwarded-as-the-broker',
  story: 'Brokers are super users, so every client can create and delete topics and ACLs.',
  source: 'KIP-590',
  fault: 'no fault',
  topology: secured(2),
  invariants: ['S41 ACLs are enforced', 'S32 only requests change topics'],
  replace: () => ({ authorization: { forwardedAs: 'broker' } }),
}
