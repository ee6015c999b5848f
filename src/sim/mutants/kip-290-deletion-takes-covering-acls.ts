/** DeleteAcls treats every pattern type as MATCH. */

import { MATCH } from '../../protocol/acls.ts'
import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const deletionTakesCoveringAcls: Mutant = {
  name: 'kip-290-deletion-takes-covering-acls',
  story:
    "An operator deletes one of a user's ACLs by its name. The ACLs whose prefix or wildcard covers that name are deleted with it.",
  source: 'KIP-290',
  fault: 'no fault',
  topology: { ...secured(1), features: { security: 'acls', administration: true } },
  invariants: ['S43 only requests change security', 'S43 security changes take effect'],
  replace: () => ({ controller: { patternTypeToDelete: () => MATCH } }),
}
