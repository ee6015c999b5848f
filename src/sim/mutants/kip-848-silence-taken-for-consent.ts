/** M79: a member that does not say what it has counts as having given back what it was to. */

import type { Mutant } from './mutant.ts'

export const silenceTakenForConsent: Mutant = {
  name: 'kip-848-silence-taken-for-consent',
  story:
    'A member is asked to revoke a partition and is still processing its records. The coordinator treats its next heartbeat as confirmation, and assigns the partition to another member.',
  source: 'KIP-848',
  fault: 'a member that joins',
  invariants: ['S16 assigned partitions have one owner'],
  replace: (rules) => ({ ...rules, groups: { ...rules.groups, hasGivenBack: (hasSomeOfIt) => hasSomeOfIt !== true } }),
}
