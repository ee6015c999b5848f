/**
 * Lends parts of the shared memory, for sockets to read into. Only the main thread uses it.
 *
 * A part is free again when all its holders have released it: the connection that took it, and each task that reads it. The
 * lowest gap that fits is used, so that few pages are touched.
 *
 * A decoder reads a little beyond its input, so each part ends with a margin of zeros.
 */

import { assert } from '../../world/assert.ts'
import { countWhile } from '../../world/binary-search.ts'
import { MARGIN_BYTES } from '../wasm-decoders.ts'

/** A lent part. */
export interface Frame {
  readonly bytes: Uint8Array
  /** Its range in the memory, `[start, end)`. */
  readonly start: number
  readonly end: number
  holders: number
}

/** Frames do not share cache lines. */
const ALIGNMENT_BYTES = 64
/** A frame's first bytes are copied from behind its length field. V8 copies to shared memory bytewise unless both are aligned alike. */
const LEAD_BYTES = 4

export class FrameArena {
  readonly #memory: ArrayBufferLike
  readonly #bytes: Uint8Array
  readonly #start: number
  readonly #end: number
  /** In the order of their addresses. */
  readonly #frames: Frame[] = []

  constructor(memory: ArrayBufferLike, start: number, bytes: number) {
    this.#memory = memory
    this.#bytes = new Uint8Array(memory)
    this.#start = start
    this.#end = start + bytes
  }

  /** Returns a frame with one holder and arbitrary contents, or undefined if no gap is large enough. */
  take(bytes: number): Frame | undefined {
    const size = Math.ceil((LEAD_BYTES + bytes + MARGIN_BYTES) / ALIGNMENT_BYTES) * ALIGNMENT_BYTES
    const frames = this.#frames
    let start = this.#start
    let index = 0
    while (index < frames.length && start + size > frames[index]!.start) start = frames[index++]!.end
    if (start + size > this.#end) return undefined
    const frame = {
      bytes: new Uint8Array(this.#memory, start + LEAD_BYTES, bytes),
      start,
      end: start + size,
      holders: 1,
    }
    this.#bytes.fill(0, start + LEAD_BYTES + bytes, frame.end)
    frames.splice(index, 0, frame)
    return frame
  }

  /** The lent frame that contains all of `part`, if there is one. */
  frameOf(part: Uint8Array): Frame | undefined {
    if (part.buffer !== this.#memory) return undefined
    const frame = this.#frames[this.#indexAt(part.byteOffset)]
    return frame !== undefined && part.byteOffset + part.length <= frame.end - MARGIN_BYTES ? frame : undefined
  }

  hold(frame: Frame): void {
    assert(frame.holders++ > 0, 'only a lent frame gets another holder')
  }

  release(frame: Frame): void {
    assert(frame.holders-- > 0, 'each holder releases a frame once')
    if (frame.holders === 0) this.#frames.splice(this.#indexAt(frame.start), 1)
  }

  /** The index of the last frame that begins at or before the address, or −1. */
  #indexAt(address: number): number {
    return countWhile(this.#frames, ({ start }) => start <= address) - 1
  }
}
