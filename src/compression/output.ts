/**
 * A growing output buffer with a size limit.
 *
 * It grows by doubling, so a stream that claims a large size but has little data costs little. Exceeding the limit
 * throws a `CompressionError` with the code `TOO_LARGE`. Decoders that write many single bytes call `reserve` and then
 * write to `bytes` directly.
 */

import { assert } from '../world/assert.ts'
import { CompressionError } from '../world/codecs.ts'

/** The error for invalid input. */
export function malformed(message: string): CompressionError {
  return new CompressionError('MALFORMED', message)
}

/** The error for output that would exceed its limit. */
export function tooLarge(limit: number): CompressionError {
  return new CompressionError('TOO_LARGE', `the bytes decompress to more than ${limit} bytes`)
}

/** A decoder yields after about this many bytes of output, and after each block. */
export const STEP_BYTES = 128 * 1024

/** Up to this size, a loop copies faster than a call for the whole range. */
const LOOPED_BYTES_MAX = 96

/** Copies `[start, end)` to `to` in another array, which has room. */
export function copyBytes(source: Uint8Array, start: number, end: number, into: Uint8Array, to: number): void {
  if (end - start > LOOPED_BYTES_MAX) into.set(source.subarray(start, end), to)
  else for (let from = start, at = to; from < end; from++, at++) into[at] = source[from]!
}

/** Copies `count` bytes from `distance` before `to`. If the ranges overlap, the pattern repeats. */
export function repeatBytes(bytes: Uint8Array, to: number, distance: number, count: number): void {
  const end = to + count
  if (distance >= count && count > LOOPED_BYTES_MAX) bytes.copyWithin(to, to - distance, end - distance)
  else for (let at = to; at < end; at++) bytes[at] = bytes[at - distance]!
}

/** The output of an encoder or decoder. */
export class Output {
  /** The backing array; the output is `[0, length)`. It is replaced when it grows. */
  bytes: Uint8Array
  length = 0
  readonly limit: number
  /** A decoder's findings; see `Decompressed`. */
  flaw: string | undefined
  isUnusual = false

  /** `room` is the initial size, within the limit, or an array to write to. */
  constructor(limit: number, room: number | Uint8Array) {
    assert(limit >= 0, 'an output limit is 0 or more')
    this.limit = limit
    this.bytes =
      typeof room === 'number' ? new Uint8Array(Math.min(limit, Math.max(room, 64))) : room.subarray(0, limit)
  }

  /** Makes room for `count` further bytes. Throws `TOO_LARGE`. */
  reserve(count: number): void {
    const needed = this.length + count
    if (needed <= this.bytes.length) return
    if (needed > this.limit) throw tooLarge(this.limit)
    const grown = new Uint8Array(Math.min(this.limit, Math.max(needed, this.bytes.length * 2)))
    grown.set(this.bytes.subarray(0, this.length))
    this.bytes = grown
  }

  /** Adds `[start, end)` of `source`. Throws `TOO_LARGE`. */
  append(source: Uint8Array, start: number, end: number): void {
    this.reserve(end - start)
    copyBytes(source, start, end, this.bytes, this.length)
    this.length += end - start
  }

  /** Adds `count` times `byte`. Throws `TOO_LARGE`. */
  fill(byte: number, count: number): void {
    this.reserve(count)
    this.bytes.fill(byte, this.length, this.length + count)
    this.length += count
  }

  /**
   * Appends `count` bytes from `distance` before the end. If the ranges overlap, the pattern repeats. A match may not
   * reach back before `from`. Throws `MALFORMED`, `TOO_LARGE`.
   */
  repeat(distance: number, count: number, from: number): void {
    if (distance < 1 || distance > this.length - from) {
      throw malformed(`a match ${distance} bytes back, but only ${this.length - from} bytes precede it`)
    }
    this.reserve(count)
    repeatBytes(this.bytes, this.length, distance, count)
    this.length += count
  }

  /** Returns the output in its own array, which may have up to an eighth of unused capacity. */
  finish(): Uint8Array {
    const isNearlyFull = this.bytes.length - this.length <= this.bytes.length >>> 3
    return isNearlyFull ? this.bytes.subarray(0, this.length) : this.bytes.slice(0, this.length)
  }
}
