import { expect, test } from 'vitest'
import { crc32c } from '../../../../../src/compression/crc32c.ts'
import { ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { compressBatch } from '../../../../../src/protocol/record-batch-compression.ts'
import { encodeBatch } from '../../../../../src/protocol/record-batch-encode.ts'
import { setLogAppendTime } from '../../../../../src/protocol/record-batch-patch.ts'
import { uuidFromBytes } from '../../../../../src/protocol/uuid.ts'
import { simCodecs } from '../../../../../src/sim/devices/sim-codecs.ts'
import { listedOffsets } from '../../../../../src/sim/invariants/responses/listed-offsets.ts'

const topicId = uuidFromBytes(new Uint8Array(16).fill(1))
const partition = 'orders-0'

/** A leader with a compressed batch at 0…2, and one with the broker's time, 5000, at 3…4. */
function leader(): ObservedCluster {
  const cluster = new ObservedCluster({ invariants: [listedOffsets] })
  const replicas = { replicas: [1], isr: [1], removingReplicas: [], addingReplicas: [], directories: [], leader: 1 }
  cluster.commitMetadata(
    { type: 'TopicRecord', version: 0, name: 'orders', topicId },
    { type: 'PartitionRecord', version: 0, topicId, partitionId: 0, ...replicas, leaderEpoch: 6, partitionEpoch: 0 },
  )
  cluster.model.apply({ type: 'ProcessReady', node: 1 })
  cluster.trace(1, { type: 'ReplicaRoleChanged', partition, topicId, role: 'leader', leaderEpoch: 6, highWatermark: 0 })
  const recordsAt = (...times: number[]) =>
    times.map((timestamp) => ({ timestamp, key: null, value: new Uint8Array(20) }))
  const first = encodeBatch({ baseOffset: 0, leaderEpoch: 4, records: recordsAt(1000, 3000, 2000) }, crc32c)
  const second = encodeBatch({ baseOffset: 3, leaderEpoch: 6, records: recordsAt(10, 10) }, crc32c)
  setLogAppendTime(second, 0, 5000, crc32c)
  cluster.appendBatch(1, partition, compressBatch(first, simCodecs, 'gzip'))
  cluster.appendBatch(1, partition, second)
  cluster.trace(1, { type: 'HighWatermarkMoved', partition, highWatermark: 5 })
  return cluster
}

interface Deletion {
  readonly startOffset: number
  readonly when: 'before' | 'during'
}

/** The violations if a lookup of `soughtMs` returns this offset, timestamp and epoch. */
function violationsOf(
  soughtMs: number,
  [offset, timestamp, leaderEpoch]: readonly number[],
  deletion?: Deletion,
): readonly string[] {
  const cluster = leader()
  const deleteRecords = (when: Deletion['when']) =>
    deletion?.when === when && cluster.trace(1, { type: 'LogStartMoved', partition, startOffset: deletion.startOffset })
  deleteRecords('before')
  const wanted = { partitionIndex: 0, currentLeaderEpoch: -1, timestamp: soughtMs }
  const request = { replicaId: -1, isolationLevel: 0, topics: [{ name: 'orders', partitions: [wanted] }] }
  const respond = cluster.request(1, apis.listOffsets, request)
  deleteRecords('during')
  respond({
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode: 0, offset, timestamp, leaderEpoch }] }],
  })
  return cluster.violations
}

test.each([
  { soughtMs: 0, offset: 0, timestamp: 1000, epoch: 4 },
  { soughtMs: 1001, offset: 1, timestamp: 3000, epoch: 4 },
  { soughtMs: 3001, offset: 3, timestamp: 5000, epoch: 6 },
  { soughtMs: -3, offset: 3, timestamp: 5000, epoch: 6 },
])(
  'a lookup of $soughtMs must return offset $offset with its timestamp and epoch',
  ({ soughtMs, offset, timestamp, epoch }) => {
    expect(violationsOf(soughtMs, [offset, timestamp, epoch])).toEqual([])
    expect(violationsOf(soughtMs, [offset + 1, timestamp, epoch])).toHaveLength(1)
    expect(violationsOf(soughtMs, [offset, timestamp - 1, epoch])).toHaveLength(1)
    expect(violationsOf(soughtMs, [offset, timestamp, epoch + 1])).toHaveLength(1)
    expect(violationsOf(soughtMs, [-1, -1, -1])).toHaveLength(1)
  },
)

test('a lookup must not return a deleted record, unless the deletion overtook it', () => {
  expect(violationsOf(0, [2, 2000, 4], { startOffset: 2, when: 'before' })).toEqual([])
  expect(violationsOf(0, [4, 5000, 6], { startOffset: 4, when: 'before' })).toEqual([])
  expect(violationsOf(0, [0, 1000, 4], { startOffset: 2, when: 'during' })).toEqual([])
  expect(violationsOf(0, [0, 1000, 4], { startOffset: 2, when: 'before' })).toHaveLength(1)
  expect(violationsOf(0, [3, 5000, 6], { startOffset: 2, when: 'before' })).toHaveLength(1)
})

test('a lookup must return nothing if no record is that late', () => {
  expect(violationsOf(6000, [-1, -1, -1])).toEqual([])
  expect(violationsOf(6000, [3, 5000, 6])).toEqual([
    'S5 offsets for times: ListOffsets v11 for orders-0 and timestamp 6000 returned {"offset":3,"timestamp":5000,"epoch":6}; expected {"offset":-1,"timestamp":-1,"epoch":-1}',
  ])
})
