/** If no in-sync replica is alive, the controller elects any other replica. */

import type { Mutant } from './mutant.ts'

export const anyReplicaMayLead: Mutant = {
  name: 'jepsen-2013-any-replica-may-lead',
  story:
    'All in-sync replicas are down, and a lagging replica is elected although unclean elections are off. The acknowledged records that it lacks are lost.',
  source: 'Jepsen: Kafka, 2013; KIP-106',
  fault: 'a follower lags, and the in-sync replicas are killed',
  topology: { controllers: 1, brokers: 3 },
  invariants: [
    'S6 partition leaders are as committed',
    'S1 leaders have what is committed',
    'S3 in-sync replicas have what is committed',
    'S21 leaders are elected by the rules',
  ],
  replace: () => ({ controller: { mayElectUncleanly: () => true } }),
}
