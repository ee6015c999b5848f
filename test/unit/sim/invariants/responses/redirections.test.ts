import { RACK_AWARE_SELECTOR } from '../../../../../src/broker/config/replication-settings.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { fetches } from '../../../../../src/sim/invariants/responses/replicas/fetches.ts'
import { configRecord } from '../../../../support/sim/observed-cluster.ts'
import { ClusterScript, describeCases, registration, topicId } from '../cluster-script.ts'

/** The leader, which has adopted this ISR, sends a consumer to broker 2 in the consumer's rack. */
function redirect(cluster: ClusterScript, isr: readonly number[]): void {
  const partition = 'orders-0'
  cluster.commitMetadata(
    registration(2, 90, { rack: 'east' }),
    configRecord('replica.selector.class', RACK_AWARE_SELECTOR),
  )
  cluster.trace(1, { type: 'ReplicaRoleChanged', partition, topicId, role: 'leader', leaderEpoch: 0, highWatermark: 0 })
  cluster.trace(1, { type: 'IsrAdopted', partition, partitionEpoch: 0, isr })
  cluster.pass(2000)
  const topic = { topic: '', topicId }
  const wanted = { partition: 0, currentLeaderEpoch: 0, fetchOffset: 0, lastFetchedEpoch: -1 }
  const respond = cluster.request(1, apis.fetch, { rackId: 'east', topics: [{ ...topic, partitions: [wanted] }] })
  respond({ responses: [{ ...topic, partitions: [{ partitionIndex: 0, errorCode: 0, preferredReadReplica: 2 }] }] })
}

describeCases(fetches, (invariant) => new ClusterScript(invariant), [
  ['a consumer is sent to an in-sync replica in its rack', (it) => redirect(it, [1, 2]), null],
  ['it is not sent to a replica outside the ISR', (it) => redirect(it, [1]), 'not in the ISR'],
])
