/** The authorizer compares a subnet with the client's address as text, as it does with other hosts. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const subnetComparedAsText: Mutant = {
  name: 'kip-1276-subnet-compared-as-text',
  story: 'An operator allows or denies access for a subnet. The ACL is stored, but it applies to no client.',
  source: 'constructed, in the subnets of KIP-1276',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S41 ACLs are enforced'],
  replace: () => ({ authorization: { matchesSubnets: false } }),
}
