/**
 * A running 64-bit hash of each event (time, kind, node) and its effects (delivered bytes, disk changes). Two runs of
 * one plan must produce the same chain. Periodic checkpoints locate the first event at which two runs differ.
 *
 * Only integers are hashed, never error messages or object identities. The hash is not cryptographic.
 */

import { Checkpoints, type HashChain } from './hash-chain.ts'
import type { RecordedEvent } from './recorded-range.ts'
import { RecordedRange } from './recorded-range.ts'

/** Chunks up to this size are hashed completely. Longer ones are sampled: both ends and evenly spaced words. */
const WHOLE_BYTES_MAX = 1024
const END_BYTES = 256
const SAMPLED_WORDS = 128

export class EventHash {
  #a = 0x5bd1e995
  #b = 0x2545f491
  #events = 0
  readonly #checkpoints = new Checkpoints()
  #recorded: RecordedRange | undefined = undefined

  /** Hashes the identity of the next event. */
  beginEvent(timeUs: number, kind: number, node: number): void {
    this.note(timeUs >>> 0)
    this.note((Math.floor(timeUs / 0x1_0000_0000) << 8) ^ kind)
    this.note(node)
    this.#recorded?.begin(this.#events, timeUs, kind, node)
  }

  /** Called after the event, its microtasks and its observers have run. */
  endEvent(): void {
    this.#events++
    this.#recorded?.end(this.#events, this.#a, this.#b)
    if (this.#checkpoints.due(this.#events)) this.#checkpoints.add(this.#a, this.#b)
  }

  /** Mixes in the low 32 bits of an integer. */
  note(word: number): void {
    const a = Math.imul(this.#a ^ word, 0x9e3779b1)
    this.#a = (a << 13) | (a >>> 19)
    const b = Math.imul(this.#b ^ (word + this.#a), 0x85ebca6b)
    this.#b = b ^ (b >>> 15)
  }

  /** Mixes in the length and content of bytes `[start, end)`. More than 1024 bytes are sampled. */
  noteBytes(bytes: Uint8Array, start: number, end: number): void {
    const length = end - start
    this.note(length)
    if (length <= WHOLE_BYTES_MAX) {
      this.#noteWords(bytes, start, end)
      return
    }
    this.#noteWords(bytes, start, start + END_BYTES)
    const stride = Math.floor((length - 2 * END_BYTES) / SAMPLED_WORDS)
    let position = start + END_BYTES
    for (let word = 0; word < SAMPLED_WORDS; word++, position += stride) this.note(littleEndianWord(bytes, position))
    this.#noteWords(bytes, end - END_BYTES, end)
  }

  /** Records events `[from, to)`, counted from 0, with the hash after each. */
  recordRange(from: number, to: number): void {
    this.#recorded = new RecordedRange(from, to)
  }

  /** The events that `recordRange` has recorded so far. */
  get recorded(): readonly RecordedEvent[] {
    return this.#recorded?.events ?? []
  }

  /** The current hash as 16 hexadecimal digits. */
  get digest(): string {
    return hex(this.#a) + hex(this.#b)
  }

  /** The chain so far, for comparison with another run. */
  chain(): HashChain {
    return { events: this.#events, digest: this.digest, ...this.#checkpoints.kept() }
  }

  /** Equivalent to `note` for each word. The state is kept in local variables because this loop is hot. */
  #noteWords(bytes: Uint8Array, start: number, end: number): void {
    let a = this.#a
    let b = this.#b
    let position = start
    for (const last = end - 3; position < last; position += 4) {
      const word = littleEndianWord(bytes, position)
      const mixed = Math.imul(a ^ word, 0x9e3779b1)
      a = (mixed << 13) | (mixed >>> 19)
      const other = Math.imul(b ^ (word + a), 0x85ebca6b)
      b = other ^ (other >>> 15)
    }
    this.#a = a
    this.#b = b
    let rest = 0
    for (; position < end; position++) rest = (rest << 8) | bytes[position]!
    if (((end - start) & 3) !== 0) this.note(rest)
  }
}

function littleEndianWord(bytes: Uint8Array, position: number): number {
  const low = bytes[position]! | (bytes[position + 1]! << 8)
  return low | (bytes[position + 2]! << 16) | (bytes[position + 3]! << 24)
}

function hex(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0')
}
