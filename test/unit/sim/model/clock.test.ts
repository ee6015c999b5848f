import { expect, test } from 'vitest'
import { CLIENT, ObservedCluster } from '../../../../src/properties/fixtures/observed-cluster.ts'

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

test.each([
  ['a pause excuses as much time as it took', { resource: 'process', isStall: true }, 3_000_000],
  ['a slow disk excuses as much time as it took', { resource: 'disk', isStall: true }, 3_000_000],
  ['a disk error starts the wait again', { resource: 'disk', isFailure: true }, 4_500_000],
] as const)('%s', (_, disturbance, dueUs) => {
  const cluster = new ObservedCluster({ invariants: [] })
  const isOverdueAt = (nowUs: number) => Object.assign(cluster, { nowUs }).model.node(1).isOverdue(0, 1_000_000)
  cluster.nowUs = 1_500_000
  cluster.clock.apply({ ...disturbance, node: 1, untilUs: 2_500_000 })
  expect([isOverdueAt(1_900_000), isOverdueAt(dueUs), isOverdueAt(dueUs + 1)]).toEqual([false, false, true])
  expect(cluster.excuses).toEqual(['a delay'])
})

test('a pause that ends early excuses only the time until then', () => {
  const cluster = new ObservedCluster({ invariants: [] })
  const pause = { node: 1, resource: 'process', isStall: true } as const
  cluster.clock.apply({ ...pause, untilUs: 9000 })
  cluster.nowUs = 2000
  cluster.clock.apply({ ...pause, untilUs: 2000, isLifted: true })
  cluster.nowUs = 9000
  expect(cluster.clock.stalledUs(1, 500)).toBe(1500)
})

test('a muted connection delays only the waits of its own client', () => {
  const { clock } = new ObservedCluster({ invariants: [] })
  clock.applyMuting(1, CLIENT, 5000)
  expect([clock.allQuietSinceUs([1, CLIENT]), clock.quietSinceUs(1, ['network'])]).toEqual([5000, 0])
})

test('work that overlaps counts once, and what is too old to remember counts as work', () => {
  const cluster = new ObservedCluster({ invariants: [] })
  const { clock } = cluster
  for (; cluster.nowUs < 100_000; cluster.nowUs += 10)
    for (const forUs of [2, 4]) clock.apply({ node: 1, resource: 'busy', untilUs: cluster.nowUs + forUs })
  expect([clock.idleUs(1, 99_002, 99_100), clock.idleUs(1, 0, 100)]).toEqual([60, 0])
})
