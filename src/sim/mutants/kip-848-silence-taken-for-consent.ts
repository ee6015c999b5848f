/** A heartbeat that omits the owned partitions counts as a confirmed revocation. */

import type { Mutant } from './mutant.ts'

export const silenceTakenForConsent: Mutant = {
  name: 'kip-848-silence-taken-for-consent',
  story:
    'A member is asked to revoke a partition and is still processing its records. The coordinator treats its next heartbeat as confirmation, and assigns the partition to another member.',
  source: 'KIP-848',
  fault: 'a member that joins',
  invariants: ['S16 one partition has one owner'],
  replace: () => ({ groups: { hasGivenBack: (hasSomeOfIt) => hasSomeOfIt !== true } }),
}
