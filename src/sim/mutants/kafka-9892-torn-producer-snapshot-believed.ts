/** Recovery does not verify the checksum of a producer snapshot. */

import type { Mutant } from './mutant.ts'

export const tornProducerSnapshotBelieved: Mutant = {
  name: 'kafka-9892-torn-producer-snapshot-believed',
  story:
    'Recovery trusts a producer snapshot that a power loss has torn. Retries are then appended twice, or rejected permanently.',
  source: 'analogous to KAFKA-9892',
  fault: 'a power loss with an unsynced producer snapshot',
  invariants: [
    'S20 a damaged log is recovered',
    'the broker starts on what it left',
    'S20 storage refinement',
    'S10 idempotence',
  ],
  replace: () => ({ log: { isSnapshotWhole: () => true } }),
}
