/**
 * Turns the JSON object in which a tool exports a record into a line of `record-json.ts`. Keys and values keep their text.
 *
 *     kcat -J           {"topic","partition","offset","ts","headers":["name","value",…],"key","payload"}
 *     rpk               {"topic","key","value","headers":[{"key","value"}],"timestamp","partition","offset"}
 *     Kafka UI          {"Value" or "Content","Offset","Key","Partition","Headers":{…},"Timestamp":"2024-…"}
 *     Redpanda Console  {"partitionID","offset","timestamp","headers":[{"key","value":PART}],"key":PART,"value":PART}
 *
 * A PART is {"payload","encoding"}, and perhaps "rawPayload" in base64. rpk leaves out a key or value that is null.
 */

import { FileError } from '../file-error.ts'
import { jsonMembers } from '../json-members.ts'
import { jsonRecords } from './json-records.ts'

/** JSON texts by their names in lower case. */
type Members = ReadonlyMap<string, string>

const VALUE_NAMES = ['value', 'payload', 'content']

/** Whether a JSON text has a partition and an offset beside its content. */
export function isExported(json: string): boolean {
  const members = membersOf(json)
  const hasPlace = partitionOf(members) !== undefined && integerOf(members.get('offset')) !== undefined
  return hasPlace && ['key', 'topic', ...VALUE_NAMES].some((name) => members.has(name))
}

/** Fields that only describe the record, such as its size, are dropped. @throws {FileError} */
export function exportedLine(json: string): string {
  const members = membersOf(json)
  if (members.has('payload_error') || members.has('key_error'))
    throw new FileError('kcat could not decode this record; export it again with the right -s and -r')
  const given = VALUE_NAMES.map((name) => members.get(name)).find((source) => source !== undefined)
  const isTombstone = members.has('key') && members.has('offset') && !members.has('value_size')
  if (given === undefined && !isTombstone)
    throw new FileError('it has no `value`, `payload` or `content`; export the records with their values')
  const unwrap = members.has('partitionid') ? payloadOf : (source: string) => source
  const [key, value] = [members.get('key'), given].map((source = 'null') => undamaged(unwrap(source)))
  const headers = headerPairs(members.get('headers') ?? 'null').map(
    ([name, each]) => `[${name},${asText(unwrap(each))}]`,
  )
  const time = members.get('timestamp') ?? members.get('ts') ?? ''
  const place = JSON.stringify({
    topic: JSON.parse(members.get('topic') ?? 'null') ?? undefined,
    partition: partitionOf(members),
    offset: integerOf(members.get('offset')) ?? 0,
    timestamp: integerOf(time) ?? (/^"\d{4}-.*(Z|[+-]\d\d:\d\d)"$/.test(time) ? Date.parse(JSON.parse(time)) : null),
  })
  return `${place.slice(0, -1)},"key":${key},"value":${value},"headers":[${headers.join()}]}`
}

/** Tools that print bytes as text replace those that are not UTF-8. @throws {FileError} */
export function undamaged(source: string): string {
  if (!/\ufffd|\\ufffd/i.test(source) || !/\\u00[01]/.test(source)) return source
  throw new FileError(
    'it has binary data that the export has damaged; export it decoded as JSON, or with samsa consume --format json',
  )
}

function membersOf(json: string): Members {
  return new Map(json.startsWith('{') ? jsonMembers(json).map(({ name, source }) => [name.toLowerCase(), source]) : [])
}

function partitionOf(members: Members): number | undefined {
  return integerOf(members.get('partition') ?? members.get('partitionid'))
}

function integerOf(source = ''): number | undefined {
  return /^"?\d+"?$/.test(source) ? Number(JSON.parse(source)) : undefined
}

function payloadOf(source: string): string {
  const part = membersOf(source)
  const encoding = part.get('encoding')
  if (encoding === undefined) return source
  if (part.get('ispayloadnull') === 'true' || /^"(null|none)"$/.test(encoding)) return 'null'
  if (!/^"(binary|utf8WithControlChars)"$/.test(encoding)) return part.get('payload') ?? 'null'
  if (part.has('rawpayload')) return `{"base64":${part.get('rawpayload')}}`
  throw new FileError('it has binary data without its bytes; save the messages with their raw data')
}

/** Names and values as JSON texts. */
function headerPairs(source: string): readonly (readonly [string, string])[] {
  const listed = (text: string) => (text.startsWith('[') ? jsonRecords(text, false)! : [text])
  if (source === 'null') return []
  if (source.startsWith('{'))
    return jsonMembers(source).flatMap((each) =>
      listed(each.source).map((value) => [JSON.stringify(each.name), value] as const),
    )
  const flat = listed(source).flatMap((each) => {
    if (!each.startsWith('{')) return listed(each)
    const header = membersOf(each)
    return [header.get('key') ?? header.get('name') ?? 'null', header.get('value') ?? 'null']
  })
  if (flat.length % 2 === 1) throw new FileError('one of its headers has a name and no value; complete it')
  return flat.flatMap((name, at) => (at % 2 === 0 ? [[name, flat[at + 1]!] as const] : []))
}

/** Some tools parse the value of a header. */
function asText(source: string): string {
  return /^("|null$|\{\s*"base64")/.test(source) ? source : JSON.stringify(source)
}
