import { expect, test } from 'vitest'
import { CLIENT, ObservedCluster } from '../../../support/sim/observed-cluster.ts'

test.each([
  ['the node is paused', { node: 1, resource: 'process' }, false],
  ['its client is paused', { node: CLIENT, resource: 'process' }, false],
  ['the link to its client is cut', { node: 1, peer: CLIENT, resource: 'network' }, false],
  ['the link from its client is cut', { node: CLIENT, peer: 1, resource: 'network' }, false],
  ['another node is paused', { node: 2, resource: 'process' }, true],
  ['the link to another node is cut', { node: 1, peer: 2, resource: 'network' }, true],
] as const)('a wait counts only while all its parties are undisturbed: %s', (_, disturbance, counts) => {
  const cluster = new ObservedCluster({ invariants: [], nodes: [1, 2] })
  const isOverdue = () => cluster.model.node(1).isOverdue(0, 1_000_000, [CLIENT])
  cluster.clock.apply({ ...disturbance, untilUs: 5_000_000 })
  cluster.nowUs = 6_000_000
  expect(isOverdue()).toBe(counts)
  cluster.nowUs = 7_100_000
  expect(isOverdue()).toBe(true)
})
