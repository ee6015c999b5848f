import { describe, expect, test } from 'vitest'
import type { Diagnosis } from '../../../../../src/broker/observe/events.ts'
import { topicIdOf } from '../../../../../src/properties/fixtures/metadata-records.ts'
import { ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { cleanStop } from '../../../../../src/sim/invariants/disk/directory.ts'
import { problemsHaveACause, survivesFullDisk } from '../../../../../src/sim/invariants/disk/faults.ts'
import { indexesAreComplete } from '../../../../../src/sim/invariants/disk/segments.ts'
import { consistentRead } from '../../../../../src/sim/invariants/records/served.ts'
import { batch, logName, orders } from '../judge.ts'

type Script = (cluster: ObservedCluster) => unknown

const fillDisk: Script = (cluster) => cluster.clock.apply({ node: 1, resource: 'space', untilUs: 1 })

describe('a broker', () => {
  test.each<[Diagnosis['cause'], Script]>([
    ['disk', fillDisk],
    ['crash', (cluster) => cluster.model.apply({ type: 'ProcessEnded', node: 1, how: 'process-kill' })],
    [
      'corruption',
      (cluster) => cluster.model.apply({ type: 'FileCorrupted', node: 1, path: logName(orders, 0), position: 0 }),
    ],
  ])('may blame a problem on the cause "%s" only after it has occurred', (cause, occur) => {
    const cluster = new ObservedCluster({ invariants: [problemsHaveACause] })
    const log = (message: string) => cluster.trace(1, { type: 'ProblemLogged', cause, partition: orders, message })
    log('before')
    occur(cluster)
    log('after')
    expect(cluster.violations).toEqual([expect.stringContaining('a problem that nothing has caused: before')])
  })

  test.each([
    [[logName(orders, 0)], 0],
    [[logName('bills-0', 0)], 1],
    [['log-start-offset-checkpoint'], 1],
    [['log-start-offset-checkpoint', 'recovery-point-offset-checkpoint'], 0],
  ])('reports damage to a log after flips in %s: %i violations', (paths, violations) => {
    const cluster = new ObservedCluster({ invariants: [problemsHaveACause] })
    for (const path of paths)
      cluster.model.apply({ type: 'FileCorrupted', node: 1, path, position: 0, isCovered: true })
    cluster.trace(1, { type: 'ProblemLogged', cause: 'corruption', partition: orders, message: '' })
    expect(cluster.violations).toHaveLength(violations)
  })

  test('may blame its disk only if an operation of the same process has failed', () => {
    const cluster = new ObservedCluster({ invariants: [problemsHaveACause] })
    const blame = (message: string) => {
      cluster.pass(1)
      cluster.trace(1, { type: 'ProblemLogged', cause: 'disk', message })
      cluster.model.apply({ type: 'ProcessHalted', node: 1, message, isDiskError: true })
    }
    cluster.clock.apply({ node: 1, resource: 'disk', untilUs: 1 })
    blame('slow')
    cluster.clock.apply({ node: 1, resource: 'disk', untilUs: cluster.nowUs, isFailure: true })
    blame('failed')
    cluster.model.apply({ type: 'ProcessEnded', node: 1, how: 'process-kill' })
    blame('restarted')
    expect(cluster.violations.map((one) => one.split(': ').at(-1))).toEqual(['slow', 'slow', 'restarted', 'restarted'])
  })

  test.each<[string, Script]>([
    ['a log line', (it) => it.trace(1, { type: 'ProblemLogged', cause: 'disk', message: '' })],
    ['a halt', (it) => it.model.apply({ type: 'ProcessHalted', node: 1, message: '', isDiskError: true })],
    ['a refusal of records', (it) => it.trace(1, { type: 'DiskFilled' })],
  ])('may blame %s on a recent failure of its disk, but not on an old one', (_, blame) => {
    const cluster = new ObservedCluster({ invariants: [problemsHaveACause, survivesFullDisk] })
    cluster.clock.apply({ node: 1, resource: 'disk', untilUs: 1, isFailure: true })
    for (const violations of [0, 1]) {
      cluster.pass(3000)
      blame(cluster)
      expect(cluster.violations).toHaveLength(violations)
    }
  })

  test('does not halt with an I/O error if its disk is only full', () => {
    const cluster = new ObservedCluster({ invariants: [problemsHaveACause] })
    fillDisk(cluster)
    cluster.model.apply({ type: 'ProcessHalted', node: 1, message: '', isDiskError: true })
    expect(cluster.violations).toEqual([expect.stringContaining('although its disk works')])
  })

  test('may repair its files in the first start after a full disk, but not in the second', () => {
    const cluster = new ObservedCluster({ invariants: [problemsHaveACause] })
    fillDisk(cluster)
    for (const message of ['first', 'second']) {
      cluster.pass(1)
      cluster.model.apply({ type: 'ProcessEnded', node: 1, how: 'clean' })
      cluster.trace(1, { type: 'ProblemLogged', cause: 'crash', message })
      cluster.model.apply({ type: 'ProcessReady', node: 1 })
    }
    expect(cluster.violations).toEqual([expect.stringContaining('second')])
  })

  test('may halt by itself only when its registration has timed out', () => {
    const settings = { 'initial.broker.registration.timeout.ms': '1000' }
    const cluster = new ObservedCluster({ invariants: [problemsHaveACause], settings })
    const halt = (message: string) => cluster.model.apply({ type: 'ProcessHalted', node: 1, message })
    cluster.trace(1, { type: 'BrokerStarting', clean: false })
    halt('early')
    cluster.pass(1000)
    halt('due')
    cluster.model.apply({ type: 'ProcessReady', node: 1 })
    halt('ready')
    expect(cluster.violations).toEqual(['early', 'ready'].map((when) => expect.stringContaining(`a cause: ${when}`)))
  })

  test('refuses records only on a full disk, and accepts them only with a reserve', () => {
    const cluster = new ObservedCluster({ invariants: [survivesFullDisk] })
    cluster.trace(1, { type: 'DiskFilled' })
    fillDisk(cluster)
    cluster.trace(1, { type: 'DiskFilled' })
    cluster.trace(1, { type: 'DiskHasRoom' })
    cluster.filesOf(1).set('.samsa-reserve', new Uint8Array(8))
    cluster.trace(1, { type: 'DiskHasRoom' })
    expect(cluster.violations).toEqual(
      ['is not full', 'without a reserve'].map((part) => expect.stringContaining(part)),
    )
  })

  test('does not release its reserve while it accepts records', () => {
    const cluster = new ObservedCluster({ invariants: [survivesFullDisk] })
    cluster.filesOf(1).set('.samsa-reserve', new Uint8Array(8))
    cluster.model.apply({ type: 'ProcessReady', node: 1 })
    cluster.pass(500)
    expect(cluster.violations).toEqual([])
    cluster.filesOf(1).delete('.samsa-reserve')
    cluster.pass(500)
    expect(cluster.violations[0]).toContain('without a reserve')
  })

  test('takes a producer snapshot when it rolls a segment', () => {
    const cluster = new ObservedCluster({ invariants: [indexesAreComplete] })
    cluster.filesOf(1).set(logName(orders, 1, 'snapshot'), new Uint8Array(10))
    for (const baseOffset of [1, 2]) cluster.trace(1, { type: 'SegmentRolled', partition: orders, baseOffset })
    expect(cluster.violations).toEqual([expect.stringContaining('no producer snapshot for its new segment 2')])
  })
})

test.each<[string, (files: Map<string, Uint8Array>) => unknown, string | undefined]>([
  ['may delete a segment below the log start', (files) => files.delete(logName(orders, 0)), undefined],
  ['must not keep such a segment', () => undefined, 'is loaded with 0 ('],
  ['must not replace the last segment', (files) => files.clear(), 'was closed with the segments 1 ('],
  ['must not keep a temporary file', (files) => files.set(`${orders}/a.tmp`, batch({ at: 0 })), 'still has a.tmp'],
  [
    'must not keep an index without its segment',
    (files) => files.set(logName(orders, 7, 'index'), new Uint8Array(0)),
    '7.index',
  ],
])('a start after a clean stop %s', (_, load, violation) => {
  const cluster = new ObservedCluster({ invariants: [cleanStop] })
  for (const at of [0, 1]) {
    cluster.appendBatch(1, orders, batch({ at }))
    cluster.filesOf(1).set(logName(orders, at), batch({ at }))
  }
  cluster.trace(1, { type: 'BrokerStarting', clean: true })
  load(cluster.filesOf(1))
  const range = { startOffset: 1, endOffset: 2 }
  cluster.trace(1, { type: 'LogLoaded', partition: orders, ...range, recovered: false, truncatedBytes: 0 })
  expect(cluster.violations).toEqual(violation === undefined ? [] : [expect.stringContaining(violation)])
})

test.each([
  ['after a log was created excuses missing index entries', 1000, true],
  ['only before that does not', 999, false],
])('a disk that was full %s', (_, untilUs, isExcused) => {
  const cluster = new ObservedCluster({ invariants: [] })
  const role = { role: 'leader', leaderEpoch: 0, highWatermark: 0 } as const
  cluster.clock.apply({ node: 1, resource: 'space', untilUs })
  cluster.pass(1)
  cluster.trace(1, { type: 'ReplicaRoleChanged', partition: orders, topicId: topicIdOf(1), ...role })
  expect(cluster.model.node(1).replicas.get(orders)!.mayLackEntries(0)).toBe(isExcused)
})

test.each([
  ['until its segments are cut', false, 0],
  ['not afterwards', true, 1],
])('a log that restarts may serve its former batches %s', (_, isCut, violations) => {
  const cluster = new ObservedCluster({ invariants: [consistentRead] })
  const records = batch({ at: 0 })
  cluster.appendBatch(1, orders, records)
  cluster.trace(1, { type: 'StateEntered', state: 'truncating-log', partition: orders })
  cluster.trace(1, { type: 'LogBegunAnew', partition: orders, offset: 5 })
  if (isCut) cluster.trace(1, { type: 'SegmentsCut', partition: orders })
  const partitions = [{ partitionIndex: 0, errorCode: 0, highWatermark: 1, divergingEpoch: { epoch: -1 }, records }]
  cluster.request(1, apis.fetch, { topics: [] })({ responses: [{ topic: 'orders', partitions }] })
  expect(cluster.violations).toHaveLength(violations)
})
