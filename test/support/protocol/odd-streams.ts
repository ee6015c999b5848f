/**
 * Compressed streams that no Kafka client writes, each with what a broker does with it. `test/compatibility/odd-streams.night.test.ts`
 * checks the table against Apache Kafka 4.4, its consumer and kcat.
 */

import { crc32, deflateRawSync } from 'node:zlib'
import { crc32c } from '../../../src/compression/crc32c.ts'
import { compressPortably } from '../../../src/compression/portable-codecs.ts'
import { xxhash32 } from '../../../src/compression/xxhash32.ts'
import { xxhash64 } from '../../../src/compression/xxhash64.ts'
import { BATCH_HEADER_BYTES } from '../../../src/protocol/record-batch.ts'
import { recompressedBatch } from '../../../src/protocol/record-batch-compression.ts'
import { encodeBatch } from '../../../src/protocol/record-batch-encode.ts'
import type { CompressionCodec } from '../../../src/world/codecs.ts'
import { finished } from '../../../src/world/steps.ts'

/**
 * - `stored`: both brokers accept it, and samsa stores it as it is.
 * - `rewritten`: both accept it, and samsa compresses it again.
 * - `flawed`: both refuse it, but samsa can read it from a log.
 * - `invalid`: both refuse it.
 * - `damaged`: Kafka overlooks the damage and stores it. samsa refuses it.
 */
export type Fate = 'stored' | 'rewritten' | 'flawed' | 'invalid' | 'damaged'

export interface OddStream {
  readonly name: string
  readonly codec: CompressionCodec
  readonly fate: Fate
  /** A batch with one record, whose value this is. */
  readonly batch: Uint8Array
  readonly value: string
}

type Part = Uint8Array | readonly number[]
type Row = readonly [name: string, fate: Fate, stream: Uint8Array, value?: string]

const SHORT = 'abcdefghijklmnopqrst'.repeat(3)
const LONG = 'abcdefghijklmnopqrst'.repeat(1000)

function batchOf(value: string): Uint8Array {
  const records = [{ timestamp: 1_700_000_000_000, key: null, value: Buffer.from(value) }]
  return encodeBatch({ baseOffset: 0, records }, crc32c)
}

const short = batchOf(SHORT).subarray(BATCH_HEADER_BYTES)
const long = batchOf(LONG).subarray(BATCH_HEADER_BYTES)
const head = short.subarray(0, 30)
const tail = short.subarray(30)
const nothing = new Uint8Array(0)

export const bytesOf = (...parts: readonly Part[]): Uint8Array =>
  Buffer.concat(parts.map((part) => Uint8Array.from(part)))
export const littleEndian = (value: number, count = 4): number[] =>
  Array.from({ length: count }, (_, index) => Math.floor(value / 256 ** index) % 256)
export const skippable = bytesOf(littleEndian(0x184d_2a50), littleEndian(3), [1, 2, 3])

function flipped(bytes: Uint8Array, at: number): Uint8Array {
  return bytes.with(at, bytes.at(at)! ^ 1)
}

function gzip(
  plain: Uint8Array,
  { flags = 0, fields = [] as Part, deflated = deflateRawSync(plain) as Uint8Array } = {},
) {
  const header = bytesOf([0x1f, 0x8b, 8, flags, 0, 0, 0, 0, 0, 255], fields)
  const ofHeader = flags & 2 ? littleEndian(crc32(header), 2) : []
  return bytesOf(header, ofHeader, deflated, littleEndian(crc32(plain)), littleEndian(plain.length))
}

/** An empty block whose literal code has only the end symbol, of one or two bits, and then a stored block. */
function afterSparseBlock(endBits: 1 | 2): Uint8Array {
  // The lengths of the code lengths 16, 17, 18, 0 and so on. 18 is coded as 0, 0 as 10, and `endBits` as 11.
  const lengths = [0, 0, 1, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, endBits === 2 ? 2 : 0, 0, endBits === 1 ? 2 : 0]
  const number = (value: number, bits: number) => [...value.toString(2).padStart(bits, '0')].reverse().join('')
  const header = `0${number(2, 2)}${number(0, 10)}${number(14, 4)}${lengths.map((each) => number(each, 3)).join('')}`
  const bits = `${header}0${number(127, 7)}0${number(107, 7)}1110${'0'.repeat(endBits)}100`
  const packed = bits.match(/.{1,8}/g)!.map((byte) => Number.parseInt([...byte].reverse().join(''), 2))
  return bytesOf(packed, littleEndian(short.length, 2), littleEndian(0xffff - short.length, 2), short)
}

const gzipRows: readonly Row[] = [
  ['one member', 'stored', gzip(short)],
  ['an extra field, a name and a comment', 'stored', gzip(short, { flags: 0x1c, fields: [1, 0, 7, 65, 0, 66, 0] })],
  ['a header checksum', 'stored', gzip(short, { flags: 2 })],
  ['a code with a single symbol of one bit', 'stored', gzip(short, { deflated: afterSparseBlock(1) })],
  ['two members', 'rewritten', bytesOf(gzip(head), gzip(tail))],
  ['an empty member first', 'rewritten', bytesOf(gzip(nothing), gzip(short))],
  ['trailing zeros', 'rewritten', bytesOf(gzip(short), [0, 0, 0])],
  ['trailing bytes', 'rewritten', bytesOf(gzip(short), head)],
  ['an incomplete code', 'invalid', gzip(short, { deflated: afterSparseBlock(2) })],
  ['a wrong header checksum', 'invalid', flipped(gzip(short, { flags: 2 }), 10)],
  ['a wrong checksum', 'invalid', flipped(gzip(short), -8)],
  ['a wrong size', 'invalid', flipped(gzip(short), -4)],
  ['no trailer', 'invalid', gzip(short).subarray(0, -8)],
  ['another method', 'invalid', flipped(gzip(short), 2)],
  ['no header', 'invalid', deflateRawSync(short)],
  ['no bytes', 'invalid', nothing],
  ['a reserved flag', 'damaged', gzip(short, { flags: 0x20 })],
]

const snappyBlock = (plain: Uint8Array) =>
  bytesOf([plain.length], plain.length > 0 ? [60 << 2, plain.length - 1] : [], plain)
const chunk = (block: Uint8Array) => bytesOf(littleEndian(block.length).reverse(), block)
const xerial = (version = 1, compatible = 1) =>
  bytesOf(Buffer.from('\x82SNAPPY\0', 'latin1'), [0, 0, 0, version, 0, 0, 0, compatible])
const snappy = bytesOf(xerial(), chunk(snappyBlock(short)))

const snappyRows: readonly Row[] = [
  ['a stream', 'stored', snappy],
  ['a bare block', 'stored', snappyBlock(short)],
  ['later versions', 'stored', bytesOf(xerial(2, 2), chunk(snappyBlock(short)))],
  ['two streams', 'rewritten', bytesOf(xerial(), chunk(snappyBlock(head)), xerial(), chunk(snappyBlock(tail)))],
  ['a trailing header', 'rewritten', bytesOf(snappy, xerial())],
  ['an empty block', 'rewritten', bytesOf(xerial(), chunk(snappyBlock(nothing)), chunk(snappyBlock(short)))],
  ['version 0', 'stored', bytesOf(xerial(0), chunk(snappyBlock(short)))],
  ['version 0 in a second header', 'flawed', bytesOf(snappy, xerial(0))],
  ['a size that is too large', 'invalid', snappyBlock(short).with(0, short.length + 1)],
  ['a size that is too small', 'invalid', snappyBlock(short).with(0, short.length - 1)],
  ['a byte after a bare block', 'invalid', bytesOf(snappyBlock(short), [0])],
  ['a copy from distance 0', 'invalid', bytesOf([short.length, 29 << 2], head, [((tail.length - 1) << 2) | 2, 0, 0])],
  ['a chunk without bytes', 'invalid', bytesOf(snappy, [0, 0, 0, 0])],
  ['a truncated chunk', 'invalid', snappy.subarray(0, -1)],
  ['no bytes', 'invalid', nothing],
  ['two trailing bytes', 'damaged', bytesOf(snappy, [1, 2])],
]

const hash32 = (bytes: Uint8Array) => littleEndian(xxhash32(bytes, 0, bytes.length))
const stored = (plain: Uint8Array) => bytesOf(littleEndian(plain.length + 2 ** 31), plain)
const coded = (...parts: readonly Part[]) => bytesOf(littleEndian(bytesOf(...parts).length), ...parts)

function lz4(blocks: Part, { flags = 0x60, size = 0x40, fields = [] as Part } = {}): Uint8Array {
  const descriptor = bytesOf([flags, size], fields)
  return bytesOf(littleEndian(0x184d_2204), descriptor, [hash32(descriptor)[1]!], blocks, littleEndian(0))
}

/** A block with one match, and this many literals after it. */
function endingWith(literals: number): Uint8Array {
  const length = short.length - 50 - literals
  return coded([0xf0 | (length - 4), 50 - 15], short.subarray(0, 50), [20, 0, literals << 4], short.subarray(-literals))
}

const lz4Rows: readonly Row[] = [
  ['one frame', 'stored', lz4(stored(short))],
  ['blocks of 4 MiB', 'stored', lz4(stored(short), { size: 0x70 })],
  ['a content size', 'stored', lz4(stored(short), { flags: 0x68, fields: littleEndian(short.length, 8) })],
  ['both checksums', 'stored', bytesOf(lz4(bytesOf(stored(short), hash32(short)), { flags: 0x74 }), hash32(short))],
  ['five literals after the last match', 'stored', lz4(endingWith(5))],
  ['an empty frame last', 'rewritten', bytesOf(lz4(stored(short)), lz4([]))],
  ['a skippable frame last', 'rewritten', bytesOf(lz4(stored(short)), skippable)],
  ['an empty block last', 'rewritten', lz4(bytesOf(stored(short), stored(nothing)))],
  ['four literals after the last match', 'flawed', lz4(endingWith(4))],
  ['two frames', 'flawed', bytesOf(lz4(stored(head)), lz4(stored(tail)))],
  ['a skippable frame first', 'flawed', bytesOf(skippable, lz4(stored(short)))],
  ['an empty stored block first', 'flawed', lz4(bytesOf(stored(nothing), stored(short)))],
  ['an empty compressed block first', 'flawed', lz4(bytesOf(coded([0]), stored(short)))],
  ['an empty compressed block in the middle', 'rewritten', lz4(bytesOf(stored(head), coded([0]), stored(tail)))],
  ['linked blocks', 'invalid', lz4(stored(short), { flags: 0x40 })],
  ['a dictionary', 'invalid', lz4(stored(short), { flags: 0x61, fields: [1, 0, 0, 0] })],
  ['a reserved flag', 'invalid', lz4(stored(short), { flags: 0x62 })],
  ['another version', 'invalid', lz4(stored(short), { flags: 0xa0 })],
  ['a reserved block size', 'invalid', lz4(stored(short), { size: 0x30 })],
  ['a reserved bit of the block size', 'invalid', lz4(stored(short), { size: 0xc0 })],
  ['a wrong header checksum', 'invalid', flipped(lz4(stored(short)), 6)],
  ['a wrong block checksum', 'invalid', lz4(bytesOf(stored(short), hash32(head)), { flags: 0x70 })],
  ['no end mark', 'invalid', lz4(stored(short)).subarray(0, -4)],
  ['no bytes', 'invalid', nothing],
  ['a wrong content checksum', 'damaged', bytesOf(lz4(stored(short), { flags: 0x64 }), hash32(head))],
  ['a wrong content size', 'damaged', lz4(stored(short), { flags: 0x68, fields: littleEndian(5, 8) })],
  ['trailing bytes', 'damaged', bytesOf(lz4(stored(short)), [1, 2, 3])],
]

const hash64 = (bytes: Uint8Array) => littleEndian(finished(xxhash64(bytes, 0, bytes.length)))
const block = (type: number, bytes: Part, isLast = true) =>
  bytesOf(littleEndian(Number(isLast) | (type << 1) | (bytes.length << 3), 3), bytes)
const zstd = (header: Part, ...blocks: readonly Part[]) => bytesOf(littleEndian(0xfd2f_b528), header, ...blocks)
const windowOf = (bits: number, eighths = 0) => ((bits - 10) << 3) | eighths
const raw = (plain: Uint8Array) => zstd([0, windowOf(17)], block(0, plain))
const rawLiterals = (plain: Uint8Array) => bytesOf(littleEndian((plain.length << 4) | 4, 2), plain)

/** With a window of 1 KiB, 20 bytes are copied from this far back. */
function reaching(distance: number): Uint8Array {
  const before = long.subarray(0, 10_000)
  const blocks = Array.from({ length: 10 }, (_, index) =>
    block(0, before.subarray(1000 * index, 1000 * index + 1000), false),
  )
  const match = block(2, [0, 1, 0x54, 0, 31 - Math.clz32(distance + 3), 17, ...littleEndian(distance + 3, 2)], false)
  const after = long.subarray(10_020)
  const rest = Array.from({ length: 10 }, (_, index) =>
    block(0, after.subarray(1000 * index, 1000 * index + 1000), index === 9),
  )
  return zstd([0, windowOf(10)], ...blocks, match, ...rest)
}

/** The last byte of the records, which is 0, as Huffman-coded literals of two symbols with this weight. */
function withWeights(weight: number): Uint8Array {
  const literals = [...littleEndian(2 | (1 << 4) | (3 << 14), 3), 128, weight << 4, 0b10]
  return zstd([0, windowOf(17)], block(0, short.subarray(0, -1), false), block(2, [...literals, 0]))
}

const zstdRows: readonly Row[] = [
  ['one frame', 'stored', raw(short)],
  ['a single segment', 'stored', zstd([0x20, short.length], block(0, short))],
  ['a checksum', 'stored', zstd([4, windowOf(17)], block(0, short), hash64(short))],
  ['a checksum of much', 'stored', zstd([4, windowOf(17)], block(0, long), hash64(long)), LONG],
  ['a window of 128 MiB', 'stored', zstd([0, windowOf(27)], block(0, short))],
  ['the dictionary 0', 'stored', zstd([1, windowOf(17), 0], block(0, short))],
  ['the unused bit', 'stored', zstd([0x10, windowOf(17)], block(0, short))],
  ['an empty block', 'stored', zstd([0, windowOf(17)], block(0, [], false), block(0, short))],
  ['a match within its window', 'stored', reaching(1000), LONG],
  ['Huffman weights of 1', 'stored', withWeights(1)],
  ['two frames', 'rewritten', bytesOf(raw(head), raw(tail))],
  ['an empty frame first', 'rewritten', bytesOf(raw(nothing), raw(short))],
  ['a skippable frame first', 'rewritten', bytesOf(skippable, raw(short))],
  ['a skippable frame last', 'rewritten', bytesOf(raw(short), skippable)],
  ['no sequences, in two bytes', 'rewritten', zstd([0, windowOf(17)], block(2, bytesOf(rawLiterals(short), [128, 0])))],
  [
    'a window of 2 GiB for a small size',
    'rewritten',
    zstd([0x80, windowOf(31), ...littleEndian(short.length)], block(0, short)),
  ],
  ['a match just beyond its window', 'rewritten', reaching(1040), LONG],
  ['a match far beyond its window', 'flawed', reaching(8000), LONG],
  ['a window of 144 MiB', 'flawed', zstd([0, windowOf(27, 1)], block(0, short))],
  ['a window of 2 TiB', 'flawed', zstd([0, windowOf(41)], block(0, short))],
  [
    'a window of 4 GiB for a small size',
    'flawed',
    zstd([0x80, windowOf(32), ...littleEndian(short.length)], block(0, short)),
  ],
  [
    'a window of 2 GiB for a large size',
    'flawed',
    zstd([0x80, windowOf(31), ...littleEndian(long.length)], block(0, long)),
    LONG,
  ],
  ['a wrong checksum', 'flawed', zstd([4, windowOf(17)], block(0, short), hash64(head))],
  ['a block that grows beyond the window', 'flawed', compressPortably('zstd', long).with(5, windowOf(10)), LONG],
  ['no Huffman weight of 1', 'flawed', withWeights(2)],
  ['a block that is larger than the window', 'invalid', zstd([0, windowOf(10)], block(0, long)), LONG],
  ['a size that is too large', 'invalid', zstd([0x20, short.length + 1], block(0, short))],
  ['a size that is too small', 'invalid', zstd([0x80, windowOf(17), ...littleEndian(5)], block(0, short))],
  ['a dictionary', 'invalid', zstd([1, windowOf(17), 7], block(0, short))],
  ['the reserved bit', 'invalid', zstd([8, windowOf(17)], block(0, short))],
  ['a reserved block type', 'invalid', zstd([0, windowOf(17)], block(3, short))],
  ['no last block', 'invalid', zstd([0, windowOf(17)], block(0, short, false))],
  ['a missing checksum', 'invalid', zstd([4, windowOf(17)], block(0, short))],
  ['trailing bytes', 'invalid', bytesOf(raw(short), head)],
  ['one trailing byte', 'invalid', bytesOf(raw(short), [0])],
  ['no bytes', 'invalid', nothing],
]

const rows = { gzip: gzipRows, snappy: snappyRows, lz4: lz4Rows, zstd: zstdRows } as const

export const oddStreams: readonly OddStream[] = (['gzip', 'snappy', 'lz4', 'zstd'] as const).flatMap((codec) =>
  rows[codec].map(([name, fate, stream, value = SHORT]) => ({
    name: `${codec} with ${name}`,
    codec,
    fate,
    batch: recompressedBatch(batchOf(value), stream, codec, crc32c),
    value,
  })),
)
