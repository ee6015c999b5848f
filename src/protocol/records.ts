/**
 * The records of a batch, read in place.
 *
 * ```
 * record: [length varint][attributes i8 = 0][timestamp delta varlong][offset delta varint]
 *         [key length varint][key][value length varint][value][header count varint][headers]
 * header: [key length varint][key: UTF-8][value length varint][value]
 * ```
 * Varints are zigzag, least significant group first; a length of -1 is null, which a header's key may not be.
 * A cursor creates no object per record, because a broker reads millions. On any input, it either reaches the
 * end or reports a problem. It does not decompress or verify the checksum (`record-batch-validation.ts`).
 * Source: KIP-98; Kafka protocol guide, "Record".
 */

import { afterHeaders } from '../world/ordinary-records.ts'
import { ProtocolError, type ProtocolErrorCode } from './protocol-error.ts'
import {
  BATCH_FIELD,
  BATCH_HEADER_BYTES,
  batchBaseOffset,
  batchBaseTimestamp,
  batchBytes,
  batchCompression,
  batchLastOffsetDelta,
  batchMagic,
  batchMaxTimestamp,
  batchRecordCount,
  batchTimestampType,
  isSafeField,
  MAGIC,
} from './record-batch.ts'
import { nearestSafeInteger } from './schema.ts'
import { numberOf, shortVarint, sizeOf, TOO_LONG } from './short-varint.ts'
import { decodeUtf8 } from './utf8.ts'

/** More headers than a batch can hold. */
const ALL_HEADERS = 0x3fff_ffff

/** A record header: a key and a value with application metadata. */
export interface RecordHeader {
  readonly key: string
  readonly value: Uint8Array | null
}

/** A record as an object; key and values are views of the batch. */
export interface DecodedRecord {
  readonly offset: number
  /** Milliseconds since the Unix epoch, or -1. */
  readonly timestamp: number
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly RecordHeader[]
}

/** The positions of one record's fields in the array being read. Lengths are -1 for null. */
export interface RecordPlace {
  /** The record's index in its batch. */
  readonly index: number
  /** The record's byte range `[start, end)`, including its length field. */
  readonly start: number
  readonly end: number
  readonly offset: number
  /** Milliseconds since the Unix epoch, or -1; under LogAppendTime that of the batch. */
  readonly timestamp: number
  readonly keyStart: number
  readonly keyLength: number
  readonly valueStart: number
  readonly valueLength: number
  readonly headersStart: number
  readonly headersCount: number
}

/** The records of the batch at `at`, as objects whose byte fields are views of `bytes`. Errors: `ProtocolError`. */
export function decodeRecords(bytes: Uint8Array, at: number): DecodedRecord[] {
  const records: DecodedRecord[] = []
  const cursor = new RecordCursor(bytes, at)
  while (cursor.next()) records.push(cursor.record())
  cursor.throwProblem()
  return records
}

/** A cursor over the records of a batch. `next` stops at the end, or at the first malformed record and sets `problem`. */
export class RecordCursor implements RecordPlace {
  index = -1
  start = 0
  offset = -1
  /** The offset minus the base offset. It increases with every record. */
  offsetDelta = -1
  timestamp = -1
  keyStart = 0
  keyLength = -1
  valueStart = 0
  valueLength = -1
  headersStart = 0
  headersCount = 0
  /** How many headers of the current record `readHeaders` must still read. */
  headersLeft = 0
  /** Why the cursor stopped. Undefined if there is no problem. */
  problem: string | undefined
  problemCode: ProtocolErrorCode = 'MALFORMED'
  /** The byte position of the problem, or the start of the record that has it. */
  problemPosition = 0
  /** The array that all positions refer to. */
  readonly bytes: Uint8Array
  /** End of the records, exclusive. */
  private readonly recordsEnd: number
  private readonly count: number
  private readonly baseOffset: number
  private readonly lastOffsetDelta: number
  private readonly baseTimestamp: number
  /** The exact base timestamp, if the batch has timestamps beyond 2^53. Those are read as the nearest safe integer. */
  private readonly wideBaseTimestamp: bigint | undefined
  private readonly appendTime: number | undefined
  private position: number
  /** End of the record that is being read, exclusive. */
  private limit: number
  private bodyStart = 0
  /** Whether `readSimple` has handled every record so far. The records of a batch tend to be alike. */
  private isSimple = true

  /**
   * Places the cursor before the first record of the batch at `at`. For a compressed batch, pass the decompressed
   * `records`; positions then refer to that array.
   */
  constructor(bytes: Uint8Array, at: number, records?: Uint8Array) {
    const isWhole = bytes.length - at >= BATCH_HEADER_BYTES && batchBytes(bytes, at) <= bytes.length - at
    const batchEnd = isWhole ? at + batchBytes(bytes, at) : at + BATCH_HEADER_BYTES
    this.bytes = records ?? bytes
    this.position = records === undefined ? at + BATCH_HEADER_BYTES : 0
    this.recordsEnd = records === undefined ? batchEnd : records.length
    this.limit = this.recordsEnd
    this.count = isWhole ? batchRecordCount(bytes, at) : 0
    this.baseOffset = batchBaseOffset(bytes, at)
    this.lastOffsetDelta = batchLastOffsetDelta(bytes, at)
    this.baseTimestamp = batchBaseTimestamp(bytes, at)
    if (isWhole && !(Number.isSafeInteger(this.baseTimestamp) && isSafeField(bytes, at, 'maxTimestamp'))) {
      this.wideBaseTimestamp = new DataView(bytes.buffer, bytes.byteOffset).getBigInt64(at + BATCH_FIELD.baseTimestamp)
      this.isSimple = false
    }
    this.appendTime = batchTimestampType(bytes, at) === 'LogAppendTime' ? batchMaxTimestamp(bytes, at) : undefined
    if (!isWhole) this.stop('TRUNCATED', 'the bytes end before the record batch does', at)
    else if (batchMagic(bytes, at) !== MAGIC) {
      this.stop('UNSUPPORTED_VERSION', `a record batch of magic ${batchMagic(bytes, at)}`, at)
    } else if (records === undefined && batchCompression(bytes, at) !== 'none') {
      this.stop(
        'UNSUPPORTED_VERSION',
        `records compressed with ${batchCompression(bytes, at) ?? 'an unknown codec'}`,
        at,
      )
    } else if (this.recordsEnd < this.position) {
      this.stop('MALFORMED', 'a record batch shorter than its header', at)
    }
  }

  get end(): number {
    return this.limit
  }

  /** Moves to the next record. Returns false at the end or at a damaged record. It reads at most `headersMax` headers. */
  next(headersMax = ALL_HEADERS): boolean {
    if (this.problem !== undefined) return false
    if (this.index + 1 >= this.count) {
      const left = this.recordsEnd - this.position
      if (left > 0) this.stop('MALFORMED', `${left} bytes follow the last record`)
      return false
    }
    this.index++
    this.start = this.position
    if (this.isSimple && this.readSimple()) return true
    this.isSimple = false
    return this.readAny() && this.readHeaders(headersMax)
  }

  /** Reads up to this many of `headersLeft`. Returns false if the record is damaged. */
  readHeaders(count: number): boolean {
    const left = Math.max(this.headersLeft - count, 0)
    for (; this.headersLeft > left && this.problem === undefined; this.headersLeft--) {
      const keyLength = this.length("header's key")
      if (keyLength < 0) this.stop('MALFORMED', "a header's key is null")
      this.skip(keyLength, "header's key")
      this.skip(this.length("header's value"), "header's value")
    }
    if (this.problem !== undefined) return false
    if (left > 0 || this.position === this.limit) return true
    const { bodyStart, limit, position } = this
    return this.stop(
      'MALFORMED',
      `a record's length is ${limit - bodyStart} and its fields take ${position - bodyStart} bytes`,
    )
  }

  /**
   * The current record as an object, whose byte fields are views. Errors: `ProtocolError` for a header key that is not
   * UTF-8.
   */
  record(): DecodedRecord {
    return {
      offset: this.offset,
      timestamp: this.timestamp,
      key: this.view(this.keyStart, this.keyLength),
      value: this.view(this.valueStart, this.valueLength),
      headers: this.headers(),
    }
  }

  /** Throws a `ProtocolError` if the cursor has a problem. */
  throwProblem(): void {
    if (this.problem === undefined) return
    const error = new ProtocolError(this.problemCode, this.problemPosition, this.problem)
    throw this.index < 0 ? error : error.within(`records[${this.index}]`)
  }

  /**
   * Reads a valid record whose varints are short, as most are, faster than `readAny`. Returns false
   * and changes nothing for any other.
   */
  private readSimple(): boolean {
    const { bytes, position } = this
    const length = shortVarint(bytes, position)
    const attributesAt = position + sizeOf(length)
    const limit = attributesAt + numberOf(length)
    const time = shortVarint(bytes, attributesAt + 1)
    const deltaAt = attributesAt + 1 + sizeOf(time)
    const delta = shortVarint(bytes, deltaAt)
    const key = shortVarint(bytes, deltaAt + sizeOf(delta))
    const keyStart = deltaAt + sizeOf(delta) + sizeOf(key)
    const keyEnd = keyStart + Math.max(numberOf(key), 0)
    const value = shortVarint(bytes, keyEnd)
    const valueStart = keyEnd + sizeOf(value)
    const valueEnd = valueStart + Math.max(numberOf(value), 0)
    // Positions only ascend, so this also shows that everything was read within the record.
    const end = bytes[valueEnd] === 0 ? valueEnd + 1 : afterHeaders(bytes, valueEnd)
    if (end !== limit || limit > this.recordsEnd) return false
    const offsetDelta = numberOf(delta)
    if (offsetDelta <= this.offsetDelta || offsetDelta > this.lastOffsetDelta) return false
    if (time === TOO_LONG || numberOf(key) < -1 || numberOf(value) < -1) return false
    const timestamp = this.baseTimestamp + numberOf(time)
    if (!Number.isSafeInteger(timestamp)) return false
    // Do not use `??` here: it makes the engine allocate each timestamp on the heap.
    if (this.appendTime === undefined) this.timestamp = timestamp
    else this.timestamp = this.appendTime
    this.offsetDelta = offsetDelta
    this.offset = this.baseOffset + offsetDelta
    this.keyStart = keyStart
    this.keyLength = numberOf(key)
    this.valueStart = valueStart
    this.valueLength = numberOf(value)
    this.headersCount = bytes[valueEnd]! >> 1
    this.headersStart = valueEnd + 1
    this.position = limit
    this.limit = limit
    return true
  }

  private readAny(): boolean {
    this.limit = this.recordsEnd
    const length = this.varint()
    const start = this.position
    if (this.problem !== undefined) return false
    const left = this.recordsEnd - start
    if (length < 0 || length > left) {
      return this.stop('MALFORMED', `a record's length is ${length} and ${left} bytes of the batch are left`)
    }
    this.limit = start + length
    this.bodyStart = start
    this.readBody()
    return this.problem === undefined
  }

  private readBody(): void {
    // Record attributes are unused. Ignore them, for compatibility with future versions.
    this.skip(1, 'attributes')
    const { wideBaseTimestamp: wideBase } = this
    const timestamp = wideBase === undefined ? this.baseTimestamp + this.varlong() : this.wideTimestamp(wideBase)
    if (!Number.isSafeInteger(timestamp)) this.stop('OUT_OF_RANGE', "a record's timestamp is beyond 2^53 - 1")
    this.timestamp = this.appendTime ?? timestamp
    const offsetDelta = this.varint()
    if (offsetDelta <= this.offsetDelta || offsetDelta > this.lastOffsetDelta) {
      const detail = `offset delta ${offsetDelta} after ${this.offsetDelta}; the batch's last is ${this.lastOffsetDelta}`
      this.stop('MALFORMED', detail)
    }
    this.offsetDelta = offsetDelta
    this.offset = this.baseOffset + offsetDelta
    this.keyLength = this.length('key')
    this.keyStart = this.skip(this.keyLength, 'key')
    this.valueLength = this.length('value')
    this.valueStart = this.skip(this.valueLength, 'value')
    const headersCount = this.varint()
    if (headersCount < 0) this.stop('MALFORMED', `a record has ${headersCount} headers`)
    this.headersCount = headersCount
    this.headersStart = this.position
    this.headersLeft = headersCount
  }

  private headers(): RecordHeader[] {
    const headers: RecordHeader[] = []
    const after = this.position
    this.position = this.headersStart
    for (let index = 0; index < this.headersCount; index++) {
      const keyStart = this.skip(this.varint(), '') + 0
      const key = decodeUtf8(this.bytes, keyStart, this.position)
      if (key === undefined) throw new ProtocolError('MALFORMED', keyStart, "a header's key is not valid UTF-8")
      const length = this.varint()
      headers.push({ key, value: this.view(this.skip(length, ''), length) })
    }
    this.position = after
    return headers
  }

  private view(start: number, length: number): Uint8Array | null {
    return length < 0 ? null : this.bytes.subarray(start, start + length)
  }

  /** A length of -1 or more. */
  private length(what: string): number {
    const length = this.varint()
    if (length < -1) this.stop('MALFORMED', `the length of a record's ${what} is ${length}`)
    return length
  }

  /** Skips `count` bytes, or none if it is negative, and returns their start position. */
  private skip(count: number, what: string): number {
    const at = this.position
    if (count <= 0) return at
    if (count > this.limit - at) this.stop('MALFORMED', `a record's ${what} of ${count} bytes goes beyond the record`)
    else this.position = at + count
    return at
  }

  /** A zigzag int32. */
  private varint(): number {
    const bytes = this.bytes
    const limit = this.limit
    let at = this.position
    let value = 0
    for (let shift = 0; shift < 35 && at < limit; shift += 7) {
      const byte = bytes[at++]!
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) {
        if (shift === 28 && byte > 0x0f) break
        this.position = at
        return (value >>> 1) ^ -(value & 1)
      }
    }
    this.stop('MALFORMED', 'a varint does not end within its record or its 32 bits')
    return 0
  }

  /** A zigzag int64. A value beyond the safe integers gives an unsafe number. */
  private varlong(): number {
    let low = 0
    let high = 0
    for (let group = 0; group < 10 && this.position < this.limit; group++) {
      const byte = this.bytes[this.position++]!
      if (group < 4) low |= (byte & 0x7f) << (7 * group)
      else high += (byte & 0x7f) * 2 ** (7 * (group - 4))
      if (byte < 0x80) {
        const half = (low >>> 1) + high * 0x800_0000
        return (low & 1) === 1 ? -half - 1 : half
      }
    }
    this.stop('MALFORMED', 'a varlong does not end within its record or its 64 bits')
    return 0
  }

  /** Reads a timestamp delta exactly, and adds it as Java does, with wraparound. */
  private wideTimestamp(base: bigint): number {
    const start = this.position
    this.varlong()
    const groups = this.bytes.subarray(start, this.position)
    const zigzag = groups.reduceRight((sum, byte) => (sum << 7n) | BigInt(byte & 0x7f), 0n)
    return nearestSafeInteger(BigInt.asIntN(64, base + ((zigzag >> 1n) ^ -(zigzag & 1n))))
  }

  /** Records the first problem. */
  private stop(code: ProtocolErrorCode, problem: string, position = this.position): false {
    if (this.problem === undefined) {
      this.problem = problem
      this.problemCode = code
      this.problemPosition = position
    }
    return false
  }
}
