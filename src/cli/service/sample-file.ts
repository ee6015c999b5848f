/** Reads `--sample`, and encodes its records with the schemas of `--schema` and `--key-schema`. */

import { jsonMembers } from '../../record-files/json-members.ts'
import { FIRST_NUMBER, filledIn, SAMPLE_FORM, type SampleLine, sampleLines } from '../../record-files/sample-lines.ts'
import type { Sample, SampleRecord } from '../../testing/live/rounds/service-test.ts'
import { messageOf } from '../../world/message-of.ts'
import { wrongUsage } from '../command-error.ts'
import { readTextFile } from '../text-file.ts'
import type { ServiceOptions } from './options.ts'
import { readSchemaFile, type SchemaFile } from './schema-file.ts'

const DEFAULT_LINE = '{"key": "key-{n}", "value": {"id": "key-{n}"}}'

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
  const text = path === undefined ? DEFAULT_LINE : readTextFile(path, SAMPLE_FORM)
  const refuse = (message: string): never => {
    throw wrongUsage(message)
  }
  const lines = sampleLines(text, path ?? 'the sample', refuse).map((line) => {
    const recordFor = (n: number): SampleRecord => recordOf(line, n, schemas)
    const { key, sharesKey } = recordFor(FIRST_NUMBER)
    if (needsUniqueKeys && (sharesKey || (key === null && !line.template.includes('{n}'))))
      line.refuse(`the key needs {n}, so that an output can be traced to its input; ${SAMPLE_FORM}`)
    return recordFor
  })
  return { lines, schemas: { key: schemas.key?.registration, value: schemas.value?.registration } }
}

function recordOf(line: SampleLine, n: number, schemas: Schemas): SampleRecord {
  const { json, record } = filledIn(line, n)
  const encoded = (part: 'key' | 'value'): Uint8Array | null => {
    const plain = record[part] ?? null
    if (plain === null) return null
    try {
      return schemas[part]?.encode(jsonMembers(json).find(({ name }) => name === part)!.source) ?? Buffer.from(plain)
    } catch (error) {
      return line.refuse(`the ${part} does not fit its schema: ${messageOf(error)}`)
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
