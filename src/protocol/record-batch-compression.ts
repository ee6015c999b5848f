/**
 * Compressed record batches, which have the usual header followed by all records in one compressed stream.
 *
 * To read one, it is converted to an uncompressed batch. Offsets, timestamps and producer fields are the same in both
 * forms. The caller supplies the codecs (`Codecs` of a world). Source: KIP-98; KIP-110 for zstd.
 */

import type { Crc32c } from '../compression/crc32c.ts'
import { assert } from '../world/assert.ts'
import { type Codecs, CompressionError, DECOMPRESSED_BYTES_MAX, type Decompressed } from '../world/codecs.ts'
import type { JobCodecs } from '../world/lanes.ts'
import type { Steps } from '../world/steps.ts'
import {
  BATCH_ATTRIBUTE,
  BATCH_FIELD,
  BATCH_HEADER_BYTES,
  batchAttributes,
  batchBytes,
  batchCompression,
  COMPRESSIONS,
  type Compression,
  LOG_OVERHEAD,
} from './record-batch.ts'
import { writeCrc, writeInt16, writeInt32 } from './record-batch-patch.ts'

/** The part of a world's codecs that reading compressed batches needs. */
export type Decompressor = Pick<Codecs, 'decompress'>

/**
 * Returns the complete batch at `at` as an uncompressed batch at position 0: a view if it was not compressed, and
 * otherwise a new array whose checksum is invalid. Errors: those of the codec; `MALFORMED` for an unknown codec.
 */
export function decompressBatch(
  bytes: Uint8Array,
  at: number,
  codecs: Decompressor,
  outputLimit = DECOMPRESSED_BYTES_MAX,
): Uint8Array | CompressionError {
  if (batchCompression(bytes, at) === 'none') return bytes.subarray(at, at + batchBytes(bytes, at))
  const records = decompressRecords(bytes, at, codecs, { outputLimit, isBorrowed: true })
  return records instanceof CompressionError ? records : withRecords(bytes, at, records, 'none')
}

/**
 * Decompresses only the records of the complete batch at `at`. `isBorrowed`: see `Codecs`. Errors: as
 * `decompressBatch`.
 */
export function decompressRecords(
  bytes: Uint8Array,
  at: number,
  codecs: Decompressor,
  { outputLimit = DECOMPRESSED_BYTES_MAX, isBorrowed = false } = {},
): Uint8Array | CompressionError {
  const compression = batchCompression(bytes, at)
  assert(compression !== 'none', 'only compressed batches are decompressed')
  if (compression === undefined) return unknownCodec()
  const end = at + batchBytes(bytes, at)
  return codecs.decompress(compression, bytes.subarray(at + BATCH_HEADER_BYTES, end), outputLimit, isBorrowed)
}

/**
 * Decompresses the records of the complete batch at `at` into a new array for a `RecordCursor`. Returns undefined if
 * the batch is not compressed. @throws {CompressionError} as `decompressBatch` does.
 */
export function plainRecords(bytes: Uint8Array, at: number, codecs: Decompressor): Uint8Array | undefined {
  if (batchCompression(bytes, at) === 'none') return undefined
  const records = decompressRecords(bytes, at, codecs)
  if (records instanceof CompressionError) throw records
  return records
}

/** Like `plainRecords`, for a job. It returns errors, and the job's lane then suits the records, compressed or not. */
export function* recordsInSteps(
  bytes: Uint8Array,
  at: number,
  codecs: JobCodecs,
): Steps<Decompressed | CompressionError | undefined> {
  const compression = batchCompression(bytes, at)
  const size = batchBytes(bytes, at)
  if (compression === undefined) return unknownCodec()
  if (compression === 'none') return void (yield* codecs.reserve(size))
  return yield* codecs.decompress(compression, bytes.subarray(at + BATCH_HEADER_BYTES, at + size))
}

function unknownCodec(): CompressionError {
  return new CompressionError('MALFORMED', 'the records use an unknown compression codec')
}

/**
 * Compresses the uncompressed batch at position 0 into an array from `allocate`, with a valid checksum. Like any newly
 * written batch, the result has no delete horizon and no unused attribute bits.
 */
export function compressBatch(
  batch: Uint8Array,
  codecs: Codecs,
  compression: Compression,
  level?: number,
  allocate = newBytes,
): Uint8Array {
  assert(batchCompression(batch, 0) === 'none', 'a batch is compressed once')
  const records = batch.subarray(BATCH_HEADER_BYTES, batchBytes(batch, 0))
  const stored = compression === 'none' ? records : codecs.compress(compression, records, level, true)
  return asNewBatch(withRecords(batch, 0, stored, compression, allocate), codecs.crc32c)
}

/** Returns a copy of the batch at position 0 whose records are `stored`, which have this compression. See `compressBatch`. */
export function recompressedBatch(
  batch: Uint8Array,
  stored: Uint8Array,
  compression: Compression,
  crc32c: Crc32c,
): Uint8Array {
  return asNewBatch(withRecords(batch, 0, stored, compression), crc32c)
}

function asNewBatch(batch: Uint8Array, crc32c: Crc32c): Uint8Array {
  const { compression, logAppendTime, transactional, control } = BATCH_ATTRIBUTE
  const kept = batchAttributes(batch, 0) & (compression | logAppendTime | transactional | control)
  writeInt16(batch, BATCH_FIELD.attributes, kept)
  writeCrc(batch, 0, crc32c)
  return batch
}

function newBytes(length: number): Uint8Array {
  return new Uint8Array(length)
}

function withRecords(
  bytes: Uint8Array,
  at: number,
  records: Uint8Array,
  compression: Compression,
  allocate = newBytes,
): Uint8Array {
  const batch = allocate(BATCH_HEADER_BYTES + records.length)
  batch.set(bytes.subarray(at, at + BATCH_HEADER_BYTES))
  batch.set(records, BATCH_HEADER_BYTES)
  writeInt32(batch, BATCH_FIELD.batchLength, batch.length - LOG_OVERHEAD)
  const others = batchAttributes(bytes, at) & ~BATCH_ATTRIBUTE.compression
  writeInt16(batch, BATCH_FIELD.attributes, others | COMPRESSIONS.indexOf(compression))
  return batch
}
