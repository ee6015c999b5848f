import { beforeEach, describe, expect, it } from 'vitest'
import { ProducerState } from '../../../../../src/broker/log/producers/producer-state.ts'
import { logRules } from '../../../../../src/broker/log/rules.ts'
import { batchOf } from '../../../../../src/properties/fixtures/log-fixture.ts'
import { type BatchHeader, readBatchHeader } from '../../../../../src/protocol/record-batch.ts'

const LAST = 2 ** 31 - 1

let state: ProducerState
let nextOffset: number

beforeEach(() => {
  state = new ProducerState(logRules)
  nextOffset = 0
})

/** A batch of producer 9. */
function batch(baseSequence: number, { records = 1, epoch = 0, timestamp = 1000 } = {}): BatchHeader {
  const values = Array.from({ length: records }, () => 'x')
  const bytes = batchOf({
    values,
    timestamp,
    producerId: 9,
    producerEpoch: epoch,
    baseSequence,
    baseOffset: nextOffset,
  })
  return readBatchHeader(bytes, 0)
}

function append(header: BatchHeader): void {
  expect(state.checkSequence(header)).toEqual({ kind: 'append' })
  state.remember(header)
  nextOffset = header.lastOffset + 1
}

const outOfOrder = { kind: 'refused', error: 'OUT_OF_ORDER_SEQUENCE_NUMBER' }

describe('batches of a producer', () => {
  it('are appended in the order of their sequence numbers', () => {
    append(batch(0, { records: 3 }))
    append(batch(3))
    append(batch(4, { records: 10 }))
    expect(state.checkSequence(batch(14))).toEqual({ kind: 'append' })
  })

  it('are refused after a gap', () => {
    append(batch(0, { records: 3 }))
    expect(state.checkSequence(batch(4))).toEqual(outOfOrder)
  })

  it('may begin with any number if the producer is not known', () => {
    append(batch(4711))
    append(batch(4712))
  })

  it('that repeat one of the last five are duplicates of it', () => {
    for (let sequence = 0; sequence < 6; sequence++) append(batch(sequence))
    for (let sequence = 1; sequence < 6; sequence++) {
      expect(state.checkSequence(batch(sequence))).toMatchObject({ kind: 'duplicate', batch: { lastOffset: sequence } })
    }
  })

  it('that repeat an older one are refused', () => {
    for (let sequence = 0; sequence < 6; sequence++) append(batch(sequence))
    expect(state.checkSequence(batch(0))).toEqual(outOfOrder)
  })

  it('that repeat only a part of one are refused', () => {
    append(batch(0, { records: 3 }))
    expect(state.checkSequence(batch(0, { records: 2 }))).toEqual(outOfOrder)
    expect(state.checkSequence(batch(2, { records: 1 }))).toEqual(outOfOrder)
  })

  it('wrap to 0 after the largest sequence number', () => {
    append(batch(LAST - 1, { records: 2 }))
    append(batch(0))
  })

  it('may wrap within a batch, and are recognised when repeated', () => {
    append(batch(LAST, { records: 3 }))
    expect(state.entries()[0]!.batches).toMatchObject([{ firstSequence: LAST, lastSequence: 1, offsetDelta: 2 }])
    expect(state.checkSequence(batch(LAST, { records: 3 }))).toMatchObject({ kind: 'duplicate' })
    append(batch(2))
  })
})

describe('epochs of a producer', () => {
  it('begin with sequence number 0', () => {
    append(batch(0, { records: 3 }))
    expect(state.checkSequence(batch(3, { epoch: 1 }))).toEqual(outOfOrder)
    append(batch(0, { epoch: 1 }))
    expect(state.entries()).toMatchObject([{ epoch: 1, batches: [{ lastSequence: 0 }] }])
  })

  it('fence earlier epochs, whatever their sequence number', () => {
    append(batch(0, { epoch: 1 }))
    for (const sequence of [0, 1, 5]) {
      expect(state.checkSequence(batch(sequence, { epoch: 0 }))).toEqual({
        kind: 'refused',
        error: 'INVALID_PRODUCER_EPOCH',
      })
    }
  })

  it('do not treat a batch of an earlier epoch as a duplicate', () => {
    append(batch(0))
    append(batch(0, { epoch: 1 }))
    append(batch(1, { epoch: 1 }))
    expect(state.checkSequence(batch(0, { epoch: 1 }))).toMatchObject({ kind: 'duplicate', batch: { lastOffset: 1 } })
  })
})

describe('the producer state', () => {
  it('leaves out producers that are not idempotent, and markers that compaction has emptied', () => {
    state.remember(readBatchHeader(batchOf(), 0))
    state.remember(
      readBatchHeader(batchOf({ producerId: 9, producerEpoch: 0, isTransactional: true, isControl: true }), 0),
    )
    expect(state.size).toBe(0)
  })

  it('is forgotten once a producer has been silent for long enough', () => {
    append(batch(0, { timestamp: 1000 }))
    state.expire(1099, 100)
    expect(state.size).toBe(1)
    state.expire(1100, 100)
    expect(state.size).toBe(0)
  })

  it('is replaced by a restored state', () => {
    append(batch(0))
    state.restore([])
    expect(state.entries()).toEqual([])
  })
})

describe('a transaction', () => {
  const write = (producerId: number, offset: number, { epoch = 0, isTransactional = true, baseSequence = 0 } = {}) =>
    state.remember(
      readBatchHeader(
        batchOf({ producerId, producerEpoch: epoch, baseSequence, isTransactional, baseOffset: offset }),
        0,
      ),
    )
  const end = (producerId: number, offset: number, { epoch = 0, coordinatorEpoch = 5, isAborted = false } = {}) => {
    const marker = batchOf({ producerId, producerEpoch: epoch, isControl: true, baseOffset: offset })
    const ended = state.transactionEndedBy(readBatchHeader(marker, 0))
    state.remember(readBatchHeader(marker, 0), { isAborted, coordinatorEpoch, timestamp: 2000 })
    return ended
  }
  const firstOffsets = () => state.entries().map((entry) => entry.currentTransactionFirstOffset)

  it('opens with its first record, and ends with its marker', () => {
    write(9, 10)
    write(9, 11, { baseSequence: 1 })
    expect(firstOffsets()).toEqual([10])
    expect(end(9, 12)).toEqual({ producerId: 9, firstOffset: 10, lastOffset: 12, lastStableOffset: 13 })
    expect(state.entries()).toMatchObject([{ epoch: 0, coordinatorEpoch: 5, lastTimestamp: 2000, batches: [{}, {}] }])
    expect(firstOffsets()).toEqual([-1])
  })

  it('without records leaves only its coordinator epoch', () => {
    expect(end(9, 10)).toBeUndefined()
    expect(state.entries()).toMatchObject([{ producerId: 9, batches: [], coordinatorEpoch: 5, lastTimestamp: 2000 }])
    expect(state.firstUnstableOffset(0)).toBeUndefined()
  })

  it('of another producer that is still open sets the last stable offset', () => {
    write(9, 10)
    write(8, 11)
    write(7, 12)
    expect(end(9, 13)).toMatchObject({ lastStableOffset: 11 })
    expect(end(7, 14)).toMatchObject({ lastStableOffset: 11 })
  })

  it('ends the epoch of its producer if the coordinator raised it, and the next begins with sequence 0', () => {
    write(9, 10)
    end(9, 11, { epoch: 1 })
    expect(state.entries()).toMatchObject([{ epoch: 1, batches: [] }])
    const next = (baseSequence: number) =>
      state.checkSequence(readBatchHeader(batchOf({ producerId: 9, producerEpoch: 1, baseSequence }), 0))
    expect(next(1)).toEqual(outOfOrder)
    expect(next(0)).toEqual({ kind: 'append' })
  })

  it('keeps its producer from being forgotten while it is open', () => {
    write(9, 10)
    state.expire(2 ** 50, 1)
    expect(state.size).toBe(1)
    end(9, 11)
    state.expire(2 ** 50, 1)
    expect(state.size).toBe(0)
  })

  it('is not stable before the high watermark has passed its marker', () => {
    write(9, 10)
    write(8, 11)
    end(8, 12)
    end(9, 13)
    write(8, 14)
    expect([11, 13, 14, 15].map((highWatermark) => state.firstUnstableOffset(highWatermark))).toEqual([10, 10, 14, 14])
  })

  it('that ended never becomes stable too early, even if more have ended than are tracked', () => {
    const count = 5000
    for (let index = 0; index < count; index++) {
      write(9, 10 * index)
      end(9, 10 * index + 5)
    }
    expect(state.firstUnstableOffset(0)).toBe(0)
    for (let index = 0; index < count; index += 7) {
      expect(state.firstUnstableOffset(10 * index + 5)).toBeLessThanOrEqual(10 * index)
    }
    expect(state.firstUnstableOffset(10 * (count - 1))).toBe(10 * (count - 1))
    expect(state.firstUnstableOffset(10 * count)).toBeUndefined()
  })
})
