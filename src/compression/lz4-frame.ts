/**
 * LZ4 frames, as Kafka's clients write them: independent blocks, no content size, no checksum of blocks.
 *
 * ```
 * frame: [magic 04 22 4d 18][flags u8][block size u8][content size u64?][header checksum u8]
 *        ([block length u32, top bit: uncompressed][block][block checksum u32?])* [0 u32][content checksum u32?]
 * ```
 * Numbers are little-endian. Frames may be concatenated, with skippable frames between them, but Kafka reads only up to the
 * first empty block or end mark. As in Kafka, linked blocks and dictionaries are refused. All checksums are verified.
 * Source: lz4/lz4, `doc/lz4_Frame_format.md`; KIP-57 for the subset that Kafka uses.
 */

import type { Steps } from '../world/steps.ts'
import { compressLz4Block, decompressLz4Block, lz4BlockBound } from './lz4-block.ts'
import { malformed, Output } from './output.ts'
import { xxhash32, xxhash32InSteps } from './xxhash32.ts'

const MAGIC = 0x184d_2204
const SKIPPABLE_MAGIC = 0x184d_2a50
const FLAG = Object.freeze({ independent: 0x20, blockChecksum: 0x10, contentSize: 0x08, contentChecksum: 0x04 })
/** Version 1, independent blocks. */
const WRITTEN_FLAGS = 0x40 | FLAG.independent
/** Blocks of 64 KiB, as Kafka's producer chooses. */
const WRITTEN_BLOCK_SIZE = 0x40
const BLOCK_BYTES = 64 * 1024
const IS_STORED = 0x8000_0000

/** Compresses the input as one frame. */
export function compressLz4(input: Uint8Array): Uint8Array {
  const blocks = Math.ceil(input.length / BLOCK_BYTES)
  const limit = 15 + lz4BlockBound(input.length) + blocks * 32
  const output = new Output(limit, 32 + (input.length >>> 1))
  const header = Uint8Array.of(0x04, 0x22, 0x4d, 0x18, WRITTEN_FLAGS, WRITTEN_BLOCK_SIZE, 0)
  header[6] = headerChecksum(header, 4, 6)
  output.append(header, 0, header.length)
  for (let at = 0; at < input.length; at += BLOCK_BYTES) {
    const end = Math.min(input.length, at + BLOCK_BYTES)
    const sizeAt = output.length
    output.fill(0, 4)
    compressLz4Block(input, at, end, output)
    let size = output.length - sizeAt - 4
    if (size >= end - at) {
      output.length = sizeAt + 4
      output.append(input, at, end)
      size = end - at + IS_STORED
    }
    writeUint32(output.bytes, sizeAt, size)
  }
  output.fill(0, 4)
  return output.finish()
}

/** Decompresses all frames. Throws `CompressionError`. */
export function* decompressLz4(input: Uint8Array, output: Output): Steps<undefined> {
  const java = { readBytes: Number.POSITIVE_INFINITY }
  let at = 0
  do {
    const magic = readUint32(input, at)
    if (at > 0) output.isUnusual = true
    if (magic >= SKIPPABLE_MAGIC && magic < SKIPPABLE_MAGIC + 16) {
      at += 8 + readUint32(input, at + 4)
      if (at > input.length) throw malformed('a skippable LZ4 frame is cut short')
    } else if (magic === MAGIC) at = yield* readFrame(input, at, output, java)
    else throw malformed('the bytes do not begin an LZ4 frame')
    java.readBytes = Math.min(java.readBytes, output.length)
    yield
  } while (at < input.length)
  if (output.length > java.readBytes) output.flaw ??= 'LZ4 data follows the first frame or an empty block'
}

/** Decompresses the frame at `start`, and returns its end position. `java` has the size of the output at which Kafka stops. */
function* readFrame(input: Uint8Array, start: number, output: Output, java: { readBytes: number }): Steps<number> {
  if (input.length - start < 7) throw malformed('an LZ4 frame is cut short')
  const flags = input[start + 4]!
  const blockBytesMax = blockSize(input[start + 5]!)
  checkFlags(flags)
  const hasContentSize = (flags & FLAG.contentSize) !== 0
  const checksumAt = start + (hasContentSize ? 14 : 6)
  if (checksumAt >= input.length) throw malformed('an LZ4 frame is cut short')
  if (headerChecksum(input, start + 4, checksumAt) !== input[checksumAt]) {
    throw malformed('the header checksum of an LZ4 frame is wrong')
  }
  const from = output.length
  let at = checksumAt + 1
  for (;;) {
    const word = readUint32(input, at)
    at += 4
    if (word === 0) break
    const isStored = word >= IS_STORED
    const end = at + (isStored ? word - IS_STORED : word)
    if (end - at > blockBytesMax || end > input.length) throw malformed('an LZ4 block is cut short')
    if ((flags & FLAG.blockChecksum) !== 0) yield* checkHash(input, at, end, readUint32(input, end))
    const blockFrom = output.length
    if (isStored) output.append(input, at, end)
    else decompressLz4Block(input, at, end, output, blockBytesMax)
    at = end + ((flags & FLAG.blockChecksum) !== 0 ? 4 : 0)
    if (output.length === blockFrom) {
      output.isUnusual = true
      // Within a record, Kafka skips an empty block if that is compressed.
      if (isStored || blockFrom === 0) java.readBytes = Math.min(java.readBytes, blockFrom)
    }
    yield
  }
  const length = output.length - from
  if (hasContentSize && !isContentSize(input, start + 6, length)) throw malformed('the size of an LZ4 frame is wrong')
  if ((flags & FLAG.contentChecksum) === 0) return at
  yield* checkHash(output.bytes, from, output.length, readUint32(input, at))
  return at + 4
}

function checkFlags(flags: number): void {
  if (flags >>> 6 !== 1 || (flags & 2) !== 0) throw malformed(`LZ4 frame flags ${flags}`)
  if ((flags & FLAG.independent) === 0) throw malformed('an LZ4 frame whose blocks refer to one another')
  if ((flags & 1) !== 0) throw malformed('an LZ4 frame with a dictionary')
}

/** The maximum block size of a frame, in bytes. */
function blockSize(descriptor: number): number {
  const code = descriptor >>> 4
  if (code < 4 || code > 7 || (descriptor & 0x0f) !== 0) throw malformed(`LZ4 block size ${descriptor}`)
  return 1 << (8 + 2 * code)
}

function isContentSize(input: Uint8Array, at: number, length: number): boolean {
  return readUint32(input, at) + readUint32(input, at + 4) * 0x1_0000_0000 === length
}

function headerChecksum(bytes: Uint8Array, start: number, end: number): number {
  return (xxhash32(bytes, start, end) >>> 8) & 0xff
}

function* checkHash(bytes: Uint8Array, start: number, end: number, expected: number): Steps<void> {
  if ((yield* xxhash32InSteps(bytes, start, end)) !== expected) throw malformed('a checksum of an LZ4 frame is wrong')
}

function readUint32(bytes: Uint8Array, at: number): number {
  if (bytes.length - at < 4) throw malformed('an LZ4 frame is cut short')
  return (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0
}

function writeUint32(bytes: Uint8Array, at: number, value: number): void {
  for (let index = 0; index < 4; index++) bytes[at + index] = value >>> (8 * index)
}
