import { describe, expect, test } from 'vitest'
import { topicIdOf } from '../../../../src/properties/fixtures/metadata-records.ts'
import { encodeEndTxnMarker } from '../../../../src/protocol/control-records.ts'
import { assignOffsets } from '../../../../src/protocol/record-batch-patch.ts'
import { emptiedBatch } from '../../../../src/protocol/record-batch-selection.ts'
import { simCodecs } from '../../../../src/sim/devices/sim-codecs.ts'
import { sameBatch } from '../../../../src/sim/facts/batch.ts'
import { keyed } from '../../../support/broker/cleaner-fixture.ts'
import { concatenated, Judge, logName, orders } from './judge.ts'

const { crc32c } = simCodecs
const S19 = 'S19 compaction: orders-0'

/** Tombstones and markers may go so long after the cleaning that met them first. */
const RETENTION_MS = 1000

/** A log of a compacted topic; behind these batches begins its active segment. */
function written(batches: readonly Uint8Array[]): Judge {
  const judge = new Judge()
  judge.configure({ 'log.cleanup.policy': 'compact', 'log.cleaner.delete.retention.ms': RETENTION_MS })
  for (const batch of batches) judge.append(batch)
  judge.files.set(logName(orders, batches.length), new Uint8Array(0))
  judge.append(keyed('later=1', { baseOffset: batches.length }))
  judge.event({ type: 'HighWatermarkMoved', partition: orders, highWatermark: batches.length + 1 })
  return judge
}

const of = (batches: readonly Uint8Array[], kept: readonly number[]) => kept.map((at) => batches[at]!)

/** A cleaner goes through all but the active segment, and leaves these. */
function clean(judge: Judge, left: readonly Uint8Array[], endOffset: number): readonly string[] {
  judge.event({ type: 'CleaningBegun', partition: orders, endOffset })
  judge.files.set(logName(orders, 0), concatenated(...left))
  judge.event({ type: 'SegmentsCleaned', partition: orders, baseOffset: 0, endOffset })
  judge.recomputeAll()
  return judge.broken.filter((line) => line.startsWith('S19'))
}

describe('S19: a compacted log', () => {
  const table = ['a=1', 'b=1', 'a=2', 'b=2', 'c'].map((records, baseOffset) => keyed(records, { baseOffset }))

  test.each([
    ['the last record of each key stays', [2, 3, 4], []],
    ['the last record of a key is gone', [2, 4], ['offset 3 was removed, although it is the last record of its key']],
    ['a replaced record is back', [0, 3, 4], ['offset 2 was removed, and with it the latest value of its key']],
    [
      'a tombstone is gone at once',
      [2, 3],
      ['the tombstone at offset 4 was removed 1000 ms before its delete horizon'],
    ],
  ])('if %s', (_what, left, expected) => {
    expect(clean(written(table), of(table, left), 5)).toEqual(expected.map((message) => `${S19}: ${message}`))
  })

  test.each([
    ['may have a gap as far as a cleaning has gone', 2, []],
    ['may have none beyond that', 1, ['S20 storage refinement: orders-0: offset 1 is missing']],
  ])('%s', (_, endOffset, expected) => {
    const judge = written(table)
    const role = { role: 'leader', leaderEpoch: 0, highWatermark: 6 } as const
    judge.event({ type: 'ReplicaRoleChanged', partition: orders, topicId: topicIdOf(1), ...role })
    clean(judge, of(table, [0, 2, 3, 4]), endOffset)
    expect(judge.broken.filter((line) => line.startsWith('S20'))).toEqual(expected)
  })

  test('may drop tombstones after their retention time', () => {
    const judge = written(table)
    clean(judge, of(table, [2, 3, 4]), 5)
    judge.nowMs += RETENTION_MS
    expect(clean(judge, of(table, [2, 3]), 5)).toEqual([])
  })

  test('may get its delete horizon from a later cleaning, after the clock has jumped back', () => {
    const judge = written(table)
    judge.event({ type: 'CleaningBegun', partition: orders, endOffset: 5 })
    judge.nowMs -= 300
    clean(judge, of(table, [2, 3, 4]), 5)
    judge.nowMs += RETENTION_MS
    expect(clean(judge, of(table, [2, 3]), 5)).toEqual([])
  })

  test.each([
    ['may lack a superseded record', [1], []],
    ['must keep the other records', [], [`${S19}: offset 1 was removed, although it is the last record of its key`]],
  ])('%s if a repair truncates the end of what was cleaned', (_, left, expected) => {
    const batches = table.slice(0, 3)
    const judge = written(batches)
    expect(clean(judge, of(batches, [1, 2]), 3)).toEqual([])
    judge.event({ type: 'LogTruncated', partition: orders, endOffset: 2 })
    judge.files.delete(logName(orders, 3))
    judge.event({ type: 'SegmentsCut', partition: orders })
    judge.event({ type: 'HighWatermarkMoved', partition: orders, highWatermark: 2 })
    expect(clean(judge, of(batches, left), 2)).toEqual(expected)
  })

  test('lacks nothing above the point up to which it was cleaned', () => {
    expect(clean(written(table), of(table, [0, 1, 3, 4]), 2)).toEqual([
      `${S19}: offset 2 was removed, but the log is compacted only up to 2`,
    ])
  })

  test('is not cleaned before min.compaction.lag.ms', () => {
    const violationsAt = (ageMs: number) => {
      const judge = written(table)
      judge.configure({ 'log.cleaner.min.compaction.lag.ms': 500 })
      judge.nowMs = Math.max(...judge.replica().batches.map(({ header }) => header.maxTimestamp)) + ageMs
      return clean(judge, table, 5)
    }
    expect(violationsAt(501)).toEqual([])
    expect(violationsAt(499)).toEqual([expect.stringContaining('min.compaction.lag.ms is 500')])
  })

  test('is not cleaned again until it is dirty enough', () => {
    const violationsAt = (ratio: number) => {
      const judge = written(table)
      judge.configure({ 'log.cleanup.policy': 'compact', 'log.cleaner.min.cleanable.ratio': ratio })
      clean(judge, table, 5)
      judge.event({ type: 'LogCleaned', partition: orders, endOffset: 5 })
      judge.files.set(logName(orders, 6), new Uint8Array(0))
      judge.event({ type: 'CleaningBegun', partition: orders, endOffset: 6 })
      return judge.broken.filter((line) => line.startsWith('S19'))
    }
    expect(violationsAt(0.1)).toEqual([])
    expect(violationsAt(0.5)).toEqual([expect.stringContaining('min.cleanable.dirty.ratio is 0.5')])
  })

  test('may be cleaned again from its start after a truncation that has failed', () => {
    const judge = written(table)
    clean(judge, table, 5)
    judge.event({ type: 'LogCleaned', partition: orders, endOffset: 5 })
    judge.event({ type: 'StateEntered', state: 'truncating-log', partition: orders })
    expect(clean(judge, table, 5)).toEqual([])
  })

  test('is cleaned no further than it is committed', () => {
    const judge = new Judge()
    judge.configure({ 'log.cleanup.policy': 'compact' })
    judge.append(table[0]!)
    judge.event({ type: 'CleaningBegun', partition: orders, endOffset: 1 })
    expect(judge.broken).toEqual([`${S19} is compacted up to 1, but the high watermark is 0`])
  })

  test("may lack a producer's last batch if a power loss took the later one that allowed its removal", () => {
    const producer = { producerId: 7, producerEpoch: 0 }
    const batches = [keyed('a=1', { ...producer, baseSequence: 0 }), keyed('a=2', { baseOffset: 1 })]
    const judge = written(batches)
    const active = judge.files.get(logName(orders, 2))!
    judge.append(keyed('b=1', { ...producer, baseSequence: 1, baseOffset: 3 }))
    clean(judge, of(batches, [1]), 2)
    judge.restart('power-loss')
    judge.files.set(logName(orders, 2), active)
    judge.loaded(3)
    judge.ready()
    expect(clean(judge, of(batches, [1]), 2)).toEqual([])
  })
})

describe('S19: transactions in a compacted log', () => {
  const producer = { producerId: 7, producerEpoch: 0 }
  const inTransaction = (records: string, baseOffset: number, baseSequence: number) =>
    keyed(records, { baseOffset, baseSequence, isTransactional: true, ...producer })
  const marker = (baseOffset: number, type: 'ABORT' | 'COMMIT') => {
    const batch = encodeEndTxnMarker({ type, coordinatorEpoch: 0, timestamp: 1000, ...producer }, crc32c)
    assignOffsets(batch, 0, baseOffset, 0)
    return batch
  }
  const two = [
    ...[keyed('a=1'), inTransaction('a=2', 1, 0), marker(2, 'ABORT')],
    ...[inTransaction('b=1', 3, 1), marker(4, 'COMMIT')],
  ]

  test('do not supersede earlier records if they were aborted', () => {
    expect(clean(written(two), of(two, [0, 2, 3, 4]), 5)).toEqual([])
    expect(clean(written(two), of(two, [1, 2, 3, 4]), 5)).toEqual([
      `${S19}: offset 0 was removed, although it is the last record of its key`,
    ])
  })

  test('keep their markers as long as their records, and then as long as a tombstone', () => {
    expect(clean(written(two), of(two, [0, 1, 3, 4]), 5)).toEqual([
      `${S19}: the marker at 2 was removed, but its transaction still has a batch at 1`,
    ])
    expect(clean(written(two), of(two, [0, 3, 4]), 5)).toEqual([
      `${S19}: the marker at offset 2 was removed 1000 ms before its delete horizon`,
    ])
  })

  test('stay aborted if a truncation removes their marker after the cleaning', () => {
    const batches = [keyed('a=1'), inTransaction('a=2', 1, 0)]
    const judge = written(batches)
    judge.append(marker(3, 'ABORT'))
    expect(clean(judge, [batches[0]!, emptiedBatch(batches[1]!, 0, crc32c)], 2)).toEqual([])
    judge.event({ type: 'LogTruncated', partition: orders, endOffset: 3 })
    judge.files.set(logName(orders, 2), keyed('later=1', { baseOffset: 2 }))
    judge.event({ type: 'SegmentsCleaned', partition: orders, baseOffset: 0, endOffset: 2 })
    judge.recomputeAll()
    expect(judge.broken.filter((line) => line.startsWith('S19'))).toEqual([])
  })

  test('take the outcome of the next marker if theirs is lost before the cleaning has removed them', () => {
    const batches = [keyed('a=1'), inTransaction('a=2', 1, 0)]
    const judge = written(batches)
    judge.append(marker(3, 'ABORT'))
    judge.event({ type: 'CleaningBegun', partition: orders, endOffset: 2 })
    judge.event({ type: 'LogTruncated', partition: orders, endOffset: 3 })
    judge.files.set(logName(orders, 2), keyed('later=1', { baseOffset: 2 }))
    judge.append(marker(3, 'COMMIT'))
    expect(clean(judge, of(batches, [1]), 2)).toEqual([])
  })

  test('are not cleaned while they are open', () => {
    const judge = written(two.slice(0, 2))
    judge.event({ type: 'CleaningBegun', partition: orders, endOffset: 2 })
    expect(judge.broken).toEqual([`${S19} is compacted up to 2, but a transaction is open from 1`])
  })

  test('hold back a cleaning after their records are deleted, also in a log that was cleaned before', () => {
    const judge = written([
      keyed('a=1', { baseOffset: 0 }),
      inTransaction('a=2', 1, 0),
      keyed('a=3', { baseOffset: 2 }),
    ])
    judge.event({ type: 'SegmentsCleaned', partition: orders, baseOffset: 0, endOffset: 1 })
    judge.event({ type: 'LogStartMoved', partition: orders, startOffset: 2 })
    judge.event({ type: 'CleaningBegun', partition: orders, endOffset: 3 })
    expect(judge.broken).toContain(`${S19} is compacted up to 3, but a transaction is open from 1`)
  })

  test('do not hold back a cleaning once their records are deleted and the log was emptied', () => {
    const judge = written([inTransaction('a=1', 0, 0)])
    judge.event({ type: 'LogBegunAnew', partition: orders, offset: 2 })
    // A crash undoes the restart, but not the deletion of the record.
    judge.event({
      type: 'LogLoaded',
      partition: orders,
      startOffset: 1,
      endOffset: 1,
      recovered: true,
      truncatedBytes: 0,
    })
    judge.append(keyed('a=2', { baseOffset: 1 }))
    judge.event({ type: 'HighWatermarkMoved', partition: orders, highWatermark: 2 })
    judge.event({ type: 'CleaningBegun', partition: orders, endOffset: 2 })
    expect(judge.broken.filter((line) => line.startsWith('S19'))).toEqual([])
  })

  test('keep the last batch of their producer, without records if necessary', () => {
    const batches = [inTransaction('a=1', 0, 0), marker(1, 'COMMIT'), keyed('a=2', { baseOffset: 2 })]
    const emptied = emptiedBatch(batches[0]!, 0, crc32c)
    const judge = written(batches)
    expect(clean(judge, [emptied, ...of(batches, [1, 2])], 3)).toEqual([])
    judge.nowMs += RETENTION_MS
    expect(clean(judge, of(batches, [2]), 3)).toEqual([`${S19}: the last batch of producer 7, at 0, was removed`])
  })
})

describe('a batch', () => {
  const whole = keyed('a=1 b=2', { baseOffset: 5 })
  const emptied = emptiedBatch(whole, 0, crc32c)

  test('is the same without some of its records', () => {
    expect([sameBatch(whole, whole), sameBatch(whole, emptied), sameBatch(emptied, whole)]).toEqual([true, true, true])
  })

  test('is a different one at another offset, of another producer, or if a record differs', () => {
    const others = [keyed('a=1 b=3', { baseOffset: 5 }), keyed('a=1 b=2 c=3', { baseOffset: 5 })]
    expect(others.map((other) => sameBatch(whole, other))).toEqual([false, false])
    const elsewhere = [keyed('a=1 b=2', { baseOffset: 6 }), keyed('a=1 b=2', { baseOffset: 5, producerId: 3 })]
    expect(elsewhere.map((other) => sameBatch(other, emptied))).toEqual([false, false])
  })
})
