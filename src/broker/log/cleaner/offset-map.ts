/**
 * The last offset of each key that the cleaner has seen. Memory is bounded, because only the hash of a key is kept.
 *
 *     24 bytes a slot: [hash, four words][offset + 1 as f64; 0 if the slot is free]
 *
 * It is a hash table with open addressing and no removal. Two keys with the same hash would count as one. That is as
 * unlikely as a collision of 128 random bits, and clients cannot provoke it, because each map has its own random hash
 * key. Source: Kafka's `SkimpyOffsetMap`, which uses MD5.
 */

import { assert } from '../../../world/assert.ts'
import type { Random } from '../../../world/random.ts'
import type { Steps } from '../../../world/steps.ts'
import { sipHash } from './sip-hash.ts'

const SLOT_BYTES = 24
const HASH_WORDS = 4
/** Kafka has the same limit for one map. */
const BYTES_MAX = 2 ** 31 - 1
/** A lower load factor reduces the number of keys, but no slots are allocated for a table emptier than this. */
const ALLOCATED_LOAD_MIN = 0.5

/** A longer key takes too long to hash in one step, so the map gets its `digestOf` instead. */
export const KEY_BYTES_MAX = 256 * 1024

export interface OffsetMapSize {
  /** The memory limit; enough for at least two slots. */
  readonly bytesMax: number
  /** How full the map may become, from 0 to 1. One key always fits, and one slot always stays free. */
  readonly loadFactor: number
  /** An upper bound on the number of keys, from the number of records. No more memory is allocated than these need. */
  readonly keysMax: number
}

export class OffsetMap {
  readonly #hashes: Int32Array
  readonly #offsets: Float64Array
  readonly #slots: number
  readonly #keysMax: number
  readonly #key: Int32Array
  readonly #hash = new Int32Array(HASH_WORDS)
  #size = 0

  constructor(random: Random, { bytesMax, loadFactor, keysMax }: OffsetMapSize) {
    const slotsMax = Math.floor(Math.min(bytesMax, BYTES_MAX) / SLOT_BYTES)
    assert(slotsMax >= 2, 'a map has room for a key and a free slot')
    const load = Math.min(Math.max(loadFactor, 1 / slotsMax), 1)
    const keysAllowed = Math.max(1, Math.floor(slotsMax * load))
    this.#slots = Math.min(slotsMax, Math.ceil(Math.min(keysMax, keysAllowed) / Math.max(load, ALLOCATED_LOAD_MIN)) + 1)
    this.#keysMax = Math.min(keysAllowed, this.#slots - 1)
    this.#hashes = new Int32Array(this.#slots * HASH_WORDS)
    this.#offsets = new Float64Array(this.#slots)
    this.#key = Int32Array.from({ length: HASH_WORDS }, () => random.u32())
  }

  /** The number of keys in the map. */
  get size(): number {
    return this.#size
  }

  get isFull(): boolean {
    return this.#size >= this.#keysMax
  }

  /** Sets the last offset of the key `bytes[start, end)`. The map must not be full. */
  put(bytes: Uint8Array, start: number, end: number, offset: number): void {
    assert(!this.isFull, 'a full map takes no key')
    const slot = this.#slotOf(bytes, start, end)
    if (this.#offsets[slot] === 0) {
      this.#hashes.set(this.#hash, slot * HASH_WORDS)
      this.#size++
    }
    this.#offsets[slot] = offset + 1
  }

  /** The last offset of the key `bytes[start, end)`, or −1 if it is not in the map. */
  get(bytes: Uint8Array, start: number, end: number): number {
    return this.#offsets[this.#slotOf(bytes, start, end)]! - 1
  }

  /** A short stand-in for a long key: the hashes of its pieces. Clients cannot compute it either. */
  *digestOf(key: Uint8Array): Steps<Uint8Array> {
    const digest = new Int32Array(Math.ceil(key.length / KEY_BYTES_MAX) * HASH_WORDS)
    for (let at = 0, to = 0; at < key.length; at += KEY_BYTES_MAX, to += HASH_WORDS) {
      sipHash(this.#key, key, at, Math.min(key.length, at + KEY_BYTES_MAX), digest.subarray(to))
      yield
    }
    return new Uint8Array(digest.buffer)
  }

  /** The slot that holds the key, or the free slot in which it would be stored. */
  #slotOf(bytes: Uint8Array, start: number, end: number): number {
    const hash = this.#hash
    sipHash(this.#key, bytes, start, end, hash)
    let slot = (hash[0]! >>> 0) % this.#slots
    while (this.#offsets[slot] !== 0 && !this.#isAt(slot)) slot = slot + 1 === this.#slots ? 0 : slot + 1
    return slot
  }

  #isAt(slot: number): boolean {
    const at = slot * HASH_WORDS
    const hashes = this.#hashes
    const hash = this.#hash
    return (
      hashes[at] === hash[0] && hashes[at + 1] === hash[1] && hashes[at + 2] === hash[2] && hashes[at + 3] === hash[3]
    )
  }
}
