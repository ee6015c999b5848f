/**
 * Turns the JSON object in which a tool exports a record into a line of `record-json.ts`. Keys and values keep their text. Tools
 * share the names of their fields but not what those mean, so the tool is recognized by what only it writes:
 *
 *     kcat -J           "payload" without "timestamp". It writes null as null, and never base64
 *     Kafdrop           the value in "message". It writes null as "empty"
 *     kaf               "payload", and a "timestamp" in text. It writes null as "", and headers as {"Key","Value"} in base64
 *     kafkactl          "Partition" first. It writes base64 without a mark if the bytes are not UTF-8
 *     Redpanda Console  "partitionID"
 *     AWS Lambda        an event with "eventSource". It writes base64, and leaves out what is null
 *
 * rpk and Kafka UI leave out a value that is null, and rpk also one that is empty.
 */

import { isUtf8 } from 'node:buffer'
import { FileError } from '../file-error.ts'
import { isBase64 } from '../record-json.ts'
import {
  fromBase64,
  isDecodedPayload,
  literal,
  redpandaPayload,
  stringIn,
  undamaged,
  unwrapped,
} from './export-content.ts'
import { ExportFields, elementsOf, memberOf, membersOf, quoted } from './export-fields.ts'
import { type HeaderPair, headerPairs } from './export-headers.ts'
import type { Reading } from './formats.ts'
import { isJson } from './json-records.ts'

type Tool = 'kcat' | 'kafdrop' | 'kaf' | 'kafkactl' | 'redpanda' | 'lambda' | 'other'

const ZONED_TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|[+-]\d\d:?\d\d)(\[[\w/+-]+\])?$/

/** Returns undefined unless the JSON text is an event that AWS Lambda gets from Kafka. */
export function lambdaRecords(json: string): readonly string[] | undefined {
  if (
    !json.includes('"eventSource"') ||
    !/^"(aws:kafka|(aws:)?SelfManagedKafka)"$/.test(memberOf(json, 'eventSource') ?? '')
  )
    return undefined
  const records = membersOf(memberOf(json, 'records') ?? '').flatMap(({ source }) => elementsOf(source))
  return records.length === 0 ? undefined : records
}

export class JsonExport {
  readonly #fields: ExportFields
  readonly #reading: Reading
  readonly #tool: Tool

  /** @throws {FileError} */
  constructor(json: string, reading: Reading, isOfLambda = false) {
    this.#fields = new ExportFields(json, reading)
    this.#reading = reading
    this.#tool = isOfLambda ? 'lambda' : toolOf(this.#fields)
  }

  /** Whether the export says that the topic had other bytes, which the tool has decoded. */
  get isDecoded(): boolean {
    const fields = this.#fields
    if (this.#tool === 'redpanda') return [fields.part('key'), fields.part('value')].some(isDecodedPayload)
    return fields.members.some(({ name, source }) =>
      name === 'metadata'
        ? /"(AVRO|PROTOBUF|JSONSCHEMA)"/.test(source)
        : /schema_?id$/i.test(name) && /^"?[1-9]/.test(source),
    )
  }

  /** @throws {FileError} */
  line(): string {
    const place = JSON.stringify({
      topic: stringIn(this.#fields.part('topic')) ?? this.#akhqTopic(),
      partition: this.#integer('partition'),
      offset: this.#integer('offset') ?? 0,
      timestamp: this.#timestamp(),
    })
    const content = `"key":${this.#content('key')},"value":${this.#content('value')}`
    const headers = this.#headers().map(([name, value]) => `[${name},${asText(value)}]`)
    return `${place.slice(0, -1)},${content},"headers":[${headers.join()}]}`
  }

  #akhqTopic(): string | undefined {
    return stringIn(memberOf(this.#fields.part('topic'), 'name'))
  }

  #integer(part: 'partition' | 'offset'): number | undefined {
    const source = this.#fields.part(part) ?? 'null'
    if (/^(null|"?-1"?)$/.test(source)) return undefined
    if (/^"?\d+(\.0)?"?$/.test(source)) return Number(JSON.parse(source))
    throw new FileError(`its ${part} is not an integer; set ${this.#reading.flag} to values if the object is a value`)
  }

  #timestamp(): number | undefined {
    const source = this.#fields.part('timestamp') ?? 'null'
    if (/^(null|""|-1|"0001-01-01T00:00:00Z")$/.test(source)) return undefined
    const text = stringIn(source) ?? source
    const timeMs = this.#tool === 'kcat' ? Number(text) : millisecondsIn(text)
    if (Number.isSafeInteger(timeMs) && timeMs >= 0) return timeMs
    if (this.#reading.use !== 'copy') return undefined
    const name = this.#fields.nameOf('timestamp')!
    throw this.#reading.doubt(`its ${quoted(name)} is neither milliseconds since 1970 nor a time with its zone`, {
      [`ignore=${name}`]: 'to send the records with the current time',
    })
  }

  #content(part: 'key' | 'value'): string {
    const reading = this.#reading
    const written = this.#fields.part(part)
    if (written === undefined) return this.#absent(part)
    if (this.#tool === 'redpanda') return redpandaPayload(written, reading) ?? this.#nullOr('', part)
    const text = stringIn(written)
    if (text !== undefined && reading.meansNull(text, part)) return 'null'
    if ((this.#tool === 'kafdrop' && text === 'empty') || (this.#tool === 'kaf' && text === ''))
      return this.#nullOr(text, part)
    const encoding = reading.option('encoding') ?? (this.#tool === 'lambda' ? 'base64' : undefined)
    if (encoding === 'base64') return fromBase64(written)
    if (this.#tool === 'kcat') return literal(undamaged(written, reading))
    if (text === undefined) return unwrapped(written, reading)
    if (encoding === undefined && this.#mayBeBase64(text, part))
      throw reading.doubt(`its ${part} may be text or base64`, {
        'encoding=base64': 'if all keys and values are base64',
        'encoding=text': 'if none is',
      })
    return undamaged(this.#isJsonString(text, part) ? JSON.stringify(written) : written, reading)
  }

  #absent(part: 'key' | 'value'): string {
    if (part === 'key' || this.#tool === 'lambda') return 'null'
    const size = this.#fields.members.find(({ name }) => /^value_?size$/i.test(name))?.source ?? 'null'
    if (/^[1-9]/.test(size) || !this.#fields.part('offset') || !this.#fields.part('key'))
      throw new FileError('it has no `value`, `payload`, `content` or `message`; export the records with their values')
    return this.#nullOr('', part)
  }

  /** For a text that the tool also writes for null. Most records without a key have a null one. */
  #nullOr(text: string, part: 'key' | 'value'): string {
    const reading = this.#reading
    const isNull = reading.meansNull(text, part)
    if (isNull !== undefined) return isNull ? 'null' : JSON.stringify(text)
    return part === 'key' ? 'null' : JSON.stringify(reading.assumeTombstone(text))
  }

  /** Confluent's extension parses a string that was JSON, and so removes its quotes. */
  #isJsonString(text: string, part: 'key' | 'value'): boolean {
    const metadata = this.#fields.members.find(({ name }) => name === 'metadata')?.source
    return memberOf(memberOf(metadata, `${part}_metadata`), 'data_format') === '"JSON"' && !isJson(text)
  }

  #mayBeBase64(text: string, part: 'key' | 'value'): boolean {
    if (text === '' || !isBase64(text)) return false
    const fields = this.#fields
    const bytes = Buffer.from(text, 'base64')
    // Any word or number of four characters is base64 too.
    if (!isUtf8(bytes) && /^([A-Z]?[a-z]+|[A-Z]*)\d*$|^[\da-f]+$/.test(text) && !text.startsWith('AAAA')) return false
    if (this.#tool === 'kafkactl' && !isUtf8(bytes)) return true
    const key = stringIn(fields.part('key')) ?? ''
    const value = stringIn(fields.part('value')) ?? (fields.part('value') === 'null' ? '' : '?')
    if (!isBase64(key) || !isBase64(value)) return part === 'value' && text.startsWith('eyJ')
    // The REST Proxy and the records of AWS Lambda have just these fields, and other tools may have them too.
    const names = fields.members.map(({ name }) => name).filter((name) => !/^(key|topic|headers)$/.test(name))
    const isUsual = /^offset,partition,(timestamp,timestampType,)?value$/.test(names.sort().join())
    return isUsual || (part === 'value' && /^(eyJ|AAAA)/.test(text))
  }

  #headers(): readonly HeaderPair[] {
    const reading = this.#reading
    const source = this.#fields.part('headers') ?? 'null'
    const pairs = headerPairs(source, this.#tool === 'kcat')
    if (this.#tool === 'kcat') return pairs.map(([name, value]) => [name, undamaged(value, reading)])
    if (this.#tool === 'redpanda')
      return pairs.map(([name, value]) => [name, redpandaPayload(value, reading, true) ?? '""'])
    const encoding = reading.option('headers.encoding')
    const isCapitalized = /^\[\s*\{\s*"Key"/.test(source)
    if (this.#tool === 'kaf' && isCapitalized && encoding !== 'text')
      return pairs.map(([name, value]) => [fromBase64(name), fromBase64(value)])
    if (encoding === 'base64') return pairs.map(([name, value]) => [name, fromBase64(value)])
    const texts = pairs.flatMap(([, value]) => stringIn(value) || [])
    const isPadded = (text: string) => isBase64(text) && text.endsWith('=')
    // Azure Functions and the API of Confluent Cloud write all values in base64, and kafkactl those that are not UTF-8.
    const isOfApi = this.#fields.has('timestamp_type') && !this.#fields.has('metadata') && texts.some(isPadded)
    const mayBeBase64 =
      this.#tool === 'kafkactl' && !isCapitalized
        ? texts.some((text) => isPadded(text) && !isUtf8(Buffer.from(text, 'base64')))
        : (isCapitalized || isOfApi) && texts.length > 0 && texts.every(isBase64)
    if (encoding === undefined && mayBeBase64)
      throw reading.doubt('the values of its headers may be text or base64', {
        'headers.encoding=base64': 'if all are base64',
        'headers.encoding=text': 'if none is',
      })
    return pairs.map(([name, value]) => [name, /^\{\s*"base64"/.test(value) ? value : unwrapped(value, reading)])
  }
}

function toolOf(fields: ExportFields): Tool {
  if (fields.has('partitionID')) return 'redpanda'
  if (fields.nameOf('value') === 'message') return 'kafdrop'
  if (fields.nameOf('value') === 'payload')
    return fields.has('timestamp') ? (stringIn(fields.part('timestamp')) ? 'kaf' : 'other') : 'kcat'
  return fields.members[0]?.name === 'Partition' ? 'kafkactl' : 'other'
}

/** NaN if the unit or the zone is unclear. Jackson writes seconds with a fraction. */
function millisecondsIn(text: string): number {
  if (/^(\d{1,9}|\d{11,14})(\.0)?$/.test(text)) return Number(text)
  const [, seconds, fraction] = /^(\d{10})\.(\d+)$/.exec(text) ?? []
  if (fraction !== undefined) return Number(seconds + fraction.padEnd(3, '0').slice(0, 3))
  const [, day, time, zone] = ZONED_TIME.exec(text) ?? []
  return Date.parse(`${day}T${time}${zone?.replace(/(\d\d)(\d\d)$/, '$1:$2')}`)
}

/** Some tools parse the value of a header. */
function asText(source: string): string {
  return /^("|null$|\{\s*"base64")/.test(source) ? source : JSON.stringify(source)
}
