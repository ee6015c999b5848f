import { RACK_AWARE_SELECTOR } from '../../../../../src/broker/config/replication-settings.ts'
import { configRecord } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { fetches } from '../../../../../src/sim/invariants/responses/fetches.ts'
import { ClusterScript, describeCases, registration, topicId } from '../cluster-script.ts'

/** The leader, which has adopted this ISR, names a replica to a consumer in the rack of broker 2, or −1 for none. */
function redirect(cluster: ClusterScript, isr: readonly number[], preferredReadReplica = 2): void {
  const partition = 'orders-0'
  cluster.commitMetadata(
    registration(2, 90, { rack: 'east' }),
    configRecord('replica.selector.class', RACK_AWARE_SELECTOR),
  )
  cluster.trace(1, { type: 'ReplicaRoleChanged', partition, topicId, role: 'leader', leaderEpoch: 0, highWatermark: 0 })
  cluster.trace(1, { type: 'IsrAdopted', partition, partitionEpoch: 0, isr })
  const position = { offset: 0, logStartOffset: 0, previousOffset: -1 }
  cluster.trace(1, { type: 'FollowerFetched', partition, follower: 2, brokerEpoch: 90, ...position })
  cluster.pass(2000)
  const topic = { topic: '', topicId }
  const wanted = { partition: 0, currentLeaderEpoch: 0, fetchOffset: 0, lastFetchedEpoch: -1 }
  const respond = cluster.request(1, apis.fetch, { rackId: 'east', topics: [{ ...topic, partitions: [wanted] }] })
  const offsets = { highWatermark: 0, lastStableOffset: 0, logStartOffset: 0, divergingEpoch: { epoch: -1 } }
  respond({
    responses: [{ ...topic, partitions: [{ partitionIndex: 0, errorCode: 0, ...offsets, preferredReadReplica }] }],
  })
}

describeCases(fetches, (invariant) => new ClusterScript(invariant), [
  ['a consumer is sent to an in-sync replica in its rack', (it) => redirect(it, [1, 2]), null],
  ['it is not sent to a replica outside the ISR', (it) => redirect(it, [1]), 'not in the ISR'],
  ['the leader serves it if its rack has no in-sync replica', (it) => redirect(it, [1], -1), null],
  [
    'the leader does not serve a consumer whose rack has an in-sync replica',
    (it) => redirect(it, [1, 2], -1),
    'instead of redirecting it to broker 2',
  ],
])
