import { expect, test } from 'vitest'
import { METADATA, ObservedCluster } from '../../../../src/properties/fixtures/observed-cluster.ts'
import { protocol } from '../../../../src/sim/invariants/records/served.ts'
import { excuseOfDamage, type Subject } from '../../../../src/sim/model/nodes/damage.ts'
import { CheckFailed } from '../../../../src/sim/programs/check-failed.ts'
import { mayExplain, NotReady } from '../../../../src/sim/run/failures-of-damage.ts'
import { ClusterScript, topicId } from '../invariants/cluster-script.ts'

const orders = 'orders-0'

function setRole(cluster: ObservedCluster, node: number, role: 'leader' | 'follower' | 'none'): void {
  cluster.trace(node, {
    type: 'ReplicaRoleChanged',
    partition: orders,
    topicId,
    role,
    leaderEpoch: 0,
    highWatermark: 0,
  })
}

/** Nodes 1 and 2 have a replica of orders-0, and that of node 2 is corrupt. */
function corrupted(): ClusterScript {
  const cluster = new ClusterScript(protocol)
  for (const node of [1, 2]) setRole(cluster, node, 'follower')
  cluster.model.apply({ type: 'FileCorrupted', node: 2, path: `${orders}/0.log`, position: 0 })
  return cluster
}

function excuses({ model }: ObservedCluster, subject: Partial<Subject>): boolean {
  const usual = { partition: undefined, offset: undefined, node: undefined, isLocal: false, isLiveness: false }
  return excuseOfDamage(model.nodes, { ...usual, ...subject }) !== undefined
}

test.each<[string, Partial<Subject>, boolean]>([
  ['that partition', { partition: orders }, true],
  ['a delay at a node that has it', { node: 1, isLiveness: true }, true],
  ['no delay at another node', { node: 3, isLiveness: true }, false],
  ['no delay of another partition', { partition: 'clicks-0', node: 2, isLiveness: true }, false],
  ['no delay of the quorum', { isLiveness: true }, false],
  ['nothing in the metadata log', { partition: METADATA, node: 2 }, false],
])('a corrupt replica excuses %s', (_, subject, isExcused) => {
  expect(excuses(corrupted(), subject)).toBe(isExcused)
})

test('a corrupt follower excuses nothing that depends on another node alone, until it leads', () => {
  const cluster = corrupted()
  const isExcusedAt = (node: number) => excuses(cluster, { partition: orders, node, isLocal: true })
  expect([1, 2].map(isExcusedAt)).toEqual([false, true])
  for (const role of ['leader', 'follower'] as const) setRole(cluster, 2, role)
  expect([1, 2].map(isExcusedAt)).toEqual([true, true])
})

test('the excuse ends when the topic and its replicas are gone', () => {
  const cluster = corrupted()
  cluster.commitMetadata({ type: 'RemoveTopicRecord', version: 0, topicId })
  expect(excuses(cluster, { partition: orders, node: 2 })).toBe(true)
  for (const node of [1, 2]) setRole(cluster, node, 'none')
  expect(excuses(cluster, { partition: orders, node: 2 })).toBe(false)
})

test('a wiped voter harms the quorum only if it had voted or stored metadata', () => {
  const clusters = [new ObservedCluster({ invariants: [], nodes: [1, 2, 3] }), new ClusterScript(protocol)]
  for (const { model } of clusters) model.apply({ type: 'DiskReplaced', node: 2, isCovered: false })
  expect(clusters.map((cluster) => excuses(cluster, {}))).toEqual([false, true])
})

test('a corrupt partition excuses a client that waits, but only other files excuse a node that does not start', () => {
  const { model } = corrupted()
  const failures = [new CheckFailed('L2', 'a client waits'), new NotReady('L2', 'a node is not ready')]
  const explained = () => failures.map((failure) => mayExplain(model.node(2).damage, failure))
  expect(explained()).toEqual([true, false])
  model.apply({ type: 'FileCorrupted', node: 2, path: 'meta.properties', position: 0 })
  expect(explained()).toEqual([true, true])
})
