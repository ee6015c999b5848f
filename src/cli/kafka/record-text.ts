/**
 * Records as lines of text: the value alone, or one JSON object each with everything there is. What `consume` writes as
 * JSON `produce` reads.
 *
 * `{"topic":"t","partition":0,"offset":5,"timestamp":1700000000000,"key":"k","value":"v","headers":[["name","value"]]}`;
 * bytes that are no UTF-8 are `{"base64":"…"}`, a missing key or value is null.
 */

import type { ConsumedRecord } from '../../client/fetched-records.ts'
import type { ProducerRecord } from '../../client/producer.ts'

export type RecordFormat = 'text' | 'json'

/** What a line says of a record: where it goes is not in it. */
export type RecordContent = Omit<ProducerRecord, 'topic' | 'partition'>

type Bytes = string | { readonly base64: string } | null

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** The line of a record, without its end. */
export function lineOf(record: ConsumedRecord, format: RecordFormat): Uint8Array {
  if (format === 'text') return record.value ?? new Uint8Array(0)
  const { topic, partition, offset, timestampMs: timestamp, key, value, headers } = record
  const named = headers.map((header) => [header.key, shown(header.value)])
  const content = { key: shown(key), value: shown(value), headers: named }
  return Buffer.from(JSON.stringify({ topic, partition, offset, timestamp, ...content }))
}

/** The record of a JSON line, or what is wrong with the line. */
export function recordIn(line: Uint8Array): RecordContent | string {
  let json: unknown
  try {
    json = JSON.parse(decoder.decode(line))
  } catch (error) {
    return `it is no JSON (${error instanceof Error ? error.message : String(error)})`
  }
  if (!isObject(json)) return 'it is no JSON object'
  const { key = null, value, headers = [], timestamp } = json
  if (!('value' in json)) return 'it has no `value`; null deletes a key of a compacted topic'
  if (!isBytes(key) || !isBytes(value)) return '`key` and `value` are texts, {"base64":"…"} or null'
  if (!Array.isArray(headers) || !headers.every(isHeader)) return '`headers` are [["name","value"],…]'
  if (timestamp !== undefined && (!Number.isSafeInteger(timestamp) || (timestamp as number) < 0)) {
    return '`timestamp` is in milliseconds since 1970'
  }
  return {
    key: bytesOf(key),
    value: bytesOf(value),
    headers: headers.map(([name, content]) => ({ key: name, value: bytesOf(content) })),
    ...(timestamp === undefined ? {} : { timestampMs: timestamp as number }),
  }
}

function shown(bytes: Uint8Array | null): Bytes {
  if (bytes === null) return null
  try {
    return decoder.decode(bytes)
  } catch {
    return { base64: Buffer.from(bytes).toString('base64') }
  }
}

function bytesOf(bytes: Bytes): Uint8Array | null {
  if (bytes === null) return null
  return typeof bytes === 'string' ? Buffer.from(bytes) : Buffer.from(bytes.base64, 'base64')
}

function isBytes(value: unknown): value is Bytes {
  return value === null || typeof value === 'string' || (isObject(value) && isBase64(value['base64']))
}

function isBase64(value: unknown): boolean {
  return typeof value === 'string' && /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/.test(value)
}

function isHeader(value: unknown): value is readonly [string, Bytes] {
  return Array.isArray(value) && value.length === 2 && typeof value[0] === 'string' && isBytes(value[1])
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
