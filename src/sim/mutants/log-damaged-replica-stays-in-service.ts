/** A broker finds a replica damaged, and tells nobody. */

import type { Mutant } from './mutant.ts'

export const damagedReplicaStaysInService: Mutant = {
  name: 'log-damaged-replica-stays-in-service',
  story:
    'A replica cannot read one of its batches, but stays in the ISR. When it leads, consumers and new followers are stuck at that batch, although other replicas have it.',
  source: 'durability contract; KIP-858',
  fault: 'a flipped bit in a segment',
  invariants: ['S3 damaged replicas stay out of the ISR'],
  topology: { controllers: 1, brokers: 3 },
  replace: () => ({ replication: { withdrawsDamagedReplicas: false } }),
}
