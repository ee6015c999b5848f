/** The partitions of a fetch session are authorized only when the session is created. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const fetchSessionOutlivesItsAcl: Mutant = {
  name: 'kip-227-fetch-session-outlives-its-acl',
  story: 'An operator revokes the access of a running consumer. It continues to read until its session ends.',
  source: 'constructed, in the fetch sessions of KIP-227',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S41 ACLs are enforced'],
  replace: () => ({ authorization: { checksFetchSession: 'on-creation' } }),
}
