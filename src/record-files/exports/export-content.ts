/**
 * The bytes of a key, a value or a header in a JSON export. Each function takes JSON text, and returns the JSON text that
 * `record-json.ts` reads as those bytes. Tools wrap what is not plain text:
 *
 *     Confluent         {"__raw__": BASE64}
 *     Redpanda Console  {"payload","encoding"}, and perhaps "rawPayload" in base64, "size" and "isPayloadNull"
 *     Node              {"type":"Buffer","data":[BYTE,…]}
 */

import { isUtf8 } from 'node:buffer'
import { FileError } from '../file-error.ts'
import { isBase64 } from '../record-json.ts'
import { memberOf, membersOf } from './export-fields.ts'
import type { Reading } from './formats.ts'
import { isJson } from './json-records.ts'

const REDPANDA_PLAIN = /^"(text|json)"$/
const REDPANDA_BINARY = /^"(binary|utf8WithControlChars)"$/

/** Returns undefined unless the JSON text is a string. */
export function stringIn(source: string | undefined): string | undefined {
  return source?.startsWith('"') ? JSON.parse(source) : undefined
}

/** An object stands for its own text, even if it looks like samsa's notation for bytes. */
export function literal(source: string): string {
  return /^\{\s*"base64"/.test(source) ? JSON.stringify(source) : source
}

/** Text stays text, so that a sample's ids can be found in it. @throws {FileError} */
export function fromBase64(source: string): string {
  if (source === 'null') return source
  const text = stringIn(source)
  if (text === undefined || !isBase64(text)) throw new FileError('it has data that should be base64, but is not')
  return fromBytes(Buffer.from(text, 'base64'))
}

/** Java's bytes are signed. @throws {FileError} */
export function fromByteList(source: string): string {
  const list: unknown = JSON.parse(source)
  if (Array.isArray(list) && list.every((each) => Number.isInteger(each) && each >= -128 && each <= 255))
    return fromBytes(Buffer.from(list))
  throw new FileError('it has a list that should be of bytes, but is not')
}

/** @throws {FileError} */
export function unwrapped(source: string, reading: Reading): string {
  const members = membersOf(source)
  const names = members.map(({ name }) => name).join()
  if (names === '__raw__') return fromBase64(members[0]!.source)
  if (names === 'type,data' && members[0]!.source === '"Buffer"') return fromByteList(members[1]!.source)
  if (names === 'type,data' && /^"(JSON|BINARY|STRING)"$/.test(members[0]!.source) && !reading.option('encoding'))
    throw reading.doubt('it has `type` and `data` as in a request to the REST Proxy, which samsa does not unpack', {
      'encoding=text': 'to send them as they are',
    })
  return literal(undamaged(source, reading))
}

/** Tools that print bytes as text put U+FFFD in the place of those that are not UTF-8. @throws {FileError} */
export function undamaged(source: string, reading: Reading): string {
  if (!/\ufffd|(?<!\\)(\\\\)*\\ufffd/i.test(source) || reading.option('encoding') === 'text') return source
  throw reading.doubt(
    'it has U+FFFD, the mark of binary data that the export has damaged. Export it decoded as JSON, or with samsa consume --format json',
    { 'encoding=text': 'if the record really has that character' },
  )
}

/** Whether Redpanda Console shows a decoded form of the bytes, and did not save the bytes too. */
export function isDecodedPayload(part: string | undefined): boolean {
  const encoding = memberOf(part, 'encoding') ?? '"null"'
  return !REDPANDA_PLAIN.test(encoding) && !/^"(null|none)"$/.test(encoding) && !memberOf(part, 'rawPayload')
}

/** Returns undefined if the part may be null or empty. @throws {FileError} */
export function redpandaPayload(part: string, reading: Reading, isHeader = false): string | undefined {
  const encoding = memberOf(part, 'encoding')
  if (encoding === undefined) return unwrapped(part, reading)
  if (memberOf(part, 'isPayloadNull') === 'true' || encoding === '"null"') return 'null'
  if (encoding === '"none"') return undefined
  const raw = memberOf(part, 'rawPayload')
  const isEncoded = !REDPANDA_PLAIN.test(encoding) && !REDPANDA_BINARY.test(encoding)
  if (stringIn(raw) && (reading.use === 'copy' || !isEncoded)) return fromBase64(raw!)
  const payload = memberOf(part, 'payload')
  const exact = payload && !REDPANDA_BINARY.test(encoding) && sized(payload, part, isHeader)
  if (exact) return literal(undamaged(exact, reading))
  throw new FileError('it has data without its exact bytes; save the messages with their raw data')
}

/** Redpanda Console parses a payload that is JSON, and puts quotes around a header. The size shows what the bytes were. */
function sized(payload: string, part: string, isHeader: boolean): string | undefined {
  const text = stringIn(payload)
  if (text === undefined && /^[[{]/.test(payload)) return payload
  const inner = isHeader && text !== undefined && isJson(text) ? stringIn(text) : undefined
  const readings = [inner, text, payload].filter((each) => each !== undefined)
  const size = memberOf(part, 'size')
  const fitting = readings.find((each) => size === undefined || Buffer.byteLength(each) === Number(size))
  if (fitting !== undefined) return JSON.stringify(fitting)
  return text !== '' && !REDPANDA_PLAIN.test(memberOf(part, 'encoding')!) ? payload : undefined
}

function fromBytes(bytes: Buffer): string {
  return JSON.stringify(isUtf8(bytes) ? bytes.toString() : { base64: bytes.toString('base64') })
}
