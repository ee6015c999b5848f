import { describe, expect, test } from 'vitest'
import { apis } from '../../../../src/protocol/apis.ts'
import { crc32c } from '../../../../src/protocol/crc32c.ts'
import { compressBatch } from '../../../../src/protocol/record-batch-compression.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
import { setLogAppendTime } from '../../../../src/protocol/record-batch-patch.ts'
import { simCodecs } from '../../../../src/sim/devices/sim-codecs.ts'
import { type BatchOfTest, batch, Judge } from './judge.ts'

/** A batch to which the broker gave that time. */
function stamped(of: BatchOfTest, timeMs: number): Uint8Array {
  const bytes = batch(of)
  setLogAppendTime(bytes, 0, timeMs, crc32c)
  return bytes
}

describe('S5: whose time a record has', () => {
  test("is the broker's at the append where the topic says so, and the producer is told it", () => {
    const judge = new Judge()
    judge.configure({ 'log.message.timestamp.type': 'LogAppendTime' })
    judge.append(stamped({ at: 0 }, judge.nowMs))
    judge.produced(batch({ at: 0 }), { baseOffset: 0, logAppendTimeMs: judge.nowMs })
    expect(judge.broken).toEqual([])
    judge.produced(batch({ at: 0 }), { baseOffset: 0, connection: 2 })
    expect(judge.broken).toEqual([
      'S5 timestamps: the producer of the batch at 0 of orders-0 received the append time -1, but the batch has LogAppendTime 1000000',
    ])
  })

  test("is not the producer's there, nor one of another moment", () => {
    const judge = new Judge()
    judge.configure({ 'log.message.timestamp.type': 'LogAppendTime' })
    judge.append(batch({ at: 0 }))
    judge.append(stamped({ at: 1 }, judge.nowMs - 5))
    expect(judge.broken).toEqual([
      'S5 timestamps: orders-0 uses LogAppendTime, but a batch with CreateTime was appended at 0',
      'S5 timestamps: orders-0 gave the batch at 1 the append time 999995 when its clock showed 1000000',
    ])
  })

  test("is the producer's elsewhere, and either while somebody changes it", () => {
    const judge = new Judge()
    judge.append(batch({ at: 0 }))
    judge.append(stamped({ at: 1 }, judge.nowMs))
    expect(judge.broken).toEqual([
      'S5 timestamps: orders-0 uses CreateTime, but a batch with LogAppendTime was appended at 1',
    ])
    judge.configure({ 'log.message.timestamp.type': 'LogAppendTime' }, false)
    judge.append(batch({ at: 2 }))
    judge.append(stamped({ at: 3 }, judge.nowMs))
    expect(judge.broken).toHaveLength(1)
  })

  test('is told of a repetition whatever its kind, as Kafka does', () => {
    const judge = new Judge()
    judge.append(batch({ at: 0, timestamp: 500 }))
    judge.produced(batch({ at: 0, timestamp: 500 }), { baseOffset: 0, logAppendTimeMs: 500 })
    expect(judge.broken).toEqual([])
    judge.produced(batch({ at: 0, timestamp: 500 }), { baseOffset: 0, logAppendTimeMs: 501 })
    expect(judge.broken[0]).toMatch(
      /^S5 timestamps: the producer of the batch at 0 of orders-0 received the append time 501, but the batch has CreateTime 500/,
    )
  })
})

describe('S5: the offset for a time', () => {
  const records = [1000, 3000, 2000].map((timestamp) => ({ timestamp, key: null, value: new Uint8Array(20) }))
  const packed = compressBatch(encodeBatch({ baseOffset: 0, leaderEpoch: 4, records }, crc32c), simCodecs, 'gzip')

  /** What the judge says of an answer, with a compressed batch at 0…2 and one with the broker's time, 5000, at 3…4. */
  const told = (soughtMs: number, offset: number, timestamp: number, leaderEpoch = -1, startOffset = 0) => {
    const judge = new Judge()
    judge.append(packed.slice())
    judge.configure({ 'log.message.timestamp.type': 'LogAppendTime' }, false)
    judge.nowMs = 5000
    judge.append(stamped({ at: 3, count: 2, timestamp: 10, leaderEpoch: 6 }, 5000))
    if (startOffset > 0) judge.event({ type: 'LogStartMoved', partition: 'orders-0', startOffset })
    judge.replica('orders-0').flushedEnd = 5
    judge.broken.length = 0
    const answer = { partitionIndex: 0, errorCode: 0, offset, timestamp, leaderEpoch }
    judge.said(
      apis.listOffsets,
      { topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, timestamp: soughtMs }] }] },
      { topics: [{ name: 'orders', partitions: [answer] }] },
    )
    return judge.broken
  }

  test.each([
    { soughtMs: 0, offset: 0, timestamp: 1000, epoch: 4 },
    { soughtMs: 1001, offset: 1, timestamp: 3000, epoch: 4 },
    { soughtMs: 3001, offset: 3, timestamp: 5000, epoch: 6 },
  ])('is the first record of $soughtMs or later: $offset', ({ soughtMs, offset, timestamp, epoch }) => {
    expect(told(soughtMs, offset, timestamp, epoch)).toEqual([])
    expect(told(soughtMs, offset + 1, timestamp)).toHaveLength(1)
    expect(told(soughtMs, offset, timestamp - 1)).toHaveLength(1)
    expect(told(soughtMs, offset, timestamp, epoch + 1)).toEqual([
      expect.stringMatching(new RegExp(`^S5 offsets for times: .* and the epoch there is ${epoch}$`)),
    ])
  })

  test('is none below the start of the log, and an answer that was overtaken by a deletion passes', () => {
    expect(told(0, 2, 2000, -1, 2)).toEqual([])
    expect(told(0, 4, 5000, -1, 4)).toEqual([])
    expect(told(0, 0, 1000, -1, 2)).toEqual([])
    expect(told(0, 3, 5000, -1, 2)).toHaveLength(1)
  })

  test("is no record's where none is as late", () => {
    expect(told(6000, 3, 5000)[0]).toMatch(
      /S5 offsets for times: a lookup of timestamp 6000 in orders-0 returned offset 3 with timestamp 5000 and epoch -1; no record has such a timestamp, and the epoch there is 6/,
    )
  })
})
