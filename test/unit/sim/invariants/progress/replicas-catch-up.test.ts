import { replicasCatchUp } from '../../../../../src/sim/invariants/progress/replicas-catch-up.ts'
import { ClusterScript, describeCases, topicId } from '../cluster-script.ts'
import { batch } from '../judge.ts'

const partition = 'orders-0'

/** The replicas have this many records, and the first record is committed. The leader had `dueEnd` when the wait began. */
function endWait(cluster: ClusterScript, ends: readonly number[], dueEnd: number): void {
  for (const [index, end] of ends.entries()) {
    const role = index === 0 ? 'leader' : 'follower'
    cluster.trace(index + 1, { type: 'ReplicaRoleChanged', partition, topicId, role, leaderEpoch: 0, highWatermark: 0 })
    for (let at = 0; at < end; at++) cluster.appendBatch(index + 1, partition, batch({ at }))
  }
  cluster.trace(1, { type: 'HighWatermarkMoved', partition, highWatermark: 1 })
  cluster.model.apply({ type: 'CatchUpDue', brokers: [1, 2, 3], dueEnds: new Map([[`${topicId}/0`, dueEnd]]) })
}

describeCases(replicasCatchUp, (invariant) => new ClusterScript(invariant), [
  ['the replicas of an idle log are equal', (it) => endWait(it, [1, 1, 1], 1), null],
  ['none of them lags', (it) => endWait(it, [2, 2, 1], 2), 'node 3 has orders-0 up to 1'],
  ['a log that still grows may have records on their way', (it) => endWait(it, [2, 2, 1], 1), null],
  ['its replicas have the earlier records', (it) => endWait(it, [3, 3, 1], 2), 'node 3 does not have orders-0 up to 2'],
  ['its earlier records are committed', (it) => endWait(it, [3, 3, 2], 2), 'committed only up to 1, not 2'],
])
