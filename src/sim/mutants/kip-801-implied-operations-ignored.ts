/** Allowing Read, Write, Delete or Alter does not allow Describe. */

import { aclOperation } from '../../protocol/acls.ts'
import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const impliedOperationsIgnored: Mutant = {
  name: 'kip-801-implied-operations-ignored',
  story: 'A user who may read a topic is denied its metadata, and so cannot find its leaders.',
  source: 'KIP-11; KIP-801',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S41 ACLs are enforced'],
  replace: () => ({
    authorization: { concerns: (acl, operation) => acl.operation === operation || acl.operation === aclOperation.All },
  }),
}
