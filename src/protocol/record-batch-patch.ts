/**
 * The changes that a leader makes in place to a batch that it appends: offsets and epoch, and timestamps if the topic
 * uses LogAppendTime or the header's maximum is wrong.
 *
 * The batch must have passed `validateBatch`. The checksum covers the timestamps but not the offset or epoch, so it is
 * recomputed only if a timestamp changes. Source: KIP-98; KIP-32 for the timestamp types.
 */

import type { Crc32c } from '../compression/crc32c.ts'
import { assert } from '../world/assert.ts'
import { BATCH_ATTRIBUTE, BATCH_FIELD, batchAttributes, batchBytes, batchMaxTimestamp } from './record-batch.ts'

/** Gives the records their offsets, `baseOffset` for the first, and the batch its leader's epoch. */
export function assignOffsets(bytes: Uint8Array, at: number, baseOffset: number, leaderEpoch: number): void {
  assert(Number.isSafeInteger(baseOffset) && baseOffset >= 0, 'a base offset is a safe integer, 0 or more')
  writeInt64(bytes, at + BATCH_FIELD.baseOffset, baseOffset)
  writeInt32(bytes, at + BATCH_FIELD.leaderEpoch, leaderEpoch)
}

/** Makes `timestamp` (milliseconds since the Unix epoch) the timestamp of every record, as LogAppendTime. */
export function setLogAppendTime(bytes: Uint8Array, at: number, timestamp: number, crc32c: Crc32c): void {
  const attributes = batchAttributes(bytes, at) | BATCH_ATTRIBUTE.logAppendTime
  setTimestamps(bytes, at, attributes, timestamp, crc32c)
}

/** Sets the header's maximum timestamp, as Kafka silently does if a producer got it wrong. */
export function setMaxTimestamp(bytes: Uint8Array, at: number, timestamp: number, crc32c: Crc32c): void {
  setTimestamps(bytes, at, batchAttributes(bytes, at), timestamp, crc32c)
}

function setTimestamps(bytes: Uint8Array, at: number, attributes: number, max: number, crc32c: Crc32c): void {
  if (batchAttributes(bytes, at) === attributes && batchMaxTimestamp(bytes, at) === max) return
  writeInt16(bytes, at + BATCH_FIELD.attributes, attributes)
  writeInt64(bytes, at + BATCH_FIELD.maxTimestamp, max)
  writeCrc(bytes, at, crc32c)
}

/** Computes the checksum of the batch and stores it. */
export function writeCrc(bytes: Uint8Array, at: number, crc32c: Crc32c): void {
  const crc = crc32c(bytes, at + BATCH_FIELD.attributes, at + batchBytes(bytes, at))
  writeInt32(bytes, at + BATCH_FIELD.crc, crc)
}

/** Writes the low 16 bits of `value` at `at`. */
export function writeInt16(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >> 8
  bytes[at + 1] = value
}

/** Writes the low 32 bits of `value` at `at`. */
export function writeInt32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >> 24
  bytes[at + 1] = value >> 16
  bytes[at + 2] = value >> 8
  bytes[at + 3] = value
}

/** Writes a safe integer as an int64 at `at`. */
export function writeInt64(bytes: Uint8Array, at: number, value: number): void {
  assert(Number.isSafeInteger(value), 'an int64 is written from a safe integer')
  writeInt32(bytes, at, Math.floor(value / 0x1_0000_0000))
  writeInt32(bytes, at + 4, value)
}
