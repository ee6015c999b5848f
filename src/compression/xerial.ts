/**
 * Snappy as Kafka's clients frame it: the stream of Java's snappy library (xerial), or one bare block.
 *
 * ```
 * stream: [82 "SNAPPY" 00][version i32 = 1][compatible version i32 = 1] ([block length i32][block])*
 * ```
 * Numbers are big-endian. Java's producer writes the stream, librdkafka the bare block; both are read. A header may
 * repeat between blocks if streams were concatenated. Google's framing is not supported, because no Kafka client writes it.
 * Source: xerial/snappy-java, `SnappyOutputStream`.
 */

import type { Steps } from '../world/steps.ts'
import { malformed, Output } from './output.ts'
import { compressSnappyBlock, decompressSnappyBlock, snappyBlockBound } from './snappy-block.ts'

/** Bytes of a stream's header. */
const HEADER_BYTES = 16
/** The input size of one block, as in Kafka's producer. */
const XERIAL_BLOCK_BYTES = 32 * 1024

const header = [0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0, 0, 0, 0, 1, 0, 0, 0, 1]
const magicBytes = 8

/** Compresses the input as a stream of blocks. */
export function compressXerial(input: Uint8Array): Uint8Array {
  const blocks = Math.ceil(input.length / XERIAL_BLOCK_BYTES)
  const bound = HEADER_BYTES + blocks * (4 + snappyBlockBound(XERIAL_BLOCK_BYTES))
  const output = new Output(bound, Math.min(bound, HEADER_BYTES + 4 + snappyBlockBound(input.length)))
  output.append(Uint8Array.from(header), 0, HEADER_BYTES)
  for (let at = 0; at < input.length; at += XERIAL_BLOCK_BYTES) {
    const lengthAt = output.length
    output.fill(0, 4)
    compressSnappyBlock(input, at, Math.min(input.length, at + XERIAL_BLOCK_BYTES), output)
    const length = output.length - lengthAt - 4
    for (let index = 0; index < 4; index++) output.bytes[lengthAt + index] = length >>> (24 - 8 * index)
  }
  return output.finish()
}

/** Decompresses a stream or a bare block. Throws `CompressionError`. */
export function* decompressXerial(input: Uint8Array, output: Output): Steps<undefined> {
  if (!hasMagic(input, 0)) return void (yield* decompressSnappyBlock(input, 0, input.length, output))
  let at = HEADER_BYTES
  while (at < input.length) {
    if (hasMagic(input, at)) {
      // Kafka checks the version of every header but the first, and librdkafka reads only the first.
      if (readInt32(input, at + magicBytes) < 1) output.flaw ??= 'a snappy stream has a version below 1'
      output.isUnusual = true
      at += HEADER_BYTES
      yield
      continue
    }
    if (input.length - at < 4) throw malformed('a snappy stream is cut short')
    const length = readInt32(input, at)
    at += 4
    if (length < 0 || length > input.length - at) throw malformed(`a snappy block of ${length} bytes is cut short`)
    const from = output.length
    yield* decompressSnappyBlock(input, at, at + length, output)
    if (output.length === from) output.isUnusual = true
    at += length
  }
}

function readInt32(input: Uint8Array, at: number): number {
  return (input[at]! << 24) | (input[at + 1]! << 16) | (input[at + 2]! << 8) | input[at + 3]!
}

function hasMagic(input: Uint8Array, at: number): boolean {
  if (input.length - at < HEADER_BYTES) return false
  for (let index = 0; index < magicBytes; index++) if (input[at + index] !== header[index]) return false
  return true
}
