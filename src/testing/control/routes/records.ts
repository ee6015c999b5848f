/** Records as JSON. Keys, values and the values of headers are text in the request's `encoding`. */

import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import type { Content, NewRecord } from '../../../cluster/topics/produce-records.ts'
import { anyText, mapOf, object, oneOf } from '../../../world/checks.ts'
import { wrong } from '../../../world/problem.ts'
import { limits } from '../limits.ts'
import { Refusal } from '../refusal.ts'
import { type Schema, shortText, titled } from '../schema.ts'
import { count, countOrNone, partition } from './fields.ts'

type Encoding = 'utf8' | 'base64'

export const encoding: Schema<Encoding> = { ...titled('Encoding', oneOf('utf8', 'base64')), default: 'utf8' }

const content: Schema<Content> = {
  type: ['string', 'null', 'object', 'array'],
  description: 'Text, null, or an object or list that is written as JSON.',
  rule: (value, at) =>
    isDeeper(value, limits.nesting) ? wrong(value, at, `nested at most ${limits.nesting} deep`) : undefined,
}
const stored: Schema<string | null> = { type: ['string', 'null'] }
const given = { key: content, value: content, headers: mapOf(content, shortText), partition, timestampMs: count }

export const newRecord = titled('NewRecord', object({}, given))
export const expectedRecord = titled('ExpectedRecord', object({}, { ...given, offset: count }))
export const storedRecord = titled(
  'StoredRecord',
  object({
    key: stored,
    value: stored,
    headers: mapOf(stored, anyText),
    partition,
    offset: count,
    timestampMs: countOrNone,
  }),
)

/** Turns base64 into bytes. Absent fields stay absent. @throws {Refusal} */
export function decoded<T extends NewRecord>(records: readonly T[], from: Encoding = 'utf8'): readonly T[] {
  if (from === 'utf8') return records
  return records.map((record, index) => {
    const bytesOf = (given: Content | undefined) => {
      if (typeof given !== 'string') return given
      const bytes = Buffer.from(given, 'base64')
      // Node skips what is not base64.
      if (bytes.toString('base64') === given.padEnd(Math.ceil(given.length / 4) * 4, '=')) return bytes
      throw new Refusal(400, `body.records[${index}] has text that is not base64; encode its key, value and headers`)
    }
    const { key, value, headers } = record
    const pairs = headers && Object.entries(headers).map(([name, each]) => [name, bytesOf(each)])
    return { ...record, key: bytesOf(key), value: bytesOf(value), headers: pairs && Object.fromEntries(pairs) }
  })
}

/** Of headers with the same name, the last is returned. @throws {Refusal} if the records are too large */
export function encoded(records: readonly ConsumedRecord[], to: Encoding = 'utf8') {
  let total = 0
  const encodeWithinLimit = (bytes: Uint8Array | null, name = ''): string | null => {
    total += name.length + (bytes?.length ?? 0)
    if (total <= limits.recordBytes) return bytes && Buffer.from(bytes).toString(to)
    throw new Refusal(409, `the topic has more than ${limits.recordBytes} bytes; read it with a Kafka client`)
  }
  return records.map(({ key, value, headers, partition, offset, timestampMs }) => ({
    key: encodeWithinLimit(key),
    value: encodeWithinLimit(value),
    headers: Object.fromEntries(headers.map((header) => [header.key, encodeWithinLimit(header.value, header.key)])),
    partition,
    offset,
    timestampMs,
  }))
}

function isDeeper(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false
  return levels === 0 || Object.values(value).some((inner) => isDeeper(inner, levels - 1))
}
