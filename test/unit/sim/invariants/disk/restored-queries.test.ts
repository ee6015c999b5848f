import { expect, test } from 'vitest'
import { crc32c } from '../../../../../src/compression/crc32c.ts'
import { encodeBatch } from '../../../../../src/protocol/record-batch-encode.ts'
import { emptiedBatch } from '../../../../../src/protocol/record-batch-selection.ts'
import { Batch } from '../../../../../src/sim/facts/batch.ts'
import type { LogQuery } from '../../../../../src/sim/faults/backup/log-queries.ts'
import { checkQueries } from '../../../../../src/sim/invariants/disk/restored/queries.ts'
import { concatenated } from '../judge.ts'

/** One record in each batch, with these timestamps. Compaction has emptied the batch at 2, and a segment begins at 3. */
const stored = [30, 10, 90, 20, 20].map((timestamp, baseOffset) => {
  const bytes = encodeBatch({ baseOffset, records: [{ timestamp, key: null, value: Uint8Array.of(1) }] }, crc32c)
  return baseOffset === 2 ? emptiedBatch(bytes, 0, crc32c) : bytes
})
const segments = [0, 3].map((baseOffset) => ({
  baseOffset,
  garbageBytes: 0,
  afterGarbage: [],
  batches: stored.slice(baseOffset, baseOffset + 3).map((bytes) => Object.assign(new Batch(bytes), { position: 0 })),
}))
const size = stored[0]!.length
const bytesAt = (offsets?: number[]) => offsets && concatenated(...offsets.map((offset) => stored[offset]!))
const check = (query: object, startOffset = 0) =>
  checkQueries({ queries: [query as LogQuery], startOffset, hasReadFailed: false }, segments)

test.each([
  [{}, [0, 1, 2], [0, 1, 2, 3]],
  [{ upTo: 1 }, [0], [0, 1]],
  [{ maxBytes: 2 * size }, [0, 1], [0]],
  [{ maxBytes: size - 1 }, [], [0]],
  [{ maxBytes: 1, atLeastOne: true }, [0], [1]],
  [{ offset: 2 }, [2], [3, 4]],
  [{ offset: 2, skipsEmptyBatches: true }, [3, 4], [2]],
  [{ offset: 2, skipsEmptyBatches: true, upTo: 3 }, [2], []],
])('a read with %j returns the batches %j, and not %j', (limits, right, wrong) => {
  const read = { offset: 0, upTo: 5, maxBytes: 1000, atLeastOne: false, ...limits }
  expect(check({ kind: 'read', read, bytes: bytesAt(right) })).toBe(true)
  expect(check({ kind: 'read', read, bytes: bytesAt(wrong) })).toContain('which are not the batches')
})

test.each([
  [{}, [0], undefined],
  [{ upTo: 1 }, undefined, [0, 1]],
  [{ bytesMin: size + 1 }, [0, 1], [0]],
  [{ offset: 2 }, undefined, [2]],
])('a stream with %j may have the batches %j, but not %j', (limits, right, wrong) => {
  const search = { offset: 0, upTo: 5, bytesMin: 1, bytesMax: 1000, ...limits }
  expect(check({ kind: 'stream', search, bytes: bytesAt(right) })).toBe(true)
  expect(check({ kind: 'stream', search, bytes: bytesAt(wrong) })).toContain('which are not the batches')
})

test.each([
  [20, 0, { offset: 0, timestamp: 30 }],
  [20, 1, { offset: 3, timestamp: 20 }],
  [31, 0, undefined],
  ['max', 1, { offset: 3, timestamp: 20 }],
])('a search for the time %s from offset %i finds %j', (timestamp, start, found) => {
  expect(check({ kind: 'time', timestamp, found }, start)).toBe(true)
  expect(check({ kind: 'time', timestamp, found: { offset: 4, timestamp: 20 } }, start)).toContain('finds 4')
})
