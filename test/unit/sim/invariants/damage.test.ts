import { describe, expect, test } from 'vitest'
import { partitionRecord, topicIdOf, topicRecord } from '../../../../src/properties/fixtures/metadata-records.ts'
import { batch, Judge, logName, orders, safe } from './judge.ts'

const metadata = '__cluster_metadata-0'

/** Three batches in each of two logs, all of them flushed. */
function written(): Judge {
  const judge = new Judge()
  for (const partition of [orders, safe]) {
    for (const at of [0, 1, 2]) judge.append(batch({ at, value: `${partition} ${at}` }), partition)
    judge.flushed(3, partition)
  }
  return judge
}

/** A byte of what lies on the disk of a partition is another. */
function spoil(judge: Judge, partition: string): void {
  const log = judge.files.get(logName(partition, 0))!
  log[70] = log[70]! ^ 1
}

function load(judge: Judge, partition: string, endOffset: number, truncatedBytes: number): void {
  judge.event({ type: 'LogLoaded', partition, startOffset: 0, endOffset, recovered: true, truncatedBytes })
}

describe('rot', () => {
  test('excuses violations in the partition that it hit, and in no other', () => {
    const judge = written()
    judge.corrupted(logName(orders, 0))
    spoil(judge, orders)
    judge.recomputeAll()
    expect(judge.broken).toEqual([])
    spoil(judge, safe)
    judge.recomputeAll()
    expect(judge.broken).toEqual([expect.stringContaining('S20 storage refinement: safe-0')])
  })

  test('of the metadata log excuses no partition before the node has read it', () => {
    const judge = written()
    judge.corrupted(`${metadata}/00000000000000000000.log`)
    spoil(judge, safe)
    judge.recomputeAll()
    expect(judge.broken).toEqual([expect.stringContaining('S20 storage refinement: safe-0')])
  })

  test('of the metadata log excuses everything after a restart, because everything depends on that log', () => {
    const judge = written()
    judge.corrupted(`${metadata}/00000000000000000000.log`)
    judge.restart('process-kill')
    spoil(judge, safe)
    judge.recomputeAll()
    judge.produced(batch({ at: 0 }), { baseOffset: 7 })
    expect(judge.broken).toEqual([])
  })

  test('of a file that belongs to no partition excuses nothing', () => {
    const judge = written()
    judge.corrupted('meta.properties')
    expect([judge.node.damage.hasOccurred, judge.node.damage.affects(orders)]).toEqual([true, false])
  })

  test('harms the quorum only if it hits the metadata log or the vote of a voter', () => {
    const harmed = [logName(orders, 0), 'meta.properties', `${metadata}/quorum-state`].map((path) => {
      const judge = new Judge()
      judge.corrupted(path)
      judge.restart('process-kill')
      return judge.node.damage.harmsQuorum
    })
    expect(harmed).toEqual([false, false, true])
  })

  test('may cost a log durable records, if the log reports the truncation', () => {
    const judge = written()
    judge.corrupted(logName(orders, 0))
    judge.restart('process-kill')
    load(judge, orders, 1, 140)
    expect(judge.broken).toEqual([])
  })

  test.each([
    ['is no excuse after a recovery has removed the corrupt byte', 0, 1, 1],
    ['stays an excuse if the recovery has kept the corrupt byte', 0, 3, 0],
    ['stays an excuse if the log has deleted records, whose producers may be forgotten', 1, 1, 0],
  ])('%s', (_, startOffset, endOffset, violations) => {
    const judge = written()
    const partition = { partitionId: 0, topicId: topicIdOf(1), leaderEpoch: 0 }
    judge.commitMetadata(topicRecord('orders', partition.topicId), partitionRecord(partition.topicId, 0, [1]))
    judge.event({ type: 'ReplicaRoleChanged', ...partition, partition: orders, role: 'leader', highWatermark: 3 })
    judge.event({ type: 'LogStartMoved', partition: orders, startOffset })
    const path = logName(orders, 0)
    const bytes = judge.files.get(path)!.length / 3
    judge.corrupted(path, bytes + 70)
    judge.restart('process-kill')
    judge.files.set(path, judge.files.get(path)!.slice(0, endOffset * bytes))
    load(judge, orders, endOffset, (3 - endOffset) * bytes)
    judge.ready()
    judge.produced(batch({ at: 0 }), { baseOffset: 7 })
    expect(judge.broken.filter((one) => one.includes('acknowledged at offset 7'))).toHaveLength(violations)
  })

  test('does not excuse a loss that is not reported', () => {
    const judge = written()
    judge.corrupted(logName(orders, 0))
    judge.restart('process-kill')
    load(judge, orders, 1, 0)
    expect(judge.broken).toEqual([
      'S1 loss is noticed: orders-0 had durably stored [0, 3) but was loaded with [0, 1), and no truncation was reported',
    ])
  })

  test('need not be reported if an interrupted recovery may have truncated the log', () => {
    const judge = written()
    judge.corrupted(logName(orders, 0))
    judge.restart('process-kill')
    judge.restart('process-kill')
    load(judge, orders, 1, 0)
    expect(judge.broken).toEqual([])
  })

  test('need not be reported if a power loss may have caused the same loss', () => {
    const judge = written()
    judge.append(batch({ at: 3 }))
    judge.corrupted(logName(orders, 0))
    judge.restart('power-loss')
    load(judge, orders, 3, 0)
    expect(judge.broken).toEqual([])
  })
})

describe('a disk that was replaced by an empty one', () => {
  test('harms the quorum, because the voter has forgotten its vote', () => {
    const judge = written()
    judge.diskWiped()
    expect(judge.node.damage.harmsQuorum).toBe(true)
  })

  test('of the only node starts a new cluster, without the dynamic settings of the old one', () => {
    const judge = written()
    judge.configure({ 'log.retention.ms': 5 })
    judge.diskWiped()
    expect(judge.node.setting('log.retention.ms')).toBe(-1)
  })

  test('holds a new broker, which is not expected to have the data of the old one', () => {
    const judge = written()
    judge.restart('power-loss')
    judge.diskWiped()
    judge.append(batch({ at: 0, leaderEpoch: 1 }), metadata)
    judge.append(batch({ at: 0 }))
    judge.ready()
    expect(judge.broken).toEqual([])
  })

  test('excuses nothing of what the new broker does, though the old disk was rotten', () => {
    const judge = written()
    judge.corrupted(logName(orders, 0))
    judge.diskWiped()
    judge.append(batch({ at: 0, value: 'of the new broker' }))
    spoil(judge, orders)
    judge.recomputeAll()
    expect(judge.broken).toEqual([expect.stringContaining('S20 storage refinement: orders-0')])
  })

  test('may start from scratch again if a power loss interrupts the first start', () => {
    const judge = written()
    judge.diskWiped()
    judge.restart('power-loss')
    judge.append(batch({ at: 0, leaderEpoch: 1 }), metadata)
    judge.ready()
    expect(judge.broken).toEqual([])
  })
})

describe('a flipped bit that the contract covers', () => {
  const shortened = [expect.stringContaining('the log end offset of orders-0 fell from 3 to 1')]

  test.each([
    ['in its segment', logName(orders, 0), []],
    ['in an index', logName(orders, 0).replace('.log', '.index'), shortened],
    ['in a later segment', logName(orders, 2), shortened],
    ['in a checkpoint', 'recovery-point-offset-checkpoint', shortened],
  ])('excuses a shorter log after a kill only if it is in a segment that may look torn: %s', (_, path, violations) => {
    const judge = written()
    judge.corrupted(path, 0, true)
    judge.restart('process-kill')
    load(judge, orders, 1, 140)
    expect(judge.broken).toEqual(violations)
  })

  test('excuses no shorter log at a later start', () => {
    const judge = written()
    judge.corrupted(logName(orders, 0), 0, true)
    judge.restart('process-kill')
    load(judge, orders, 3, 0)
    judge.ready()
    judge.restart('process-kill')
    load(judge, orders, 1, 140)
    expect(judge.broken).toEqual(shortened)
  })

  test('excuses the files of its log only until it is repaired', () => {
    const judge = written()
    spoil(judge, orders)
    judge.corrupted(logName(orders, 0), 70, true)
    judge.restart('process-kill')
    for (const partition of [orders, safe]) load(judge, partition, 3, 0)
    judge.ready()
    judge.recomputeAll()
    expect(judge.broken).toEqual([])
    spoil(judge, orders)
    judge.files.get(logName(orders, 0))![71]! ^= 1
    judge.recomputeAll()
    expect(judge.broken).toEqual([expect.stringContaining('S20 storage refinement: orders-0')])
  })
})
