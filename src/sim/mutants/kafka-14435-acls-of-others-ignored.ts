/** `allow.everyone.if.no.acl.found` applies whenever no ACL matches the user and the operation. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const aclsOfOthersIgnored: Mutant = {
  name: 'kafka-14435-acls-of-others-ignored',
  story:
    'An operator restricts a topic to one user. Everybody else can still read it, because none of its ACLs is about them.',
  source: 'KAFKA-14435',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S41 ACLs are enforced'],
  replace: () => ({
    authorization: { permits: ({ isAllowed, isDenied }, allowsEveryone) => !isDenied && (isAllowed || allowsEveryone) },
  }),
}
