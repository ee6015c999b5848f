/** Reads `--sample`, and encodes its records as `--schema`, `--key-schema` and `--key-format` say. */

import { jsonMembers } from '../../record-files/json-members.ts'
import {
  FIRST_NUMBER,
  filledIn,
  isHttpHeader,
  SAMPLE_FORM,
  type SampleLine,
  sampleLines,
} from '../../record-files/sample-lines.ts'
import { readSchemaFile, type SchemaFile } from '../../record-files/schemas/schema-file.ts'
import type { Sample, SampleRecord } from '../../testing/live/rounds/service-test.ts'
import { messageOf } from '../../world/message-of.ts'
import { wrongUsage } from '../command-error.ts'
import { asUsage, readTextFile } from '../text-file.ts'

const DEFAULT_LINE = '{"key": "key-{n}", "value": {"id": "key-{n}"}}'
const NUMBERED = /\{(n|entity)\}/
const INTEGER_BYTES = { int: 4, long: 8 } as const

interface SampleOptions {
  readonly sample?: string | undefined
  readonly schema?: string | undefined
  readonly keySchema?: string | undefined
  readonly keyFormat?: keyof typeof INTEGER_BYTES | undefined
  /** The URL, if the lines are requests. */
  readonly url?: string
}

type Schemas = Readonly<Record<'key' | 'value', SchemaFile | undefined>>

/** `needsNumbers` says that effects must be traced to their inputs. @throws {CommandError} */
export async function readSample(options: SampleOptions, needsNumbers: boolean): Promise<Sample> {
  const { sample: path, schema, keySchema, keyFormat, url } = options
  if (path === undefined && (schema ?? keySchema) !== undefined)
    throw wrongUsage('a schema needs records; give --sample FILE')
  if (keyFormat !== undefined && keySchema !== undefined) throw wrongUsage('give either --key-format or --key-schema')
  const read = (name: string | undefined) =>
    name === undefined ? undefined : readSchemaFile(name).catch((error) => Promise.reject(asUsage(error)))
  const schemas = { key: await read(keySchema), value: await read(schema) }
  const usual = keyFormat === undefined ? DEFAULT_LINE : DEFAULT_LINE.replace('"key-{n}"', '{n}')
  const text = path === undefined ? usual : readTextFile(path, SAMPLE_FORM)
  const refuse = (message: string): never => {
    throw wrongUsage(message)
  }
  const lines = sampleLines(text, path ?? 'the sample', refuse).map((line) => {
    const has = (placeholder: string) => `${line.template} ${url}`.includes(placeholder)
    const recordFor = (n: number, entity = n): SampleRecord =>
      recordOf(line, { n: has('{n}') ? n : entity, entity }, schemas, keyFormat)
    const { value, headers = [] } = recordFor(FIRST_NUMBER)
    const texts = [value, ...headers.map((header) => header.value)].map((bytes) => Buffer.from(bytes ?? '').toString())
    // A request has no key.
    const isNumbered =
      url === undefined
        ? NUMBERED.test(line.template)
        : NUMBERED.test(url) || texts.join().includes(String(FIRST_NUMBER))
    if (needsNumbers && !isNumbered)
      line.refuse(`it needs {n}, so that its effects can be traced to it; ${SAMPLE_FORM}`)
    for (const [at, { key }] of headers.entries()) {
      if (url !== undefined && !isHttpHeader(key, texts[at + 1]!))
        line.refuse(
          `"${key}" cannot be a header of an HTTP request; use a name without spaces, and a value on one line`,
        )
    }
    return { recordFor, hasEntity: has('{entity}') }
  })
  return { lines, schemas: { key: schemas.key?.registration, value: schemas.value?.registration } }
}

function recordOf(
  line: SampleLine,
  { n, entity }: Readonly<Record<'n' | 'entity', number>>,
  schemas: Schemas,
  keyFormat: SampleOptions['keyFormat'],
): SampleRecord {
  const { json, record } = filledIn(line, n, Date.now(), entity)
  const encoded = (part: 'key' | 'value'): Uint8Array | null => {
    const plain = record[part] ?? null
    if (plain === null) return null
    try {
      return schemas[part]?.encode(jsonMembers(json).find(({ name }) => name === part)!.source) ?? Buffer.from(plain)
    } catch (error) {
      return line.refuse(`the ${part} does not fit its schema: ${messageOf(error)}`)
    }
  }
  const keyText = Buffer.from(record.key ?? '').toString()
  const plainKey = encoded('key')
  const key = plainKey === null || keyFormat === undefined ? plainKey : integerBytes(keyText, keyFormat, line)
  const isUnique = keyText.includes(String(n)) || keyText.includes(String(entity))
  return {
    name: isUnique ? keyText : String(n),
    json,
    key,
    value: encoded('value'),
    headers: record.headers ?? [],
    ...(record.timestampMs !== undefined && !record.isCopy && { timestampMs: record.timestampMs }),
    sharesKey: key !== null && !isUnique,
  }
}

/** As Java's serializers write it. */
function integerBytes(text: string, format: keyof typeof INTEGER_BYTES, line: SampleLine): Uint8Array {
  const length = INTEGER_BYTES[format]
  if (!/^-?\d{1,19}$/.test(text) || BigInt.asIntN(8 * length, BigInt(text)) !== BigInt(text))
    line.refuse(`the key does not fit --key-format ${format}; write a whole number, such as "key": {n}`)
  const bytes = Buffer.alloc(8)
  bytes.writeBigInt64BE(BigInt(text))
  return bytes.subarray(8 - length)
}
