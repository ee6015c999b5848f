/** Reads `--sample`: JSON lines in the format of `samsa produce --format json`, in which `{n}` stands for a unique number. */

import { FIRST_NUMBER } from '../../testing/live/rounds/ledger.ts'
import type { Sample, SampleRecord } from '../../testing/live/rounds/service-test.ts'
import { messageOf } from '../../world/message-of.ts'
import { wrongUsage } from '../command-error.ts'
import { jsonMembers } from '../kafka/records/json-members.ts'
import { recordInJson } from '../kafka/records/record-json.ts'
import { readTextFile } from '../text-file.ts'
import type { ServiceOptions } from './options.ts'
import { readSchemaFile, type SchemaFile } from './schema-file.ts'

const DEFAULT_LINE = '{"key": "key-{n}", "value": {"id": "key-{n}"}}'
const FORM = 'each line is a record, such as {"key": "order-{n}", "value": {"id": "order-{n}"}}'
/** Every round feeds the whole sample several times. */
const RECORDS_MAX = 100

type Schemas = Readonly<Record<'key' | 'value', SchemaFile | undefined>>

/** `needsUniqueKeys` says that outputs must be traced to their inputs. @throws {CommandError} */
export async function readSample(
  { sample: path, schema, keySchema }: Pick<ServiceOptions, 'sample' | 'schema' | 'keySchema'>,
  needsUniqueKeys: boolean,
): Promise<Sample> {
  if (path === undefined && (schema ?? keySchema) !== undefined)
    throw wrongUsage('a schema needs records; give --sample FILE')
  const read = (name: string | undefined) => (name === undefined ? undefined : readSchemaFile(name))
  const schemas = { key: await read(keySchema), value: await read(schema) }
  const text = path === undefined ? DEFAULT_LINE : readTextFile(path, FORM)
  const lines = text.split(/\r\n?|\n/).flatMap((line, index) => {
    if (line.trim() === '') return []
    const refuse = (why: string): never => {
      throw wrongUsage(`line ${index + 1} of ${path}: ${why}`)
    }
    const recordFor = (n: number): SampleRecord => recordOf(line.trim(), n, schemas, refuse)
    const { key, sharesKey } = recordFor(FIRST_NUMBER)
    if (needsUniqueKeys && (sharesKey || (key === null && !line.includes('{n}'))))
      refuse(`the key needs {n}, so that an output can be traced to its input; ${FORM}`)
    return [recordFor]
  })
  if (lines.length === 0) throw wrongUsage(`${path} has no records; ${FORM}`)
  if (lines.length > RECORDS_MAX)
    throw wrongUsage(`${path} has ${lines.length} records; keep one of each kind, and at most ${RECORDS_MAX}`)
  return { lines, schemas: { key: schemas.key?.registration, value: schemas.value?.registration } }
}

function recordOf(template: string, n: number, schemas: Schemas, refuse: (why: string) => never): SampleRecord {
  const json = template.replaceAll('{n}', String(n))
  const record = recordInJson(Buffer.from(json), FORM)
  if (typeof record === 'string') return refuse(record)
  // A line of `samsa consume` only says where its record came from.
  if (!record.isCopy && (record.topic ?? record.partition ?? record.timestampMs) !== undefined)
    refuse('samsa chooses the topic, the partition and the timestamp; leave them out')
  const encoded = (part: 'key' | 'value'): Uint8Array | null => {
    const plain = record[part] ?? null
    if (plain === null) return null
    try {
      return schemas[part]?.encode(jsonMembers(json).find(({ name }) => name === part)!.source) ?? Buffer.from(plain)
    } catch (error) {
      return refuse(`the ${part} does not fit its schema: ${messageOf(error)}`)
    }
  }
  const key = encoded('key')
  const keyText = Buffer.from(record.key ?? '').toString()
  const isUnique = keyText.includes(String(n))
  const name = isUnique ? keyText : String(n)
  return {
    name,
    json,
    key,
    value: encoded('value'),
    headers: record.headers ?? [],
    sharesKey: key !== null && !isUnique,
  }
}
