/**
 * Reads the schema of a sample and those that it references, with the registry's parsers, and encodes JSON with it. The result is
 * what follows the schema's id in Confluent's wire format.
 */

import { resolve } from 'node:path'
import { parseAvro } from '../../services/registry/avro/parse.ts'
import { readAvro } from '../../services/registry/formats/avro.ts'
import type { Dependency, SchemaFormat } from '../../services/registry/formats/format.ts'
import { MissingReference, parseJson, SchemaError } from '../../services/registry/json.ts'
import { encodeAvro } from '../../services/registry/node/values/avro-encoder.ts'
import { messageOf } from '../../world/message-of.ts'
import { FileError } from '../file-error.ts'
import type { SampleSchema } from './registration.ts'
import { readSchemaSource, referencedSource, type SchemaSource } from './schema-source.ts'

export interface SchemaFile {
  readonly registration: SampleSchema
  /** @throws {Error} if the JSON text does not fit the schema */
  readonly encode: (json: string) => Uint8Array
}

const kinds = { AVRO: 'an Avro', PROTOBUF: 'a Protobuf', JSON: 'a JSON' } as const

/** Without `#MESSAGE`, the first message of a Protobuf schema is used. @throws {FileError} */
export async function readSchemaFile(name: string): Promise<SchemaFile> {
  const [, path = name, message] = /^(.*\.(?:proto|json))#([\w.]+)$/i.exec(name) ?? []
  let kind = 'a'
  try {
    const source = readSchemaSource(path)
    kind = kinds[source.schemaType]
    const format = await formatOf(source)
    const registration = new Linker(format).link(source)
    return { registration, encode: await encoderOf(registration, format, message) }
  } catch (error) {
    throw error instanceof FileError
      ? error
      : new FileError(`cannot use ${name} as ${kind} schema: ${messageOf(error)}`)
  }
}

async function formatOf({ schemaType }: SchemaSource): Promise<SchemaFormat> {
  if (schemaType === 'AVRO') return { read: readAvro }
  if (schemaType === 'JSON')
    return (await import('../../services/registry/node/formats/json-schema.ts')).jsonSchemaFormat
  return (await import('../../services/registry/node/formats/protobuf/format.ts')).protobufFormat
}

/** Adds to a schema each reference that the parser misses. */
class Linker {
  readonly #format: SchemaFormat
  /** By path. Undefined while its references are being linked. */
  readonly #linked = new Map<string, SampleSchema | undefined>()

  constructor(format: SchemaFormat) {
    this.#format = format
  }

  /** @throws {SchemaError} */
  link(source: SchemaSource): SampleSchema {
    const path = resolve(source.path)
    const known = this.#linked.get(path)
    if (known !== undefined) return known
    if (this.#linked.has(path))
      throw new SchemaError('its references form a circle, which a registry cannot hold; join the files')
    this.#linked.set(path, undefined)
    const references = new Map<string, SampleSchema>()
    const linked = { schemaType: source.schemaType, schema: source.schema, references }
    for (let name = this.#missingIn(linked); name !== undefined; name = this.#missingIn(linked)) {
      const referenced = referencedSource(source, name)
      try {
        references.set(name, this.link(referenced))
      } catch (error) {
        throw error instanceof SchemaError ? new SchemaError(`in ${referenced.path}: ${error.message}`) : error
      }
    }
    this.#linked.set(path, linked)
    return linked
  }

  #missingIn(linked: SampleSchema): string | undefined {
    try {
      this.#format.read(linked.schema, { dependencies: dependenciesOf(linked), isNormalised: false, isNew: true })
      return undefined
    } catch (error) {
      if (error instanceof MissingReference && !linked.references.has(error.reference)) return error.reference
      throw error
    }
  }
}

/** Direct and indirect ones, each after its own. */
function dependenciesOf({ references }: SampleSchema, found = new Map<string, Dependency>()): readonly Dependency[] {
  for (const [name, referenced] of references) {
    if (found.has(name)) continue
    dependenciesOf(referenced, found)
    found.set(name, { name, schema: referenced.schema })
  }
  return [...found.values()]
}

async function encoderOf(
  linked: SampleSchema,
  format: SchemaFormat,
  message: string | undefined,
): Promise<SchemaFile['encode']> {
  const { schemaType, schema } = linked
  const dependencies = dependenciesOf(linked)
  const parsed = (json: string) => parseJson(json, { refusesRepeatedKeys: true })
  if (schemaType === 'PROTOBUF') {
    const { ProtobufMessages } = await import('../../services/registry/node/values/protobuf-messages.ts')
    const encode = new ProtobufMessages(schema, dependencies).encoderOf(message)
    return (json) => encode(parsed(json))
  }
  if (message !== undefined) throw new SchemaError(`only Protobuf has messages; leave out #${message}`)
  if (schemaType === 'AVRO') {
    const { type } = parseAvro(schema, { dependencies: new Set(dependencies.map((each) => each.schema)) })
    return (json) => encodeAvro(type, parsed(json))
  }
  const validated = new Set<string>()
  return (json) => {
    // Validation is slow, and later records differ only in their number.
    const shape = json.replace(/\d/g, '0')
    const problems = validated.has(shape) ? [] : problemsOf(() => format.validate?.(json, schema, dependencies))
    if (problems.length > 0) throw new Error(problems.join('; '))
    validated.add(shape)
    return Buffer.from(json)
  }
}

/** The text is sent as it is written, so nothing is lost if the schema cannot validate it, as with draft 4. */
function problemsOf(validate: () => readonly string[] | undefined): readonly string[] {
  try {
    return validate() ?? []
  } catch (error) {
    if (error instanceof SchemaError) return []
    throw error
  }
}
