import { expect, test } from 'vitest'
import { topicIdOf } from '../../../../src/properties/fixtures/metadata-records.ts'
import { CLIENT, ObservedCluster } from '../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { encodeUtf8 } from '../../../../src/protocol/utf8.ts'
import type { Disturbance } from '../../../../src/sim/loop/disturbance.ts'

const READY_US = 1000
const NOW_US = 1_000_000
const recoveryUs = 500
const settings = { 'connections.max.reauth.ms': '1500' }

function started(security?: 'sasl' | 'quotas'): ObservedCluster {
  const cluster = new ObservedCluster({ invariants: [], nodes: [1, 2, 3], security, settings })
  cluster.nowUs = READY_US
  for (const node of [1, 2, 3]) cluster.model.apply({ type: 'ProcessReady', node })
  cluster.nowUs = NOW_US
  return cluster
}

test.each<[string, Omit<Disturbance, 'untilUs'>, number]>([
  ['a node has recovered from its pause', { node: 2, resource: 'process', isStall: true }, NOW_US + recoveryUs],
  ['the nodes have recovered from a cut link', { node: 2, peer: 1, resource: 'network' }, NOW_US + recoveryUs],
  ['the pause of the client is over', { node: CLIENT, resource: 'process', isStall: true }, NOW_US],
  ['the start, if only another node is paused', { node: 3, resource: 'process', isStall: true }, READY_US],
  ['the start, if a node only works', { node: 1, resource: 'busy' }, READY_US],
])('it is calm since %s', (_, disturbance, sinceUs) => {
  const { clock, model } = started()
  clock.apply({ ...disturbance, untilUs: NOW_US })
  expect(model.calm.sinceUs({ machines: [1, 2, CLIENT], recoveryUs })).toBe(sinceUs)
})

test('it is not calm while a node stops, and the excuse is counted', () => {
  const { model, excuses } = started()
  model.apply({ type: 'ProcessEnded', node: 2, how: 'clean' })
  expect([1, 2].map((node) => model.calm.hasLasted({ machines: [node] }, NOW_US))).toEqual([true, false])
  expect(excuses).toEqual(['a disturbance'])
})

test.each([
  [0, NOW_US],
  [1, NOW_US + recoveryUs],
])('a leader of epoch %i ends the calm until %i µs', (leaderEpoch, sinceUs) => {
  const cluster = started()
  const partition = 'orders-0'
  cluster.trace(1, {
    type: 'ReplicaRoleChanged',
    role: 'leader',
    partition,
    topicId: topicIdOf(1),
    leaderEpoch,
    highWatermark: 0,
  })
  const leaders = [cluster.model.node(1).replicas.get(partition)!]
  expect(cluster.model.calm.sinceUs({ machines: [1, 2], leaders, recoveryUs })).toBe(sinceUs)
})

test.each([
  { client: 2, hasQuota: true, throttleTimeMs: 1000, isCalm: false },
  { client: 2, hasQuota: true, throttleTimeMs: 0, isCalm: true },
  { client: 2, hasQuota: false, throttleTimeMs: 1000, isCalm: true },
  { client: CLIENT, hasQuota: true, throttleTimeMs: 0, isCalm: false },
])(
  'machine $client gets a throttle time of $throttleTimeMs ms, with a committed quota $hasQuota: calm $isCalm',
  ({ client, hasQuota, throttleTimeMs, isCalm }) => {
    const cluster = started('quotas')
    const entity = [{ entityType: 'client-id', entityName: null }]
    const quota = {
      type: 'ClientQuotaRecord',
      version: 0,
      entity,
      key: 'request_percentage',
      value: 0.01,
      remove: false,
    } as const
    if (hasQuota) cluster.commitMetadata(quota)
    cluster.request(1, apis.listOffsets, { topics: [] }, { client })({ throttleTimeMs, topics: [] })
    expect(cluster.model.calm.hasLasted({ machines: [1, client] }, NOW_US + 900_000)).toBe(isCalm)
  },
)

test.each([
  { waitMs: 1600, next: 'a request', nextMs: 0, isCalm: false },
  { waitMs: 1400, next: 'a request', nextMs: 0, isCalm: true },
  { waitMs: 2600, next: 'a request', nextMs: 2500, isCalm: true },
  { waitMs: 1600, next: 'a renewal', nextMs: 0, isCalm: true },
  { waitMs: 1600, next: 'nothing', nextMs: 0, isCalm: true },
])(
  'a response after $waitMs ms of a session of 1500 ms, with $next behind it after $nextMs ms: calm $isCalm',
  ({ waitMs, next, nextMs, isCalm }) => {
    const cluster = started('sasl')
    const authBytes = encodeUtf8('\0alice\0secret')
    cluster.request(1, apis.saslHandshake, { mechanism: 'PLAIN' })({ errorCode: 0 })
    cluster.request(1, apis.saslAuthenticate, { authBytes })({ errorCode: 0, authBytes: encodeUtf8('') })
    const respond = cluster.request(1, apis.listOffsets, { topics: [] })
    cluster.pass(nextMs)
    if (next === 'a request') cluster.request(1, apis.listOffsets, { topics: [] })
    if (next === 'a renewal') cluster.request(1, apis.saslHandshake, { mechanism: 'PLAIN' })
    cluster.pass(waitMs - nextMs)
    respond({ topics: [] })
    expect(cluster.model.calm.hasLasted({ machines: [1, CLIENT] }, NOW_US)).toBe(isCalm)
  },
)
