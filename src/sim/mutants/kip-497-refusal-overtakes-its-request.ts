/** A refused AlterPartition is taken as final although an earlier copy is still in the network. Apache Kafka 4.2 does this. */

import type { Mutant } from './mutant.ts'

export const refusalOvertakesItsRequest: Mutant = {
  name: 'kip-497-refusal-overtakes-its-request',
  story:
    'A request to add a follower to the ISR is delayed. Its retry is refused because the follower is fenced, so the leader commits records without that follower. The first request then arrives and is accepted: a replica that lacks acknowledged records may lead.',
  source: 'KIP-497; KIP-841; Partition.handleAlterPartitionError in Apache Kafka 4.2',
  fault: 'AlterPartition is delayed while the joining follower is fenced',
  topology: { controllers: 1, brokers: 3 },
  invariants: ['S3 in-sync replicas have what is committed', 'S21 ISR changes get the right response'],
  replace: () => ({ controller: { refusalRaisesPartitionEpoch: false }, replication: { isRefusalFinal: () => true } }),
}
