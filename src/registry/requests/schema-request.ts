/** A schema in the body of a request: checked, parsed with all that it uses, and in the form in which it is stored. */

import type { ReadableSchema, SchemaFormats } from '../formats/format.ts'
import { SchemaError } from '../json.ts'
import { dependenciesOf, formatOf, readStored } from '../read-stored.ts'
import type { RegistryState } from '../registry-state.ts'
import {
  type SchemaContent,
  type SchemaReference,
  type SchemaType,
  type StoredSchema,
  schemaTypes,
} from '../stored-schema.ts'
import { BATCH_BYTES_MAX } from '../topic/batch-producer.ts'
import { parseReferences } from '../topic/topic-records.ts'
import { type Parameters, Refusal } from './answers.ts'
import { flagOf } from './parameters.ts'

/** Longer schemas are not even parsed. It leaves room for white space, which is not stored. */
const SCHEMA_LENGTH_MAX = 4 * BATCH_BYTES_MAX

export interface GivenSchema {
  readonly content: SchemaContent
  readonly readable: ReadableSchema
  readonly isNormalised: boolean
  /** Set when schemas are imported from another registry. */
  readonly id: number | undefined
  readonly version: number | undefined
}

/** @throws {Refusal} where it makes no sense. */
export function givenSchema(state: RegistryState, request: Parameters, subject: string): GivenSchema {
  const fields = fieldsOf(request)
  const { schema, metadata, ruleSet } = fields
  if (typeof schema !== 'string') {
    throw new Refusal(
      'invalidSchema',
      'the request has no "schema"; it is a text, such as {"schema": "{\\"type\\": …}"}',
    )
  }
  if (schema.length > SCHEMA_LENGTH_MAX) {
    throw new Refusal(
      'schemaTooLarge',
      `the schema has ${schema.length} characters, and a record holds ${BATCH_BYTES_MAX} bytes; split it with references`,
    )
  }
  const type = typeOf(fields['schemaType'])
  const references = parseReferences(fields['references'])?.map((reference) => pinned(state, reference))
  if (references === undefined) {
    throw new Refusal('invalidSchema', 'each of the "references" has a name, a subject and a version')
  }
  const config = { ...state.config(null), ...state.config(subject) }
  const isNormalised = flagOf(request, 'normalize') || config['normalize'] === true
  const format = formatOf(request.formats, type)
  try {
    const dependencies = dependenciesOf(state, references)
    // A schema file may begin with a byte order mark.
    const readable = format.read(schema.replace(/^\ufeff/, ''), { dependencies, isNormalised, isNew: true })
    const content = {
      type,
      references,
      schema: readable.text,
      ...given('metadata', metadata),
      ...given('ruleSet', ruleSet),
    }
    return { content, readable, isNormalised, id: numberOf(fields['id']), version: numberOf(fields['version']) }
  } catch (error) {
    if (error instanceof SchemaError)
      throw new Refusal('invalidSchema', `the schema is not valid ${type}: ${error.message}`)
    throw error
  }
}

/** The version among these that means the same, the last one first. */
export function sameAs(
  state: RegistryState,
  { content, readable, isNormalised }: GivenSchema,
  versions: readonly StoredSchema[],
  formats: SchemaFormats,
): StoredSchema | undefined {
  const id = state.idOf(content)
  const known = id === undefined ? undefined : versions.findLast((each) => each.id === id)
  if (known !== undefined) return known
  // Another registry may have stored it with different formatting, or with metadata.
  return versions.findLast((each) => {
    if (each.type !== content.type || !isSame(each.references, content.references)) return false
    if (content.metadata !== undefined && !isSame(each.metadata, content.metadata)) return false
    if (content.ruleSet !== undefined && !isSame(each.ruleSet, content.ruleSet)) return false
    return each.schema === readable.text || readStored(state, each, formats, isNormalised)?.text === readable.text
  })
}

export function fieldsOf({ body }: Parameters): Readonly<Record<string, unknown>> {
  if (typeof body === 'object' && body !== null && !Array.isArray(body)) return body as Record<string, unknown>
  throw new Refusal('badRequest', 'the request has no body that is a JSON object')
}

/** Version −1 means the latest at registration; what an id stands for must not change afterwards. */
function pinned(state: RegistryState, reference: SchemaReference): SchemaReference {
  const latest = reference.version === -1 ? state.versions(reference.subject, 'existing').at(-1) : undefined
  return latest === undefined ? reference : { ...reference, version: latest.version }
}

function typeOf(given: unknown): SchemaType {
  const type = schemaTypes.find((each) => each === (given ?? 'AVRO'))
  if (type !== undefined) return type
  throw new Refusal(
    'invalidSchema',
    `the type of the schema is ${JSON.stringify(given)}; it is one of ${schemaTypes.join(', ')}`,
  )
}

/** Java's clients send null, 0 or −1 for what they do not mean. */
function numberOf(value: unknown): number | undefined {
  return typeof value === 'number' && Number.isSafeInteger(value) && value > 0 && value < 2 ** 31 ? value : undefined
}

function given(name: 'metadata' | 'ruleSet', value: unknown): Partial<SchemaContent> {
  return value === undefined || value === null ? {} : { [name]: value }
}

function isSame(a: unknown, b: unknown): boolean {
  return JSON.stringify(a) === JSON.stringify(b)
}
