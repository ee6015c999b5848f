/**
 * Splits a byte stream into frames of the form `[length i32][that many bytes]`.
 *
 * Small frames are read together into one buffer and copied out. A larger frame is received directly into its own
 * array. The announced length is not trusted: a negative or oversized one is reported before anything is allocated, and
 * a large frame's array grows to at most four times the bytes received. If there is a buffer pool, frames use it and
 * the consumer returns them. The caller decodes the frames and closes the connection after an error.
 */

import { assert } from '../world/assert.ts'
import { type BufferPool, isPooledSize } from '../world/buffer-pool.ts'

/** The default maximum frame size (`socket.request.max.bytes`). */
export const FRAME_BYTES_MAX = 104_857_600

/** Frames up to this size, including the length field, are read together. */
const READ_AHEAD_BYTES = 16_384
/** Small frames of these sizes are offered to `placeFrame` too. Larger ones are mostly uncompressed batches of 16 KiB. */
const PLACED_BYTES = Object.freeze({ min: 2048, max: 12_288 })
const LENGTH_BYTES = 4
/** The buffer of a large frame starts at this multiple of the read-ahead, and grows by this factor as its bytes arrive. */
const GROWTH = 4

/** The problem if the input begins with a TLS alert. */
export const TLS_REQUIRED = 'the other side speaks TLS, so security.protocol must be SSL or SASL_SSL'

/** Recognises other protocols by their first two bytes. */
const otherProtocols: ReadonlyMap<number, string> = new Map([
  [0x1603, 'the other side speaks TLS, but this is a plaintext Kafka connection'],
  [0x1503, TLS_REQUIRED],
  [0x4745, 'the other side speaks HTTP, not the Kafka protocol'],
  [0x504f, 'the other side speaks HTTP, not the Kafka protocol'],
  [0x4854, 'the other side speaks HTTP, not the Kafka protocol'],
])

/** The frame parser of one connection. `receiveBuffer` and `received` match those of `ConnectionOwner`. */
export class FrameReceiver {
  /** The maximum frame size. A change applies to the frames whose length has not arrived yet. */
  frameBytesMax: number
  /** May supply the array for a whole frame, given its length and the bytes that have arrived, which may be none. */
  placeFrame: ((length: number, first: Uint8Array) => Uint8Array | undefined) | undefined
  readonly #deliver: (frame: Uint8Array) => void
  readonly #buffers: BufferPool | undefined
  readonly #readAheadBytes: number
  /** Allocated on first use, because many connections in a cluster stay idle. */
  #readAhead: Uint8Array | undefined
  /** Bytes `[from, to)` of `#readAhead` have not been parsed yet. */
  #from = 0
  #to = 0
  /** The large frame being received. It has `#filled` of its `#frameLength` bytes. */
  #frame: Uint8Array | undefined
  #frameLength = 0
  #filled = 0
  #isStopped = false

  /**
   * `deliver` is called from `received` with each frame, without its length field, in a separate array or pooled
   * buffer. `frameBytesMax` is the maximum frame size.
   */
  constructor(
    frameBytesMax: number,
    deliver: (frame: Uint8Array) => void,
    buffers?: BufferPool,
    readAheadBytes = READ_AHEAD_BYTES,
  ) {
    this.#readAheadBytes = readAheadBytes
    this.frameBytesMax = frameBytesMax
    this.#deliver = deliver
    this.#buffers = buffers
  }

  /** The full length of the large frame being received, or 0 if there is none. */
  get longFrameBytes(): number {
    return this.#frame === undefined ? 0 : this.#frameLength
  }

  /** The buffer for the next bytes, with room for at least one. It does not change until `received`. */
  receiveBuffer(): Uint8Array {
    if (this.#frame !== undefined) return this.#roomInFrame(this.#frame)
    this.#readAhead ??= new Uint8Array(this.#readAheadBytes)
    if (this.#from > 0) {
      if (this.#to > this.#from) this.#readAhead.copyWithin(0, this.#from, this.#to)
      this.#to -= this.#from
      this.#from = 0
    }
    return this.#to === 0 ? this.#readAhead : this.#readAhead.subarray(this.#to)
  }

  /**
   * Takes `count` new bytes and delivers every complete frame. For an invalid frame length, it stops the receiver and
   * returns an error message.
   */
  received(count: number): string | undefined {
    if (this.#isStopped) return undefined
    const frame = this.#frame
    if (frame === undefined) {
      this.#to += count
      assert(this.#to <= this.#readAheadBytes, 'the received bytes fit in the buffer')
      return this.#cutFrames()
    }
    this.#filled += count
    assert(this.#filled <= frame.length, 'the received bytes fit in the buffer')
    if (this.#filled === this.#frameLength) {
      this.#frame = undefined
      this.#deliver(frame)
    }
    return undefined
  }

  /** Stops delivering, and drops all further bytes. May be called from `deliver`. */
  stop(): void {
    this.#isStopped = true
    this.#frame = undefined
    this.#from = 0
    this.#to = 0
  }

  #cutFrames(): string | undefined {
    const buffer = this.#readAhead!
    while (this.#to - this.#from >= LENGTH_BYTES) {
      const at = this.#from
      const length = (buffer[at]! << 24) | (buffer[at + 1]! << 16) | (buffer[at + 2]! << 8) | buffer[at + 3]!
      if (length < 0 || length > this.frameBytesMax) {
        this.stop()
        const announced = `a frame of ${length} bytes was announced; ${this.frameBytesMax} are allowed`
        return otherProtocols.get(length >>> 16) ?? announced
      }
      const start = at + LENGTH_BYTES
      if (length > this.#to - start) {
        if (LENGTH_BYTES + length > this.#readAheadBytes) this.#beginLongFrame(length, buffer.subarray(start, this.#to))
        return undefined
      }
      this.#from = start + length
      this.#deliver(this.#copyOf(buffer, start, start + length))
    }
    return undefined
  }

  #beginLongFrame(length: number, first: Uint8Array): void {
    this.#frame = this.placeFrame?.(length, first) ?? this.#roomFor(length, this.#readAheadBytes * GROWTH)
    this.#frame.set(first)
    this.#frameLength = length
    this.#filled = first.length
    this.#from = 0
    this.#to = 0
  }

  #roomInFrame(frame: Uint8Array): Uint8Array {
    if (this.#filled < frame.length) return frame.subarray(this.#filled)
    const larger = this.#roomFor(this.#frameLength, frame.length * GROWTH)
    larger.set(frame)
    this.#frame = larger
    this.#buffers?.give(frame)
    return larger.subarray(this.#filled)
  }

  /** Returns an idle buffer for the whole frame if there is one, and otherwise allocates up to `atMost` bytes. */
  #roomFor(length: number, atMost: number): Uint8Array {
    const bytes = Math.min(length, atMost)
    return this.#buffers?.takeIdle(length) ?? this.#buffers?.take(bytes) ?? new Uint8Array(bytes)
  }

  #copyOf(bytes: Uint8Array, start: number, end: number): Uint8Array {
    if (this.#buffers === undefined || !isPooledSize(end - start)) return bytes.slice(start, end)
    const frame = bytes.subarray(start, end)
    const isPlaced = frame.length >= PLACED_BYTES.min && frame.length <= PLACED_BYTES.max
    const copy = (isPlaced ? this.placeFrame?.(frame.length, frame) : undefined) ?? this.#buffers.take(frame.length)
    copy.set(frame)
    return copy
  }
}
