/**
 * The content of a generator's records. A record carries its number in a header, so that its value stays as the workload defines
 * it. The number also determines the random choices, so a record needs no memory until it is written into a batch.
 */

import { ProtocolError } from '../../../protocol/protocol-error.ts'
import type { RecordInput } from '../../../protocol/record-batch-encode.ts'
import type { RecordCursor } from '../../../protocol/records.ts'
import { unlessThrown } from '../../../world/caught.ts'
import type { Workload } from '../scenario.ts'

const KEY = 'n'
const BYTES = 6
/** The OpenMessaging Benchmark also has 10 000 keys of 10 characters. */
const KEYS = Array.from({ length: 10_000 }, (_, key) => new TextEncoder().encode(String(key).padStart(10, '0')))

export class NumberedRecords {
  /** Whether all values have the same length. */
  readonly areAlike: boolean
  readonly #keys: Workload['keys']
  readonly #isInOrder: boolean
  readonly #header: string
  /** The header up to its value: the key between two lengths, which are zigzag varints. */
  readonly #headerStart: Uint8Array
  readonly #values: readonly Buffer[]
  readonly #number = new Uint8Array(BYTES)
  readonly #record: { -readonly [Field in keyof RecordInput]: RecordInput[Field] }

  constructor(workload: Pick<Workload, 'keys' | 'payload'>, values: readonly Uint8Array[], header = KEY) {
    this.areAlike = values.every(({ length }) => length === values[0]!.length)
    this.#keys = workload.keys
    this.#isInOrder = workload.payload !== undefined
    this.#header = header
    this.#headerStart = Uint8Array.of(2 * header.length, ...Buffer.from(header), 2 * BYTES)
    this.#values = values.map(({ buffer, byteOffset, length }) => Buffer.from(buffer, byteOffset, length))
    const headers = [{ key: header, value: this.#number }]
    this.#record = { timestamp: Date.now(), key: null, value: null, headers }
  }

  /** `turn` counts the records of its topic. The result is borrowed until the next call. */
  record(number: number, turn: number, timestamp: number): RecordInput {
    const record = this.#record
    record.timestamp = timestamp
    record.value = this.#valueOf(number)
    if (this.#keys !== 'NO_KEY') {
      record.key = KEYS[(this.#keys === 'KEY_ROUND_ROBIN' ? turn : scrambled(scrambled(number) + 1)) % KEYS.length]!
    }
    writeNumber(this.#number, number)
    return record
  }

  /** Returns undefined for a record that the benchmark did not write, or whose value has changed. */
  numberOf(cursor: RecordCursor): number | undefined {
    const { bytes, headersStart: at, valueStart, valueLength } = cursor
    if (cursor.headersCount === 0) return undefined
    const start = this.#headerStart
    let matching = 0
    while (matching < start.length && bytes[at + matching] === start[matching]) matching++
    const number = matching === start.length ? numberAt(bytes, at + matching) : numberAmongHeaders(cursor, this.#header)
    if (number === undefined) return undefined
    const written = this.#valueOf(number)
    if (valueLength !== written.length) return undefined
    return written.compare(bytes, valueStart, valueStart + valueLength) === 0 ? number : undefined
  }

  #valueOf(number: number): Buffer {
    const { length } = this.#values
    // Random draws would repeat the user's records within a batch, which then compresses too well.
    return this.#values[this.#isInOrder ? ((number % length) + length) % length : scrambled(number) % length]!
  }
}

/** A proxy may have put its own headers first. */
function numberAmongHeaders(cursor: RecordCursor, header: string): number | undefined {
  const value = unlessThrown(ProtocolError, () => cursor.record())?.headers.find(({ key }) => key === header)?.value
  return value?.length === BYTES ? numberAt(value, 0) : undefined
}

function writeNumber(bytes: Uint8Array, number: number): void {
  const high = Math.floor(number / 2 ** 32)
  bytes[0] = high >> 8
  bytes[1] = high
  bytes[2] = number >> 24
  bytes[3] = number >> 16
  bytes[4] = number >> 8
  bytes[5] = number
}

function numberAt(bytes: Uint8Array, at: number): number {
  const high = (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!
  return high * 0x1_0000 + ((bytes[at + 4]! << 8) | bytes[at + 5]!)
}

/** 30 bits of MurmurHash 3's finalizer. */
function scrambled(number: number): number {
  let hash = Math.imul(number ^ (number >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) >>> 2
}
