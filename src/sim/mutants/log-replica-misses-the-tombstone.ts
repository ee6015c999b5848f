/** Expired tombstones and markers are removed even if a replica has not copied them. */

import type { Mutant } from './mutant.ts'

export const aReplicaMissesTheTombstone: Mutant = {
  name: 'log-replica-misses-the-tombstone',
  story:
    'A follower is offline for longer than delete.retention.ms. Meanwhile a key is deleted and the leader removes the tombstone. The follower keeps the old value, and serves it when it becomes leader.',
  source: 'Kafka documentation, delete.retention.ms; the cleaner of Apache Kafka 4.2',
  fault: 'a follower that is out of sync during two cleanings',
  topology: { controllers: 1, brokers: 3, workloads: ['changing-tables'] },
  invariants: ['S19 tombstones wait for replicas', 'S19 deletions reach every replica'],
  replace: () => ({ log: { removesTombstones: () => true } }),
}
