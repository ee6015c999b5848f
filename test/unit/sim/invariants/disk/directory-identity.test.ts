import { expect, test } from 'vitest'
import { topicIdOf } from '../../../../../src/properties/fixtures/metadata-records.ts'
import { ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { directoryIdentity } from '../../../../../src/sim/invariants/disk/directory.ts'

function start(cluster: ObservedCluster, node: number, properties: string): void {
  cluster.filesOf(node).set('meta.properties', new TextEncoder().encode(properties))
  cluster.trace(node, { type: 'BrokerReady', partitions: 0 })
}

function formatted(): ObservedCluster {
  const cluster = new ObservedCluster({ invariants: [directoryIdentity] })
  start(cluster, 1, 'node.id=1\ndirectory.id=a\n')
  return cluster
}

test('meta.properties may be written again with the same ids', () => {
  const cluster = formatted()
  start(cluster, 1, '#later\ndirectory.id=a\nnode.id=1\n')
  expect(cluster.violations).toEqual([])
})

test.each([
  ['change', 'node.id=1\ndirectory.id=b\n', 'now has directory.id=b'],
  ['lose', '', 'now has no ids'],
])('a directory must not %s its id', (_, properties, message) => {
  const cluster = formatted()
  start(cluster, 1, properties)
  expect(cluster.violations).toEqual([expect.stringContaining(message)])
})

test('a replaced disk gets a new id', () => {
  const cluster = formatted()
  cluster.model.apply({ type: 'DiskReplaced', node: 1, isCovered: true })
  start(cluster, 1, 'node.id=1\ndirectory.id=b\n')
  expect(cluster.violations).toEqual([])
})

test('a flipped bit in an id is not blamed on the broker', () => {
  const cluster = formatted()
  cluster.model.apply({ type: 'FileCorrupted', node: 1, path: 'meta.properties', position: 0 })
  start(cluster, 1, 'node.id=1\ndirectory.id=c\n')
  expect(cluster.violations).toEqual([])
})

test('an id that was replaced after a flip counts from then on', () => {
  const cluster = formatted()
  cluster.model.apply({ type: 'FileCorrupted', node: 1, path: 'meta.properties', position: 23, isCovered: true })
  const restart = (id: string): void => {
    cluster.filesOf(1).set('meta.properties', Buffer.from(`node.id=1\ndirectory.id=${id}\n`))
    cluster.trace(1, { type: 'BrokerStarting', clean: true })
    cluster.trace(1, { type: 'BrokerReady', partitions: 0 })
    cluster.model.apply({ type: 'ProcessReady', node: 1 })
  }
  for (const id of ['c', 'c']) restart(id)
  expect(cluster.violations).toEqual([])
  restart('d')
  expect(cluster.violations).toEqual([expect.stringContaining('now has directory.id=d')])
})

test.each([
  [1, [expect.stringContaining('uses the log of the earlier topic')]],
  [2, []],
])('the second topic of a name takes a role in the directory of topic %i', (stored, violations) => {
  const cluster = formatted()
  cluster.filesOf(1).set('orders-0/partition.metadata', Buffer.from(`version: 0\ntopic_id: ${topicIdOf(stored)}\n`))
  const role = { role: 'follower', leaderEpoch: 0, highWatermark: 0 } as const
  cluster.trace(1, { type: 'ReplicaRoleChanged', partition: 'orders-0', topicId: topicIdOf(2), ...role })
  expect(cluster.violations).toEqual(violations)
})
