/** The leader acknowledges records although the ISR is smaller than `min.insync.replicas`. */

import type { Mutant } from './mutant.ts'

export const acknowledgedAlone: Mutant = {
  name: 'jepsen-2013-acknowledged-alone',
  story:
    'The ISR shrinks to the leader alone, and the leader keeps acknowledging acks=all writes. When it is killed, no other replica has those records.',
  source: 'Jepsen: Kafka, 2013; KAFKA-1555',
  fault: 'followers are cut off',
  topology: { controllers: 1, brokers: 3 },
  invariants: [
    'S3 in-sync replicas have what is committed',
    'S4 acknowledged by enough replicas',
    'S1 leaders have what is committed',
    'S9 the high watermark follows the fetches',
  ],
  replace: () => ({ replication: { hasEnoughInSync: () => true } }),
}
