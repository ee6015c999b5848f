/**
 * Records as JSON lines. `produce` reads what `consume` writes:
 *
 *     {"topic":"t","partition":0,"offset":5,"timestamp":1700000000000,"key":"k","value":"v","headers":[["name","value"]]}
 *
 * Bytes that are not UTF-8 are written as `{"base64":"…"}`, and a missing key or value as null. On input, a key or value may be any
 * other JSON value too; it is sent exactly as it is written. No field is dropped silently: a line with an unknown one is rejected.
 */

import { isUtf8 } from 'node:buffer'
import type { ConsumedRecord } from '../client/fetched-records.ts'
import type { ProducerRecord } from '../client/record-to-send.ts'
import { NO_TIMESTAMP } from '../protocol/record-batch.ts'
import { jsonIn } from '../world/caught.ts'
import { isObject } from '../world/checks.ts'
import { messageOf } from '../world/message-of.ts'
import { nearestName } from '../world/nearest-name.ts'
import { type JsonMember, jsonMembers } from './json-members.ts'

/** A record as a line describes it. */
export interface LineRecord extends Omit<ProducerRecord, 'topic'> {
  readonly topic?: string
  /** The line has an offset, so it was read from a topic: its `topic` and `partition` say where it came from. */
  readonly isCopy?: boolean
}

type Content = Uint8Array | null
type Headers = NonNullable<ProducerRecord['headers']>

const FIELDS: readonly string[] = ['topic', 'partition', 'offset', 'timestamp', 'key', 'value', 'headers']
const FORM = `the fields are ${FIELDS.join(', ')}. To send each whole line as a value, omit --format json`
const ONE_PER_LINE = 'each line must be one whole object; --input-format reads other forms'
const HEADERS_FORM =
  '`headers` must be [["name","value"],…] or {"name":"value",…}, with strings, {"base64":"…"} or null as values'
const NOT_UTF8 =
  'it is not UTF-8; convert text, for example with iconv -f latin1 -t utf-8, and export binary data with samsa consume --format json'
const PARTITION_MAX = 2 ** 31 - 1
/** Half of a surrogate pair, which has no encoding in UTF-8. */
const LONE_SURROGATE = /\p{Cs}/u

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** The line of a record, without the line end. */
export function jsonOf(record: ConsumedRecord): string {
  const { topic, partition, offset, timestampMs: timestamp, key, value, headers } = record
  const named = headers.map((header) => [header.key, shown(header.value)])
  const content = { key: shown(key), value: shown(value), headers: named }
  return JSON.stringify({ topic, partition, offset, timestamp, ...content })
}

/** Returns the record of a line, or what is wrong with the line. `form` is the advice for a line with other fields. */
export function recordInJson(line: Uint8Array, form = FORM): LineRecord | string {
  if (!isUtf8(line)) return NOT_UTF8
  const text = decoder.decode(line)
  let json: unknown
  try {
    json = JSON.parse(text)
  } catch {
    if (/\}\r\{/.test(text)) return 'the lines end with a carriage return alone; convert them to LF or CR LF'
    return `${syntaxProblem(text)}: ${ONE_PER_LINE}`
  }
  if (!isObject(json)) return `it is not a JSON object: ${ONE_PER_LINE}`
  const members = jsonMembers(text)
  const problem = namesProblem(members, form) ?? positionProblem(json)
  if (problem !== undefined) return problem
  const source = (field: string): string => members.find(({ name }) => name === field)?.source ?? 'null'
  const key = contentOf('`key`', json['key'] ?? null, source('key'))
  if (typeof key === 'string') return key
  const value = contentOf('`value`', json['value'], source('value'))
  if (typeof value === 'string') return value
  const headers = headersOf(json['headers'] ?? [], source('headers'))
  if (typeof headers === 'string') return headers
  const { topic, partition, offset, timestamp } = json
  return {
    key,
    value,
    headers,
    isCopy: typeof offset === 'number',
    ...(typeof topic === 'string' ? { topic } : {}),
    ...(typeof partition === 'number' ? { partition } : {}),
    ...(typeof timestamp === 'number' && timestamp !== NO_TIMESTAMP ? { timestampMs: timestamp } : {}),
  }
}

/** Returns undefined if the text is JSON. */
export function syntaxProblem(text: string): string | undefined {
  try {
    JSON.parse(text)
    return undefined
  } catch (error) {
    // The engine quotes a few characters around the error, which may be a part of a secret.
    return `it is not JSON (${messageOf(error).replace(/, (\.\.\.)?".*|^".*" is /s, '')})`
  }
}

/** Whether the text is a JSON object that is plainly no record, not even one with a mistyped field. */
export function isBareValue(text: string): boolean {
  const json = jsonIn(text)
  if (!isObject(json) || 'key' in json || 'headers' in json) return false
  return Object.keys(json).some((name) => !FIELDS.includes(name) && !nearestName(name.toLowerCase(), FIELDS))
}

/** Whether the text is padded standard base64. */
export function isBase64(text: string): boolean {
  return text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text)
}

function namesProblem(members: readonly JsonMember[], form: string): string | undefined {
  const names = members.map(({ name }) => name)
  const unknown = names.find((name) => !FIELDS.includes(name))
  if (unknown !== undefined) {
    const meant = nearestName(unknown.toLowerCase(), FIELDS)
    const advice = meant === undefined ? form : `did you mean \`${meant}\`?`
    return `unknown field \`${unknown.slice(0, 100)}\`; ${advice}`
  }
  const repeated = names.find((name, index) => names.indexOf(name) < index)
  if (repeated !== undefined) return `it has the field \`${repeated}\` twice`
  return names.includes('value') ? undefined : 'it has no `value`; for a tombstone, write "value":null'
}

/** Checks the fields that are not content. Null counts as absent. */
function positionProblem(json: Readonly<Record<string, unknown>>): string | undefined {
  const { topic = null, partition, offset, timestamp } = json
  if (topic !== null && (typeof topic !== 'string' || !/^[\w.-]{1,249}$/.test(topic))) {
    return '`topic` must be the name of a topic'
  }
  if (!isAbsentOrIn(partition, 0, PARTITION_MAX)) return `\`partition\` must be an integer from 0 to ${PARTITION_MAX}`
  if (!isAbsentOrIn(offset, 0, Number.MAX_SAFE_INTEGER)) return '`offset` must be an integer of at least 0'
  if (isAbsentOrIn(timestamp, NO_TIMESTAMP, Number.MAX_SAFE_INTEGER)) return undefined
  return '`timestamp` must be an integer: milliseconds since 1970'
}

function isAbsentOrIn(value: unknown, min: number, max: number): boolean {
  if (value === undefined || value === null) return true
  return typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max
}

/** The bytes of a key or value, or what is wrong with it. Using `source` keeps 64-bit integers and decimals exact. */
function contentOf(what: string, value: unknown, source: string): Content | string {
  if (value === null) return null
  if (typeof value === 'string') {
    return LONE_SURROGATE.test(value)
      ? `${what} has half of a \\u surrogate pair, which is not text`
      : Buffer.from(value)
  }
  if (!isBase64Object(value)) return Buffer.from(source)
  const { base64 } = value
  const isValid = typeof base64 === 'string' && isBase64(base64)
  return isValid ? Buffer.from(base64, 'base64') : `${what} has a \`base64\` that is not padded standard base64`
}

function headersOf(value: unknown, source: string): Headers | string {
  // Header names may repeat, and their order matters; a parsed object keeps neither.
  const pairs = isObject(value) ? jsonMembers(source).map((each) => [each.name, JSON.parse(each.source)]) : value
  if (!Array.isArray(pairs) || !pairs.every(isHeader)) return HEADERS_FORM
  const headers: Headers[number][] = []
  for (const [key, written] of pairs) {
    const content = contentOf(`the header \`${key.slice(0, 100)}\``, written, '')
    if (typeof content === 'string') return content
    headers.push({ key, value: content })
  }
  return headers
}

function isHeader(pair: unknown): pair is readonly [string, unknown] {
  if (!Array.isArray(pair) || pair.length !== 2) return false
  const [name, value] = pair
  const isName = typeof name === 'string' && !LONE_SURROGATE.test(name)
  return isName && (value === null || typeof value === 'string' || isBase64Object(value))
}

function shown(bytes: Content): string | { readonly base64: string } | null {
  if (bytes === null) return null
  return isUtf8(bytes) ? decoder.decode(bytes) : { base64: Buffer.from(bytes).toString('base64') }
}

function isBase64Object(value: unknown): value is { readonly base64: unknown } {
  return isObject(value) && 'base64' in value && Object.keys(value).length === 1
}
