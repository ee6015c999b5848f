import { expect, test } from 'vitest'
import { ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { ZERO_UUID } from '../../../../../src/protocol/uuid.ts'
import { nodesDoNotSpin, timeoutsHaveACause } from '../../../../../src/sim/invariants/progress/requests.ts'

test.each([
  { timeoutMs: 5000, afterMs: 5000, isCut: true, problem: undefined },
  { timeoutMs: 10, afterMs: 10, isCut: false, problem: undefined },
  { timeoutMs: 5000, afterMs: 5000, isCut: false, problem: 'although nothing disturbed the cluster' },
  { timeoutMs: 5000, afterMs: 900, isCut: true, problem: 'after 900 ms, but allowed 5000 ms' },
])(
  'a timeout of $timeoutMs ms after $afterMs ms, with a cut link $isCut: $problem',
  ({ timeoutMs, afterMs, isCut, problem }) => {
    const cluster = new ObservedCluster({ invariants: [timeoutsHaveACause], nodes: [1, 2] })
    for (const node of [1, 2]) cluster.model.apply({ type: 'ProcessReady', node })
    cluster.pass(100)
    const respond = cluster.request(1, apis.deleteRecords, { timeoutMs, topics: [] })
    if (isCut) cluster.clock.apply({ node: 2, peer: 1, resource: 'network', untilUs: 200_000 })
    cluster.pass(afterMs)
    respond({
      topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode: errorCode.REQUEST_TIMED_OUT }] }],
    })
    expect(cluster.violations).toEqual(problem === undefined ? [] : [expect.stringContaining(problem)])
  },
)

test.each([
  [20, 0],
  [1, 1],
])('a node that repeats a request every %i ms has %i violations', (pauseMs, count) => {
  const cluster = new ObservedCluster({ invariants: [nodesDoNotSpin], nodes: [1, 2] })
  for (let sent = 0; sent < 400 && cluster.violations.length === 0; sent++) {
    cluster.request(1, apis.apiVersions, {}, { client: 2 })
    cluster.pass(pauseMs)
  }
  expect(cluster.violations).toHaveLength(count)
})

test.each([
  { api: apis.metadata, count: 1 },
  { api: apis.apiVersions, count: 0 },
])('a client that repeats $api.name without a pause has $count violations', ({ api, count }) => {
  const cluster = new ObservedCluster({ invariants: [nodesDoNotSpin] })
  for (let sent = 0; sent <= 100; sent++) cluster.request(1, api, {})
  expect(cluster.violations).toHaveLength(count)
})

test.each([
  [1, 1],
  [40, 0],
])('a node that forwards %i different requests in turn has %i violations', (different, count) => {
  const cluster = new ObservedCluster({ invariants: [nodesDoNotSpin], nodes: [1, 2] })
  for (let sent = 0; sent <= 100; sent++) {
    // The header of an ApiVersions request of version 0, with a correlation id and no client id.
    const requestData = Uint8Array.of(0, 18, 0, 0, 0, 0, 0, sent % different, 255, 255)
    cluster.request(1, apis.envelope, { requestData }, { client: 2 })
  }
  expect(cluster.violations).toHaveLength(count)
})

test.each([
  [1, 1],
  [40, 0],
])('a follower that fetches %i partitions in turn has %i violations', (different, count) => {
  const cluster = new ObservedCluster({ invariants: [nodesDoNotSpin], nodes: [1, 2] })
  for (let sent = 0; sent <= 100; sent++) {
    const topics = [{ topicId: ZERO_UUID, partitions: [{ partition: sent % different }] }]
    cluster.request(1, apis.fetch, { topics }, { client: 2 })
  }
  expect(cluster.violations).toHaveLength(count)
})
