/** An ACL that allows a request takes precedence over one that denies it. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const allowOverridesDeny: Mutant = {
  name: 'kip-11-allow-overrides-deny',
  story: 'An operator denies one user a topic that is open to many. The user keeps access.',
  source: 'KIP-11',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S41 ACLs are enforced', 'S32 only requests change topics'],
  replace: () => ({
    authorization: { permits: ({ hasAcls, isAllowed }, allowsEveryone) => (hasAcls ? isAllowed : allowsEveryone) },
  }),
}
