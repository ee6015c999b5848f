/**
 * Reads record batches from segment files and fetch responses. It shares only the codecs with the broker, so that a fault
 * in the broker's parser cannot hide itself. Source: "Record Batch" in Kafka's documentation of the message format.
 */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { nativeCodecs } from '../../../src/real/codecs.ts'

export const HEADER_BYTES = 61
/** The base offset, the length, the leader epoch and the magic byte, which the checksum does not cover. */
export const UNCHECKED_BYTES = 17
export const LENGTH_END = 12
const MAGIC_AT = 16
const MAGIC = 2
const CHECKSUM_END = 21
const CODECS = [undefined, 'gzip', 'snappy', 'lz4', 'zstd'] as const
const LOG_APPEND_TIME = 0x08
const TRANSACTIONAL = 0x10
const CONTROL = 0x20
const DECOMPRESSED_BYTES_MAX = 1 << 20

/** All bytes are given as Latin-1 text. */
export interface LogRecord {
  readonly offset: number
  readonly timestamp: number
  readonly key: string | null
  readonly value: string | null
  /** Each is `KEY=VALUE`. */
  readonly headers: readonly string[]
}

export interface Batch {
  readonly lastOffset: number
  readonly producerId: number
  readonly isTransactional: boolean
  readonly isControl: boolean
  readonly records: readonly LogRecord[]
}

/** The bytes of each batch, up to the first one whose length is impossible or exceeds the rest. */
export function splitBatches(bytes: Buffer): Buffer[] {
  const batches: Buffer[] = []
  for (let at = 0; at + HEADER_BYTES <= bytes.length;) {
    const end = at + LENGTH_END + bytes.readInt32BE(at + 8)
    if (end < at + HEADER_BYTES || end > bytes.length) break
    batches.push(bytes.subarray(at, end))
    at = end
  }
  return batches
}

export function isCompressed(batch: Buffer): boolean {
  return (batch.readInt16BE(CHECKSUM_END) & 7) !== 0
}

/** Does not verify the checksum. Returns undefined if the batch is malformed. */
export function parseBatch(bytes: Buffer): Batch | undefined {
  const attributes = bytes.readInt16BE(CHECKSUM_END)
  if (bytes[MAGIC_AT] !== MAGIC || (attributes & 7) >= CODECS.length) return undefined
  const codec = CODECS[attributes & 7]
  const stored = bytes.subarray(HEADER_BYTES)
  const body = codec === undefined ? stored : nativeCodecs.decompress(codec, stored, DECOMPRESSED_BYTES_MAX)
  if (body instanceof Error) return undefined
  const int64 = (at: number): number => Number(bytes.readBigInt64BE(at))
  const cursor = new Cursor(Buffer.from(body))
  const records: LogRecord[] = []
  for (let left = bytes.readInt32BE(57); left > 0 && !cursor.isMalformed; left--) {
    const record = cursor.record(int64(0), int64(27))
    records.push((attributes & LOG_APPEND_TIME) === 0 ? record : { ...record, timestamp: int64(35) })
  }
  if (cursor.isMalformed || !cursor.isAtEnd) return undefined
  return {
    lastOffset: int64(0) + bytes.readInt32BE(23),
    producerId: int64(43),
    isTransactional: (attributes & TRANSACTIONAL) !== 0,
    isControl: (attributes & CONTROL) !== 0,
    records,
  }
}

/** The records in the batches with a valid checksum, by offset, in the segments of a partition's directory. */
export function storedRecords(directory: string): Map<number, LogRecord> {
  // A cleaned segment has the suffix `.swap` while it replaces the old ones.
  const names = existsSync(directory) ? readdirSync(directory).filter((name) => /^\d+\.log(\.swap)?$/.test(name)) : []
  const records = names
    .sort()
    .flatMap((name) => splitBatches(readFileSync(join(directory, name))))
    .filter(hasChecksum)
    .flatMap((batch) => parseBatch(batch)?.records ?? [])
  return new Map(records.map((record) => [record.offset, record]))
}

/**
 * The records of every batch with a valid checksum, at any position in any file of a topic's partition, whatever the file or its
 * directory is called now. `directory` is a node's.
 */
export function recordsAnywhere(directory: string, topic: string): LogRecord[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.startsWith(`${topic}-0`) && statSync(join(directory, path)).isFile())
    .flatMap((path) => intactBatches(readFileSync(join(directory, path))))
    .flatMap((batch) => parseBatch(batch)?.records ?? [])
}

function intactBatches(bytes: Buffer): Buffer[] {
  const batches: Buffer[] = []
  for (let at = 0; at + HEADER_BYTES <= bytes.length; at++) {
    if (bytes[at + MAGIC_AT] !== MAGIC) continue
    const end = at + LENGTH_END + bytes.readInt32BE(at + 8)
    if (end >= at + HEADER_BYTES && end <= bytes.length) batches.push(bytes.subarray(at, end))
  }
  return batches.filter(hasChecksum)
}

function hasChecksum(batch: Buffer): boolean {
  return nativeCodecs.crc32c(batch, CHECKSUM_END, batch.length) === batch.readUInt32BE(UNCHECKED_BYTES)
}

class Cursor {
  isMalformed = false
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length
  }

  record(baseOffset: number, baseTimestamp: number): LogRecord {
    const length = this.#varint()
    const end = this.#at + length
    this.#byte()
    const timestamp = baseTimestamp + this.#varint()
    const offset = baseOffset + this.#varint()
    const key = this.#text()
    const value = this.#text()
    const headers: string[] = []
    for (let left = this.#varint(); left > 0 && !this.isMalformed; left--)
      headers.push(`${this.#text()}=${this.#text()}`)
    if (this.#at !== end) this.isMalformed = true
    return { offset, timestamp, key, value, headers }
  }

  #byte(): number {
    if (this.#at >= this.#bytes.length) this.isMalformed = true
    return this.#bytes[this.#at++] ?? 0
  }

  #varint(): number {
    let zigzag = 0
    for (let scale = 1; scale < 2 ** 70; scale *= 128) {
      const byte = this.#byte()
      zigzag += (byte & 127) * scale
      if (byte < 128) return zigzag % 2 === 0 ? zigzag / 2 : -(zigzag + 1) / 2
    }
    this.isMalformed = true
    return 0
  }

  #text(): string | null {
    const length = this.#varint()
    if (length < 0) return null
    if (this.#at + length > this.#bytes.length) {
      this.isMalformed = true
      return null
    }
    this.#at += length
    return this.#bytes.toString('latin1', this.#at - length, this.#at)
  }
}
