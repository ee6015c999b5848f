/**
 * Appends the protocol's primitive types to a growing buffer.
 *
 * Integers are big-endian; `reader.ts` describes the layouts. A value that does not fit its type raises a
 * `ProtocolError`. A splitting writer outputs a list of parts, and large byte fields become separate parts without
 * copying; they must not change until they are sent. Bytes that are still on disk are always a separate part.
 */

import { assert } from '../world/assert.ts'
import { areStored, type StoredBytes } from '../world/stored-bytes.ts'
import { ProtocolError, type ProtocolErrorCode } from './protocol-error.ts'
import { MAX_STRING_BYTES } from './reader.ts'
import { utf8Length, writeUtf8 } from './utf8.ts'
import { parseUuid, type Uuid, writeUuid } from './uuid.ts'

/** A splitting writer does not copy byte fields of this size or larger. */
const PART_BYTES_MIN = 1024

/** Enough for most responses, and small enough for engines to allocate cheaply on the JavaScript heap. */
const INITIAL_BYTES = 64
const GROWN_BYTES_MIN = 256
const UPPER = 0x1_0000_0000
const MAX_INT32 = 0x7fff_ffff

/** A part of the output: bytes in memory, or bytes that are read from disk when they are sent. */
export type Part = Uint8Array | StoredBytes

/** Narrows the type of parts that cannot contain stored bytes. */
export function inMemory(parts: Part[]): Uint8Array[] {
  assert(!parts.some(areStored), 'all parts are in memory')
  return parts as Uint8Array[]
}

/** The results may be views of the writer's buffer, so do not write any more after taking them. */
export class Writer {
  private readonly splits: boolean
  private buffer: Uint8Array
  private position = 0
  /** The buffer position of each part in `apart`, ascending. */
  private readonly cuts: number[] = []
  private readonly apart: Part[] = []
  private apartBytes = 0
  /** The number of open tagged fields. Their size precedes them, so their contents are always copied. */
  private openSizes = 0

  constructor(options: { readonly splits: boolean }) {
    this.splits = options.splits
    this.buffer = new Uint8Array(INITIAL_BYTES)
  }

  /** The number of bytes written, including separate parts. */
  get length(): number {
    return this.position + this.apartBytes
  }

  /** @throws ProtocolError always. */
  fail(code: ProtocolErrorCode, detail: string): never {
    throw new ProtocolError(code, this.length, detail)
  }

  bool(value: boolean): void {
    if (typeof value !== 'boolean') this.fail('OUT_OF_RANGE', `${String(value)} is not a bool`)
    this.byte(value ? 1 : 0)
  }

  int8(value: number): void {
    if ((value << 24) >> 24 !== value) this.fail('OUT_OF_RANGE', `${String(value)} is not an int8`)
    this.byte(value)
  }

  int16(value: number): void {
    if ((value << 16) >> 16 !== value) this.fail('OUT_OF_RANGE', `${String(value)} is not an int16`)
    const at = this.grow(2)
    this.buffer[at] = value >> 8
    this.buffer[at + 1] = value
  }

  uint16(value: number): void {
    if ((value & 0xffff) !== value) this.fail('OUT_OF_RANGE', `${String(value)} is not a uint16`)
    const at = this.grow(2)
    this.buffer[at] = value >> 8
    this.buffer[at + 1] = value
  }

  int32(value: number): void {
    if ((value | 0) !== value) this.fail('OUT_OF_RANGE', `${String(value)} is not an int32`)
    this.word(this.grow(4), value)
  }

  uint32(value: number): void {
    if (value >>> 0 !== value) this.fail('OUT_OF_RANGE', `${String(value)} is not a uint32`)
    this.word(this.grow(4), value | 0)
  }

  /** Safe integers only. */
  int64(value: number): void {
    if (!Number.isSafeInteger(value)) this.fail('OUT_OF_RANGE', `${String(value)} is not a safe integer`)
    const at = this.grow(8)
    this.word(at, (value | 0) === value ? value >> 31 : Math.floor(value / UPPER))
    this.word(at + 4, value | 0)
  }

  /** As `int64`, but `Number.MAX_SAFE_INTEGER` stands for "no bound" and becomes the largest int64. */
  int64OrUnbounded(value: number): void {
    if (value !== Number.MAX_SAFE_INTEGER) {
      this.int64(value)
      return
    }
    const at = this.grow(8)
    this.word(at, MAX_INT32)
    this.word(at + 4, -1)
  }

  /** Any int64. Values beyond the safe integers must be bigints. */
  exactInt64(value: number | bigint): void {
    if (typeof value !== 'bigint') {
      this.int64(value)
      return
    }
    if (BigInt.asIntN(64, value) !== value) this.fail('OUT_OF_RANGE', `${value} is not an int64`)
    const at = this.grow(8)
    this.word(at, Number(value >> 32n))
    this.word(at + 4, Number(BigInt.asIntN(32, value)))
  }

  /** 16 hexadecimal digits as an int64. */
  hash64(value: string): void {
    if (!/^[0-9a-f]{16}$/.test(value)) this.fail('OUT_OF_RANGE', `${String(value)} is not a hash of 16 digits`)
    const at = this.grow(8)
    this.word(at, Number.parseInt(value.slice(0, 8), 16) | 0)
    this.word(at + 4, Number.parseInt(value.slice(8), 16) | 0)
  }

  float64(value: number): void {
    if (typeof value !== 'number') this.fail('OUT_OF_RANGE', `${String(value)} is not a float64`)
    const at = this.grow(8)
    new DataView(this.buffer.buffer, this.buffer.byteOffset + at, 8).setFloat64(0, value)
  }

  uuid(value: Uuid): void {
    if (typeof value !== 'string' || parseUuid(value) === undefined) {
      this.fail('OUT_OF_RANGE', `${String(value)} is not a UUID in 22 characters of URL-safe base64`)
    }
    const at = this.grow(16)
    writeUuid(value, this.buffer, at)
  }

  /** An integer in [0, 2^32) in base 128, least significant group first. */
  unsignedVarint(value: number): void {
    let rest = value
    while (rest > 0x7f) {
      this.byte((rest & 0x7f) | 0x80)
      rest >>>= 7
    }
    this.byte(rest)
  }

  /** A string's length and bytes; `compact` says how the length is written. */
  string(value: string, compact: boolean): void {
    const length = typeof value === 'string' ? utf8Length(value) : -1
    if (length < 0) this.fail('OUT_OF_RANGE', `${String(value)} is not a valid Unicode string`)
    if (length > MAX_STRING_BYTES)
      this.fail('TOO_LARGE', `a string of ${length} bytes; ${MAX_STRING_BYTES} are allowed`)
    if (compact) this.unsignedVarint(length + 1)
    else this.int16(length)
    const at = this.grow(length)
    writeUtf8(value, this.buffer, at)
  }

  /** Bytes and their length before them; `compact` says how the length is written. */
  bytes(value: Uint8Array, compact: boolean): void {
    if (!(value instanceof Uint8Array)) this.fail('OUT_OF_RANGE', `${String(value)} is not a byte array`)
    this.bytesLength(value.length, compact)
    if (this.splits && this.openSizes === 0 && value.length >= PART_BYTES_MIN) this.keepApart(value)
    else this.raw(value)
  }

  /** Like `bytes`, for bytes that are still on disk. Requires a splitting writer, and is not allowed in tagged fields. */
  stored(value: StoredBytes, compact: boolean): void {
    assert(this.splits && this.openSizes === 0, 'stored bytes are parts of their own')
    this.bytesLength(value.length, compact)
    this.keepApart(value)
  }

  /** Copies bytes as they are, without a length. */
  raw(value: Uint8Array): void {
    const at = this.grow(value.length)
    this.buffer.set(value, at)
  }

  /** Starts a section that is prefixed by its size as an unsigned varint. Returns the mark for `closeSize`. */
  openSize(): number {
    this.openSizes++
    return this.grow(1)
  }

  /** Ends the section that started at `mark`, and inserts its size. */
  closeSize(mark: number): void {
    assert(this.openSizes > 0, 'a size that is closed was opened')
    this.openSizes--
    const from = mark + 1
    const size = this.position - from
    const extra = size < 0x80 ? 0 : size < 0x4000 ? 1 : size < 0x20_0000 ? 2 : size < 0x1000_0000 ? 3 : 4
    if (extra > 0) {
      this.grow(extra)
      this.buffer.copyWithin(from + extra, from, from + size)
    }
    const end = this.position
    this.position = mark
    this.unsignedVarint(size)
    this.position = end
  }

  /** Overwrites four bytes at `at` with the number of bytes that follow them: a frame's length. */
  patchFrameLength(at: number): void {
    const length = this.length - at - 4
    if (length > MAX_INT32) this.fail('TOO_LARGE', `a frame of ${length} bytes; an int32 must hold the length`)
    assert(this.cuts.length === 0 || at + 4 <= this.cuts[0]!, "a frame's length precedes every part kept apart")
    this.word(at, length)
  }

  /** Everything written, in one array. Only for a writer that does not split. */
  whole(): Uint8Array {
    assert(!this.splits, 'a writer that splits is asked for its parts')
    return this.written(0, this.position)
  }

  /** The whole output in order, with large byte fields as separate parts. */
  parts(): Part[] {
    const parts: Part[] = []
    let from = 0
    for (let index = 0; index < this.cuts.length; index++) {
      const cut = this.cuts[index]!
      if (cut > from) parts.push(this.written(from, cut))
      parts.push(this.apart[index]!)
      from = cut
    }
    if (this.position > from) parts.push(this.written(from, this.position))
    return parts
  }

  private bytesLength(length: number, compact: boolean): void {
    if (length > MAX_INT32 - 1) this.fail('TOO_LARGE', `${length} bytes; an int32 must hold the length`)
    if (compact) this.unsignedVarint(length + 1)
    else this.int32(length)
  }

  private keepApart(value: Part): void {
    this.cuts.push(this.position)
    this.apart.push(value)
    this.apartBytes += value.length
  }

  /** Returns a view, or a copy if that is cheaper: a view moves a small array out of the JavaScript heap. */
  private written(start: number, end: number): Uint8Array {
    const { buffer } = this
    return buffer.length > INITIAL_BYTES ? buffer.subarray(start, end) : buffer.slice(start, end)
  }

  /** Extends the output by `count` bytes and returns their start position. */
  private grow(count: number): number {
    const at = this.position
    const end = at + count
    if (end > this.buffer.length) {
      const larger = new Uint8Array(Math.max(end, this.buffer.length * 2, GROWN_BYTES_MIN))
      // Copying all of the initial buffer is cheaper than a view of it; see `written`.
      larger.set(this.buffer.length > INITIAL_BYTES ? this.buffer.subarray(0, at) : this.buffer)
      this.buffer = larger
    }
    this.position = end
    return at
  }

  private byte(value: number): void {
    const at = this.grow(1)
    this.buffer[at] = value
  }

  private word(at: number, value: number): void {
    const buffer = this.buffer
    buffer[at] = value >> 24
    buffer[at + 1] = value >> 16
    buffer[at + 2] = value >> 8
    buffer[at + 3] = value
  }
}
