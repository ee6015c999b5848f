import { expect, test } from 'vitest'
import { directoryIdentity } from '../../../../../src/sim/invariants/disk/directory-identity.ts'
import { ObservedCluster } from '../../../../support/sim/observed-cluster.ts'

function load(cluster: ObservedCluster, node: number, properties: string): void {
  cluster.filesOf(node).set('meta.properties', new TextEncoder().encode(properties))
  const empty = { startOffset: 0, endOffset: 0, recovered: false, truncatedBytes: 0 }
  cluster.trace(node, { type: 'LogLoaded', partition: 'orders-0', ...empty })
}

function formatted(): ObservedCluster {
  const cluster = new ObservedCluster({ invariants: [directoryIdentity] })
  load(cluster, 1, 'node.id=1\ndirectory.id=a\n')
  return cluster
}

test('meta.properties may be written again with the same ids', () => {
  const cluster = formatted()
  load(cluster, 1, '#later\ndirectory.id=a\nnode.id=1\n')
  expect(cluster.violations).toEqual([])
})

test.each([
  ['change', 'node.id=1\ndirectory.id=b\n', 'now has directory.id=b'],
  ['lose', '', 'now has no ids'],
])('a directory must not %s its id', (_, properties, message) => {
  const cluster = formatted()
  load(cluster, 1, properties)
  expect(cluster.violations).toEqual([expect.stringContaining(message)])
})

test('a replaced disk gets a new id', () => {
  const cluster = formatted()
  cluster.model.apply({ type: 'DiskReplaced', node: 1, isCovered: true })
  load(cluster, 1, 'node.id=1\ndirectory.id=b\n')
  expect(cluster.violations).toEqual([])
})
