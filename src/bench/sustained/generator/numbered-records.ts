/**
 * The content of a generator's records. A record carries its number in a header, so that its value stays as the workload defines
 * it. The number also determines the random choices, so a record needs no memory until it is written into a batch.
 */

import { ProtocolError } from '../../../protocol/protocol-error.ts'
import type { RecordInput } from '../../../protocol/record-batch-encode.ts'
import type { RecordCursor } from '../../../protocol/records.ts'
import type { Workload } from '../scenario.ts'

const KEY = 'n'
const BYTES = 6
/** The header up to its value: the key between two lengths, which are zigzag varints. */
const HEADER_START = [2 * KEY.length, KEY.charCodeAt(0), 2 * BYTES] as const
/** The OpenMessaging Benchmark also has 10 000 keys of 10 characters. */
const KEYS = Array.from({ length: 10_000 }, (_, key) => new TextEncoder().encode(String(key).padStart(10, '0')))

export class NumberedRecords {
  readonly #keys: Workload['keys']
  readonly #values: readonly Buffer[]
  readonly #number = new Uint8Array(BYTES)
  readonly #record: { -readonly [Field in keyof RecordInput]: RecordInput[Field] }

  /** The values have equal lengths. */
  constructor(keys: Workload['keys'], values: readonly Uint8Array[]) {
    this.#keys = keys
    this.#values = values.map(({ buffer, byteOffset, length }) => Buffer.from(buffer, byteOffset, length))
    const headers = [{ key: KEY, value: this.#number }]
    this.#record = { timestamp: Date.now(), key: null, value: null, headers }
  }

  /** `turn` counts the records of its topic. The result is borrowed until the next call. */
  record(number: number, turn: number, timestamp: number): RecordInput {
    const record = this.#record
    const random = scrambled(number)
    record.timestamp = timestamp
    record.value = this.#valueOf(random)
    if (this.#keys !== 'NO_KEY') {
      record.key = KEYS[(this.#keys === 'KEY_ROUND_ROBIN' ? turn : scrambled(random + 1)) % KEYS.length]!
    }
    writeNumber(this.#number, number)
    return record
  }

  /** Returns undefined for a record that the benchmark did not write, or whose value has changed. */
  numberOf(cursor: RecordCursor): number | undefined {
    const { bytes, headersStart: at, valueStart, valueLength } = cursor
    if (cursor.headersCount === 0 || valueLength !== this.#values[0]!.length) return undefined
    const isFirst =
      bytes[at] === HEADER_START[0] && bytes[at + 1] === HEADER_START[1] && bytes[at + 2] === HEADER_START[2]
    const number = isFirst ? numberAt(bytes, at + HEADER_START.length) : numberAmongHeaders(cursor)
    if (number === undefined) return undefined
    const written = this.#valueOf(scrambled(number))
    return written.compare(bytes, valueStart, valueStart + valueLength) === 0 ? number : undefined
  }

  #valueOf(random: number): Buffer {
    return this.#values[random % this.#values.length]!
  }
}

/** A proxy may have put its own headers first. */
function numberAmongHeaders(cursor: RecordCursor): number | undefined {
  try {
    const value = cursor.record().headers.find(({ key }) => key === KEY)?.value
    return value?.length === BYTES ? numberAt(value, 0) : undefined
  } catch (error) {
    if (error instanceof ProtocolError) return undefined
    throw error
  }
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
