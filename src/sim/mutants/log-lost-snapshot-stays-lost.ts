/** A load does not replace the producer snapshot that a crash has taken from a roll. */

import type { Mutant } from './mutant.ts'

export const lostSnapshotStaysLost: Mutant = {
  name: 'log-lost-snapshot-stays-lost',
  story:
    'A power loss takes the producer snapshot of a new segment. Once the log start offset has reached that segment, the broker has forgotten the producers of the deleted records, and stores their retries again.',
  source: 'KIP-98; durability contract',
  fault: 'a power loss soon after a roll',
  invariants: ['S10 snapshots cover what retention deletes', 'S10 idempotence'],
  replace: () => ({ log: { restoresSnapshots: false } }),
}
