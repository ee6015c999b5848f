import { expect, test } from 'vitest'
import { batchPool, exampleValues, recordsPerBatch, valuesOfPool } from '../../../../src/bench/load/batch-pool.ts'
import { walkBatches } from '../../../../src/bench/load/batch-walk.ts'
import type { BatchShape } from '../../../../src/bench/load/load-jobs.ts'
import { validateBatch } from '../../../../src/protocol/record-batch-validation.ts'
import { nativeCodecs } from '../../../../src/real/codecs.ts'

const shape = (batchBytes: number, recordBytes = 1_000) => ({ codec: 'none' as const, batchBytes, recordBytes })
const values = new Map([100, 1_000].map((bytes) => [bytes, exampleValues(bytes)]))
const poolOf = (shape: BatchShape) => batchPool(shape, values.get(shape.recordBytes)!, 1_700_000_000_000)

test.each([0, 1_024, 4_096, 16_384, 262_144, 1_048_576])(
  'batches of %i bytes are as large as they can be and no larger',
  (batchBytes) => {
    for (const recordBytes of [100, 1_000]) {
      const records = recordsPerBatch(shape(batchBytes, recordBytes))
      const [batch] = poolOf(shape(batchBytes, recordBytes))
      expect(batch!.records).toBe(records)
      if (records > 1) expect(batch!.bytes.length).toBeLessThanOrEqual(batchBytes)
      expect(batch!.bytes.length).toBeGreaterThan(batchBytes - recordBytes * 1.2 - 100 - records * 10)
    }
  },
)

test('every batch of a pool is valid, and they differ from one another', () => {
  const pool = poolOf(shape(16_384))
  for (const { bytes } of pool) {
    expect(validateBatch(bytes, 0, bytes.length, nativeCodecs.crc32c, { isFromClient: true })).toBeUndefined()
    expect(walkBatches(bytes, () => undefined)).toBeUndefined()
  }
  expect(new Set(pool.map(({ crc }) => crc)).size).toBe(pool.length)
})

test.each(['gzip', 'snappy', 'lz4', 'zstd'] as const)('%s batches hold valid records in fewer bytes', (codec) => {
  for (const { bytes, plainBytes, records } of poolOf({ ...shape(16_384), codec }).slice(0, 3)) {
    const limits = { isFromClient: true, decompressor: nativeCodecs }
    expect(validateBatch(bytes, 0, bytes.length, nativeCodecs.crc32c, limits)).toBeUndefined()
    expect([records, bytes.length < plainBytes / 2]).toEqual([recordsPerBatch(shape(16_384)), true])
  }
})

test('one changed byte in the fetched data is detected', () => {
  const [batch] = poolOf(shape(1_024))
  const bytes = batch!.bytes.slice()
  bytes[200]! ^= 1
  expect(walkBatches(bytes, () => undefined)).toMatch(/damaged/)
})

test('a partial batch at the end of the fetched data is left for the next fetch', () => {
  const [batch] = poolOf(shape(1_024))
  const { bytes } = batch!
  const seen: number[] = []
  const two = new Uint8Array([...bytes, ...bytes.subarray(0, bytes.length - 1)])
  expect(walkBatches(two, (_offset, _crc, _records, size) => seen.push(size))).toBeUndefined()
  expect(seen).toEqual([bytes.length])
})

test('values of different sizes fill batches by their bytes, up to a number of records', () => {
  const mixed = [10, 700, 30, 2_000, 5].map((length) => new Uint8Array(length))
  const sizes = (recordsMax?: number) =>
    valuesOfPool(mixed, 1_024, recordsMax)
      .slice(0, 3)
      .map((values) => Buffer.concat(values).length)
  expect(sizes()).toEqual([740, 2_000, 745])
  expect(sizes(2)).toEqual([710, 30, 2_000])
})
