/** Encodes the samples of a simulation as its `samples` say, and decodes records for the comparison. */

import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import { FileError } from '../../../record-files/file-error.ts'
import type { FilledLine, SampleLine } from '../../../record-files/sample-lines.ts'
import type { EncodedParts } from '../../../record-files/schemas/sample-encoding.ts'
import { encodedParts, INTEGER_BYTES } from '../../../record-files/schemas/sample-encoding.ts'
import type { SchemaFile } from '../../../record-files/schemas/schema-file.ts'
import type { RecordParts } from '../../judge/outcome/records.ts'
import type { ApplicationCode } from '../code/application-code.ts'
import type { SimulatedSamples } from '../definition.ts'
import type { RunRegistry } from '../outside/http/registry-handler.ts'

export type Encode = (line: SampleLine, filled: FilledLine) => EncodedParts

/** Every run loads the definition again, and parsing a schema is slow. */
const schemaFiles = new WeakMap<ApplicationCode, Map<string, Promise<SchemaFile>>>()

/** Registers the schemas of a topic. @throws {FileError} */
export async function encoderOf(
  topic: string,
  options: SimulatedSamples,
  code: ApplicationCode,
  registry: RunRegistry | undefined,
): Promise<Encode> {
  const files = schemaFiles.getOrInsert(code, new Map())
  const read = async (given: SimulatedSamples['schema'] = {}) => {
    const name = typeof given === 'string' ? given : new Map(Object.entries(given)).get(topic)
    if (name === undefined) return undefined
    const { readSchemaFile } = await import('../../../record-files/schemas/schema-file.ts')
    return files.getOrInsertComputed(name, () => readSchemaFile(code.beside(name)))
  }
  const keyFormat = options.keyFormat && { type: options.keyFormat, option: 'samples.keyFormat' }
  const encoding = { key: await read(options.keySchema), value: await read(options.schema), keyFormat }
  if (encoding.key && keyFormat) throw new FileError('give either samples.keyFormat or samples.keySchema')
  const registration = registry?.registration
  await registration?.add(topic, { key: encoding.key?.registration, value: encoding.value?.registration })
  return (line, filled) => {
    const { key, value } = encodedParts(line, filled, encoding)
    return {
      key: registration?.prefixed(topic, 'key', key) ?? key,
      value: registration?.prefixed(topic, 'value', value) ?? value,
    }
  }
}

/** The record with JSON for what a schema has encoded, and with digits for a key in the format of the samples. */
export function decodedRecord(
  { key, value, headers }: ConsumedRecord,
  registry: RunRegistry | undefined,
  { keyFormat }: SimulatedSamples = {},
): RecordParts {
  const isInteger = keyFormat !== undefined && key?.length === INTEGER_BYTES[keyFormat] && key[0] === 0
  return {
    key: isInteger ? String(BigInt(`0x${Buffer.from(key).toString('hex')}`)) : registry?.decode(key) || key,
    value: registry?.decode(value) || value,
    headers,
  }
}
