import { describe, expect, test } from 'vitest'
import { crc32c } from '../../../../src/compression/crc32c.ts'
import { encodeEndTxnMarker } from '../../../../src/protocol/control-records.ts'
import { assignOffsets, setLogAppendTime } from '../../../../src/protocol/record-batch-patch.ts'
import { type BatchOfTest, batch, Judge } from './judge.ts'

/** A batch to which the broker gave that time. */
function stamped(of: BatchOfTest, timeMs: number): Uint8Array {
  const bytes = batch(of)
  setLogAppendTime(bytes, 0, timeMs, crc32c)
  return bytes
}

describe('S5: the timestamp of a record', () => {
  test("is the broker's time of the append with LogAppendTime, and the producer receives it", () => {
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

  test("is neither the producer's nor that of another moment with LogAppendTime", () => {
    const judge = new Judge()
    judge.configure({ 'log.message.timestamp.type': 'LogAppendTime' })
    judge.append(batch({ at: 0 }))
    judge.append(stamped({ at: 1 }, judge.nowMs - 5))
    expect(judge.broken).toEqual([
      'S5 timestamps: orders-0 uses LogAppendTime, but a batch with CreateTime was appended at 0',
      'S5 timestamps: orders-0 gave the batch at 1 the append time 999995 when its clock showed 1000000',
    ])
  })

  test("is the producer's with CreateTime, and may be either while the setting changes", () => {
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

  test("is a later marker's for a retry, only if the log was loaded with that marker after the batch", () => {
    const judge = new Judge()
    const marker = (offset: number, timestamp: number): Uint8Array => {
      const ended = { type: 'ABORT', producerId: 7, producerEpoch: 0, coordinatorEpoch: 0, timestamp } as const
      const bytes = encodeEndTxnMarker(ended, crc32c)
      assignOffsets(bytes, 0, offset, 0)
      return bytes
    }
    const accepts = (logAppendTimeMs: number): boolean => {
      const before = judge.broken.filter((each) => each.startsWith('S5 timestamps')).length
      judge.produced(batch({ at: 0, producer: 7, timestamp: 500 }), { baseOffset: 0, logAppendTimeMs })
      return judge.broken.filter((each) => each.startsWith('S5 timestamps')).length === before
    }
    judge.append(batch({ at: 0, producer: 7, timestamp: 500 }))
    judge.loaded(1)
    judge.append(marker(1, 600))
    expect(accepts(600)).toBe(false)
    judge.append(batch({ at: 2, producer: 7, sequence: 1 }))
    judge.append(marker(3, 700))
    judge.loaded(4)
    expect([accepts(600), accepts(700)]).toEqual([true, false])
    // A snapshot caps the timestamps of earlier batches at the producer's last one.
    judge.append(marker(4, 400))
    expect(accepts(400)).toBe(false)
    judge.loaded(5)
    expect(accepts(400)).toBe(true)
  })

  test('is returned for a duplicate whatever its type, as in Kafka', () => {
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
