import { describe, expect, it } from 'vitest'
import { COMPRESSIONS, type Compression, readBatchHeader } from '../../../src/protocol/record-batch.ts'
import { compressBatch, decompressBatch } from '../../../src/protocol/record-batch-compression.ts'
import { type BatchInput, encodeBatch } from '../../../src/protocol/record-batch-encode.ts'
import { assignOffsets, setLogAppendTime } from '../../../src/protocol/record-batch-patch.ts'
import { emptiedBatch, type Selection, selectRecords } from '../../../src/protocol/record-batch-selection.ts'
import { checkBatchFrame } from '../../../src/protocol/record-batch-validation.ts'
import { decodeRecords } from '../../../src/protocol/records.ts'
import { simCodecs } from '../../../src/sim/devices/sim-codecs.ts'
import { finished } from '../../../src/world/steps.ts'
import { portableJobCodecs } from '../../support/broker/stored-batch.ts'

const HORIZON = 1_800_000_000_000
const key = (text: string) => new TextEncoder().encode(text)

/** Records at offsets 100 to 104, those with these indexes without a value. */
function batchOf(tombstones: readonly number[] = [], more: Partial<BatchInput> = {}): Uint8Array {
  const records = Array.from({ length: 5 }, (_, index) => ({
    timestamp: 1_700_000_000_000 + 10 * (index % 3),
    key: key(`key ${index}`),
    value: tombstones.includes(index) ? null : key(`value ${index}`),
    headers: [{ key: 'h', value: key(String(index)) }],
  }))
  const producer = { producerId: 7, producerEpoch: 3, baseSequence: 40 }
  const batch = encodeBatch({ baseOffset: 0, ...producer, records, ...more }, simCodecs.crc32c)
  assignOffsets(batch, 0, 100, 9)
  return batch
}

const keeping = (indexes: readonly number[], isMarkerToGo = false) => ({
  keeps: ({ index }: { readonly index: number }) => indexes.includes(index),
  deleteHorizon: HORIZON,
  isMarkerToGo,
})

function select(bytes: Uint8Array, at: number, selection: Selection) {
  return finished(selectRecords(bytes, at, selection, { codecs: portableJobCodecs, crc32c: simCodecs.crc32c }))
}

function recordsOf(batch: Uint8Array) {
  const plain = decompressBatch(batch, 0, simCodecs)
  if (!(plain instanceof Uint8Array)) throw plain
  return decodeRecords(plain, 0)
}

describe('a batch without some of its records', () => {
  it.each(COMPRESSIONS)('keeps the other records and its offsets, compressed with %s', (codec: Compression) => {
    const plain = batchOf()
    const batch = codec === 'none' ? plain : compressBatch(plain, simCodecs, codec)
    // Bytes before and behind it are none of its.
    const within = Uint8Array.of(1, 2, 3, ...batch, 4, 5)
    const selected = select(within, 3, keeping([1, 2, 4]))!
    expect(checkBatchFrame(selected, 0, selected.length, simCodecs.crc32c)).toBeUndefined()
    expect(recordsOf(selected)).toEqual(recordsOf(batch).filter(({ offset }) => [101, 102, 104].includes(offset)))
    const { sizeBytes: _size, crc: _crc, maxTimestamp, recordCount, ...place } = readBatchHeader(selected, 0)
    expect(readBatchHeader(batch, 0)).toMatchObject(place)
    expect([maxTimestamp, recordCount]).toEqual([1_700_000_000_020, 3])
  })

  it('is the same bytes if all stay, and nothing if none does', () => {
    const batch = batchOf()
    expect(select(batch, 0, keeping([0, 1, 2, 3, 4]))!.buffer).toBe(batch.buffer)
    expect(select(batch, 0, keeping([]))).toBeUndefined()
  })

  it('gets a delete horizon with the first tombstone that stays, and keeps it', () => {
    const batch = batchOf([2])
    const first = select(batch, 0, keeping([0, 2, 3]))!
    expect(readBatchHeader(first, 0)).toMatchObject({ attributes: 0x40, baseTimestamp: HORIZON, recordCount: 3 })
    expect(recordsOf(first)).toEqual(recordsOf(batch).filter((_, index) => [0, 2, 3].includes(index)))
    const second = select(first, 0, { ...keeping([0, 1]), deleteHorizon: HORIZON + 1 })!
    expect(readBatchHeader(second, 0)).toMatchObject({ attributes: 0x40, baseTimestamp: HORIZON, recordCount: 2 })
    expect(recordsOf(second)).toEqual(recordsOf(batch).filter((_, index) => [0, 2].includes(index)))
  })

  it('gets a delete horizon for a removable marker, but not for a tombstone that is removed at once', () => {
    const marked = select(batchOf(), 0, keeping([0, 1, 2, 3, 4], true))!
    expect(readBatchHeader(marked, 0)).toMatchObject({ attributes: 0x40, baseTimestamp: HORIZON, recordCount: 5 })
    const without = select(batchOf([2]), 0, keeping([0]))!
    expect(readBatchHeader(without, 0)).toMatchObject({ attributes: 0, recordCount: 1 })
  })

  it('gets no delete horizon if its timestamps could not be encoded relative to it', () => {
    const records = [{ timestamp: Number.MAX_SAFE_INTEGER, key: key('a'), value: null }]
    const batch = batchOf([], { records })
    expect(select(batch, 0, keeping([0]))).toEqual(batch)
  })

  it('keeps the time of its append', () => {
    const batch = batchOf([1])
    setLogAppendTime(batch, 0, 1_750_000_000_000, simCodecs.crc32c)
    const selected = select(batch, 0, keeping([1, 3]))!
    expect(recordsOf(selected).map(({ timestamp }) => timestamp)).toEqual([1_750_000_000_000, 1_750_000_000_000])
    expect(readBatchHeader(selected, 0)).toMatchObject({ attributes: 0x48, maxTimestamp: 1_750_000_000_000 })
  })

  it('that is emptied keeps its offsets and its producer fields', () => {
    const batch = compressBatch(batchOf([1], { isTransactional: true }), simCodecs, 'lz4')
    const emptied = emptiedBatch(Uint8Array.of(0, ...batch), 1, simCodecs.crc32c)
    expect(checkBatchFrame(emptied, 0, emptied.length, simCodecs.crc32c)).toBeUndefined()
    expect(readBatchHeader(emptied, 0)).toMatchObject({
      baseOffset: 100,
      lastOffset: 104,
      leaderEpoch: 9,
      producerId: 7,
      producerEpoch: 3,
      baseSequence: 40,
      recordCount: 0,
      sizeBytes: 61,
      baseTimestamp: -1,
      maxTimestamp: 1_700_000_000_020,
      attributes: 0x10,
    })
    expect(decodeRecords(emptied, 0)).toEqual([])
  })

  it.each([
    ['damaged', (batch: Uint8Array) => batch.fill(0xff, 61, 64)],
    ['compressed in an unknown way', (batch: Uint8Array) => batch.fill(7, 22, 23)],
  ])('cannot be made if its records are %s', (_how, damage) => {
    const batch = batchOf()
    damage(batch)
    expect(() => select(batch, 0, keeping([0]))).toThrow()
  })
})
