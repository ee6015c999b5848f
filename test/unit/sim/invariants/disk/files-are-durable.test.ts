import { expect, test } from 'vitest'
import { ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { filesAreDurable } from '../../../../../src/sim/invariants/disk/durability.ts'

const METADATA = '__cluster_metadata-0'
const SNAPSHOT = '00000000000000000007-0000000002.checkpoint'

const cases = [
  [METADATA, 'quorum-state', { type: 'VotePersisted', epoch: 1, votedFor: 1 }],
  [METADATA, SNAPSHOT, { type: 'SnapshotWritten', endOffset: 7, epoch: 2 }],
  [
    'orders-0',
    '00000000000000000000.index',
    { type: 'SegmentsCleaned', partition: 'orders-0', baseOffset: 0, endOffset: 2 },
  ],
  [
    'orders-0',
    '00000000000000000000.log.swap',
    { type: 'SegmentsRetiring', partition: 'orders-0', baseOffset: 0, endOffset: 1 },
  ],
  [
    'orders-0',
    '00000000000000000002.snapshot',
    { type: 'LogLoaded', partition: 'orders-0', startOffset: 0, endOffset: 2, recovered: true, truncatedBytes: 0 },
  ],
  ['', '.kafka_cleanshutdown', { type: 'BrokerStopped' }],
] as const

test.each(cases)('%s/%s needs a durable name and durable content', (directory, name, event) => {
  const violations = [undefined, 0, 8].map((bytes) => {
    const cluster = new ObservedCluster({ invariants: [filesAreDurable] })
    cluster.filesOf(1).set(directory === '' ? name : `${directory}/${name}`, new Uint8Array(8))
    if (bytes !== undefined) cluster.durableFiles.set(directory, new Map([[name, { bytes, currentBytes: bytes }]]))
    cluster.trace(1, event)
    return cluster.violations
  })
  expect(violations).toEqual([[expect.stringContaining(name)], [expect.stringContaining(name)], []])
})

test('an earlier disk error excuses no missing sync', () => {
  const cluster = new ObservedCluster({ invariants: [filesAreDurable] })
  cluster.clock.apply({ node: 1, resource: 'disk', untilUs: 1, isFailure: true })
  cluster.filesOf(1).set(`${METADATA}/quorum-state`, new Uint8Array(8))
  cluster.durableFiles.set(METADATA, new Map([['quorum-state', { bytes: 0, currentBytes: 0 }]]))
  cluster.trace(1, cases[0][2])
  expect(cluster.violations).toEqual([expect.stringContaining('the content of quorum-state')])
})

test('a segment that the cleaner has replaced cannot come back', () => {
  const cluster = new ObservedCluster({ invariants: [filesAreDurable] })
  cluster.durableFiles.set('orders-0', new Map([['00000000000000000001.log', { bytes: 8, currentBytes: 0 }]]))
  cluster.trace(1, cases[2][2])
  expect(cluster.violations).toEqual([expect.stringContaining('could restore 00000000000000000001.log')])
})
