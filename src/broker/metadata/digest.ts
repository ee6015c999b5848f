/**
 * A hash of a whole image, updated in constant time per change.
 *
 * Each entity (a partition, a broker, one setting of one resource) has its own hash of two 32-bit words. The image's
 * hash is their sum, word by word and modulo 2^32, so the order of the entities does not matter. A change subtracts the
 * old hash and adds the new one. The result is the same on every platform. It detects accidents and is not
 * cryptographic.
 */

import { encodeMetadataRecord, type MetadataRecordInput } from '../../protocol/metadata-records/table.ts'
import { scramble } from '../../world/scramble.ts'

/** The hash of one entity, or the sum of several such hashes. */
export interface EntityHash {
  readonly a: number
  readonly b: number
}

export class Digest {
  /** The sums over all entities. */
  #sumA = 0
  #sumB = 0
  /** The state of the entity that is being hashed. */
  #a = 0
  #b = 0

  /** Sixteen hexadecimal digits; zeros for an empty image. */
  get value(): string {
    return hex(this.#sumA) + hex(this.#sumB)
  }

  /** Starts hashing an entity. Mix in its contents, then call `add`, `remove` or `hash`. */
  begin(): this {
    this.#a = 0x5bd1e995
    this.#b = 0x2545f491
    return this
  }

  /** Mixes in a safe integer. */
  integer(value: number): this {
    this.#word(value | 0)
    // Most numbers fit in 32 bits, so the upper half is mixed in only if needed.
    if (value !== (value | 0)) this.#word(Math.floor(value / 0x1_0000_0000))
    return this
  }

  integers(values: readonly number[]): this {
    this.#word(values.length)
    for (const value of values) this.integer(value)
    return this
  }

  text(value: string): this {
    this.#word(value.length)
    for (let index = 0; index < value.length; index++) this.#word(value.charCodeAt(index))
    return this
  }

  texts(values: readonly string[]): this {
    this.#word(values.length)
    for (const value of values) this.text(value)
    return this
  }

  bytes(value: Uint8Array): this {
    this.#word(value.length)
    for (const byte of value) this.#word(byte)
    return this
  }

  /** Returns the hash of the current entity, to be added or removed later. */
  hash(): EntityHash {
    return { a: scramble(this.#a) | 0, b: scramble(this.#b) | 0 }
  }

  addHash({ a, b }: EntityHash): void {
    this.#sumA = (this.#sumA + a) | 0
    this.#sumB = (this.#sumB + b) | 0
  }

  removeHash({ a, b }: EntityHash): void {
    this.#sumA = (this.#sumA - a) | 0
    this.#sumB = (this.#sumB - b) | 0
  }

  /** Adds the current entity to the image's hash. */
  add(): void {
    this.addHash(this.hash())
  }

  /** Subtracts the current entity from the image's hash. */
  remove(): void {
    this.removeHash(this.hash())
  }

  /** Adds an entity that consists of one record. */
  addRecord(record: MetadataRecordInput): void {
    this.begin().bytes(encodeMetadataRecord(record)).add()
  }

  removeRecord(record: MetadataRecordInput): void {
    this.begin().bytes(encodeMetadataRecord(record)).remove()
  }

  #word(word: number): void {
    const a = Math.imul(this.#a ^ word, 0x9e3779b1)
    this.#a = (a << 13) | (a >>> 19)
    const b = Math.imul(this.#b ^ (word + this.#a), 0x85ebca6b)
    this.#b = b ^ (b >>> 15)
  }
}

function hex(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0')
}
