import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { produces } from '../../../../../src/sim/invariants/responses/produces.ts'
import { ClusterScript, describeCases, topicId } from '../cluster-script.ts'
import { batch, orders } from '../judge.ts'

/** The leader has this ISR, and responds to a request with acks=all. Two replicas must be in sync. */
function produce(cluster: ClusterScript, isr: readonly number[], code: number): void {
  const role = { role: 'leader', leaderEpoch: 0, highWatermark: 0 } as const
  cluster.trace(1, { type: 'ReplicaRoleChanged', partition: orders, topicId, ...role })
  cluster.trace(1, { type: 'IsrAdopted', partition: orders, partitionEpoch: 0, isr })
  cluster.pass(1)
  const topic = { name: '', topicId }
  const topicData = [{ ...topic, partitionData: [{ index: 0, records: batch({ at: 0, timestamp: 0 }) }] }]
  const respond = cluster.request(1, apis.produce, { transactionalId: null, acks: -1, topicData })
  respond({ responses: [{ ...topic, partitionResponses: [{ index: 0, errorCode: code, baseOffset: 0 }] }] })
}

describeCases(produces, (invariant) => new ClusterScript(invariant), [
  ['a large enough ISR accepts records', (it) => produce(it, [1, 2], errorCode.NONE), null],
  ['it must not refuse them', (it) => produce(it, [1, 2], errorCode.NOT_ENOUGH_REPLICAS), 'with 2 of 3 replicas'],
  ['a smaller one refuses them', (it) => produce(it, [1], errorCode.NOT_ENOUGH_REPLICAS), null],
  ['it must not accept them', (it) => produce(it, [1], errorCode.NONE), 'with 1 of 3 replicas'],
  ['a storage error needs a cause', (it) => produce(it, [1, 2], errorCode.KAFKA_STORAGE_ERROR), 'KAFKA_STORAGE_ERROR'],
])
