/** Batches that are short, but take much work. Each has about `bytes` of records. */

import { BATCH_FIELD, BATCH_HEADER_BYTES, LOG_OVERHEAD } from '../../../src/protocol/record-batch.ts'
import { compressBatch, recompressedBatch } from '../../../src/protocol/record-batch-compression.ts'
import { encodeBatch, varintBytes, writeVarint } from '../../../src/protocol/record-batch-encode.ts'
import { writeInt32 } from '../../../src/protocol/record-batch-patch.ts'
import { nativeCodecs } from '../../../src/real/codecs.ts'
import type { CompressionCodec } from '../../../src/world/codecs.ts'
import { bytesOf, littleEndian, skippable } from './odd-streams.ts'

export const COSTLY_TIMESTAMP = 1_700_000_000_000

const { crc32c } = nativeCodecs
const key = Uint8Array.of(1)

function plainBatch(records: readonly { readonly key: Uint8Array; readonly value: Uint8Array }[]): Uint8Array {
  return encodeBatch(
    { baseOffset: 0, records: records.map((record) => ({ timestamp: COSTLY_TIMESTAMP, ...record })) },
    crc32c,
  )
}

/** `write` fills in the records from `at` on, and returns their end. */
function written(count: number, bytesMax: number, write: (batch: Uint8Array, at: number) => number): Uint8Array {
  const batch = new Uint8Array(BATCH_HEADER_BYTES + bytesMax)
  batch.set(plainBatch([{ key, value: key }]).subarray(0, BATCH_HEADER_BYTES))
  const end = write(batch, BATCH_HEADER_BYTES)
  writeInt32(batch, BATCH_FIELD.batchLength, end - LOG_OVERHEAD)
  writeInt32(batch, BATCH_FIELD.recordCount, count)
  writeInt32(batch, BATCH_FIELD.lastOffsetDelta, count - 1)
  return batch.subarray(0, end)
}

/** Uncompressed, and without a valid checksum. */
export const costlyRecords = {
  zeros: (bytes: number) => plainBatch(Array(100).fill({ key, value: new Uint8Array(Math.floor(bytes / 100)) })),
  'long keys': (bytes: number) => plainBatch(Array(2).fill({ key: new Uint8Array(bytes >>> 1), value: key })),
  'tiny records': (bytes: number) => {
    const count = Math.floor(bytes / 10)
    return written(count, bytes, (batch, start) => {
      let at = start
      // The key, the value and the other fields are zeros.
      for (let index = 0; index < count; index++)
        at = writeVarint(batch, writeVarint(batch, at, 5 + varintBytes(index)) + 2, index) + 3
      return at
    })
  },
  'tiny headers': (bytes: number) => {
    const count = bytes >>> 1
    return written(1, bytes + 20, (batch, at) => {
      const countAt = writeVarint(batch, at, 5 + varintBytes(count) + 2 * count) + 5
      return writeVarint(batch, countAt, count) + 2 * count
    })
  },
} as const

export function costlyBatch(kind: keyof typeof costlyRecords, codec: CompressionCodec, bytes: number): Uint8Array {
  return compressBatch(costlyRecords[kind](bytes), nativeCodecs, codec)
}

/** Puts this many empty blocks before the data. */
export function withEmptyBlocks(batch: Uint8Array, codec: CompressionCodec, count: number): Uint8Array {
  const stream = batch.subarray(BATCH_HEADER_BYTES)
  const repeated = (bytes: readonly number[], times = count) => Buffer.alloc(bytes.length * times, Buffer.from(bytes))
  const streams = {
    // Four blocks with the fixed codes fill five bytes.
    gzip: () => [stream.subarray(0, 10), repeated([0x02, 0x08, 0x20, 0x80, 0x00], count >>> 2), stream.subarray(10)],
    snappy: () => [stream.subarray(0, 16), repeated([0, 0, 0, 1, 0]), stream.subarray(16)],
    // Kafka refuses an empty first block, so these come last.
    lz4: () => [stream.subarray(0, -4), repeated([...littleEndian(1), 0]), stream.subarray(-4)],
    zstd: () => [bytesOf(littleEndian(0xfd2f_b528), [0, 0]), repeated([0, 0, 0]), bytesOf([1, 0, 0]), stream],
  }
  return recompressedBatch(batch, Buffer.concat(streams[codec]()), codec, crc32c)
}

/** Appends something harmless that only the portable decoders read. */
export function withUnusualEnd(batch: Uint8Array, codec: CompressionCodec): Uint8Array {
  const stream = batch.subarray(BATCH_HEADER_BYTES)
  const ends = { gzip: Uint8Array.of(0), snappy: stream.subarray(0, 16), lz4: skippable, zstd: skippable }
  return recompressedBatch(batch, Buffer.concat([stream, ends[codec]]), codec, crc32c)
}
