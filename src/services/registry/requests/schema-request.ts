/**
 * Validates the schema in a request's body, parses it with its references, and converts it to the form in which it is
 * stored.
 */

import type { ReadableSchema, SchemaFormats } from '../formats/format.ts'
import { SchemaError } from '../json.ts'
import { dependenciesOf, formatOf, spellingOf } from '../read-stored.ts'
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
import { bodyOf, type Fields, refuseOtherFields } from './body.ts'
import { contractIn, type DataContract, hasContract } from './data-contract.ts'
import { flagOf } from './parameters.ts'

/** White space is mostly not stored, so it has room beyond the size of a record. */
const SCHEMA_LENGTH_MAX = 4 * BATCH_BYTES_MAX
const FIELDS = ['schema', 'schemaType', 'references', 'metadata', 'ruleSet', 'id', 'version']
/** Responses have these, and tools send a response back to copy a schema. */
const DESCRIPTIVE_FIELDS = ['subject', 'guid', 'ts', 'deleted', 'schemaTags']

export interface GivenSchema {
  readonly content: SchemaContent
  readonly readable: ReadableSchema
  readonly isNormalised: boolean
  /** Set when schemas are imported from another registry. */
  readonly id: number | undefined
  readonly version: number | undefined
}

/** @throws {Refusal} if the request or its schema is invalid. */
export function givenSchema(state: RegistryState, request: Parameters, subject: string): GivenSchema {
  const body = bodyOf(request)
  const contract = contractIn(body)
  const fields: Fields = { ...body, ...latestIfOmitted(state, subject, body['schema'], contract) }
  const schema = checkedText(fields['schema'])
  refuseOtherFields(body, FIELDS, DESCRIPTIVE_FIELDS)
  const id = numberOf(body, 'id')
  const version = numberOf(body, 'version')
  const type = typeOf(fields['schemaType'])
  const listed = parseReferences(fields['references'])?.map((reference) => pinned(state, reference))
  if (listed === undefined) {
    throw new Refusal(
      'invalidSchema',
      '"references" must be a list of objects, each with a name, a subject and a numeric version',
    )
  }
  const config = { ...state.config(null), ...state.config(subject) }
  const isNormalised = flagOf(request, 'normalize') || config['normalize'] === true
  const references = type === 'PROTOBUF' && isNormalised ? byName(listed) : listed
  const given = { type, references, schema, ...contract }
  // The topic may hold Protobuf schemas in other spellings than the canonical one. They keep their ids in every subject.
  const isStored = type === 'PROTOBUF' && !isNormalised && state.idOf(given) !== undefined
  const format = formatOf(request.formats, type)
  try {
    const dependencies = dependenciesOf(state, references)
    const readable = format.read(schema, { dependencies, isNormalised, isNew: !isStored })
    return { content: isStored ? given : { ...given, schema: readable.text }, readable, isNormalised, id, version }
  } catch (error) {
    if (error instanceof SchemaError)
      throw new Refusal('invalidSchema', `the schema is not valid ${type}: ${error.message}`)
    throw error
  }
}

/** The last of these versions that has the given schema. */
export function sameAs(
  state: RegistryState,
  { content, isNormalised }: GivenSchema,
  versions: readonly StoredSchema[],
  formats: SchemaFormats,
): StoredSchema | undefined {
  const id = state.idOf(content)
  const known = id === undefined ? undefined : versions.findLast((each) => each.id === id)
  if (known !== undefined) return known
  // It may be stored with other formatting, with metadata, or with references that the request has written out.
  return versions.findLast((each) => {
    const isResolved = content.references.length === 0 && each.references.length > 0
    if (each.type !== content.type || !(isResolved || hasSameReferences(each, content))) return false
    const isSameText = !isResolved && each.schema === content.schema
    const form = isResolved ? 'resolved' : 'plain'
    if (!isSameText && spellingOf(state, each, formats, { isNormalised, form }) !== content.schema) return false
    return hasContract(each, content)
  })
}

/** Whether two versions differ at most in their metadata and rules. */
export function isSameSchema(one: SchemaContent, other: SchemaContent): boolean {
  return one.type === other.type && one.schema === other.schema && hasSameReferences(one, other)
}

/** Protobuf's serializers list references in the order of the imports, but build tools in any order. */
function hasSameReferences(one: SchemaContent, other: SchemaContent): boolean {
  const referencesJson = ({ type, references }: SchemaContent) =>
    JSON.stringify(type === 'PROTOBUF' ? byName(references) : references)
  return one.references.length === other.references.length && referencesJson(one) === referencesJson(other)
}

function byName(references: readonly SchemaReference[]): readonly SchemaReference[] {
  return [...references].sort((a, b) => Number(a.name > b.name) - Number(a.name < b.name))
}

/** A request with only metadata or rules applies them to the subject's latest schema. */
function latestIfOmitted(state: RegistryState, subject: string, schema: unknown, contract: DataContract): Fields {
  const isOmitted = (schema ?? '') === '' && Object.keys(contract).length > 0
  const latest = isOmitted ? state.versions(subject, 'existing').at(-1) : undefined
  return latest === undefined ? {} : { schema: latest.schema, schemaType: latest.type, references: latest.references }
}

/** Checks the size before anything is parsed. Removes a byte order mark, with which a schema file may begin. */
function checkedText(schema: unknown): string {
  if (typeof schema !== 'string') {
    const example = '{"schema": "{\\"type\\": …}"}'
    throw new Refusal('invalidSchema', `the request has no "schema" that is a string, as in ${example}`)
  }
  if (schema.length <= SCHEMA_LENGTH_MAX && lengthWithoutSpace(schema) <= BATCH_BYTES_MAX)
    return schema.replace(/^\ufeff/, '')
  throw new Refusal(
    'schemaTooLarge',
    `the schema has ${schema.length} characters, but a record holds only ${BATCH_BYTES_MAX} bytes; split it with references`,
  )
}

function lengthWithoutSpace(text: string): number {
  let length = 0
  for (let at = 0; at < text.length; at++) if (text.charCodeAt(at) > 0x20) length++
  return length
}

/**
 * Version −1 means the latest at the time of registration. It is replaced, because the meaning of an id must never
 * change.
 */
function pinned(state: RegistryState, reference: SchemaReference): SchemaReference {
  const latest = reference.version === -1 ? state.versions(reference.subject, 'existing').at(-1) : undefined
  return latest === undefined ? reference : { ...reference, version: latest.version }
}

function typeOf(given: unknown): SchemaType {
  const type = schemaTypes.find((each) => each === (given ?? 'AVRO'))
  if (type !== undefined) return type
  throw new Refusal(
    'invalidSchema',
    `the schemaType is ${JSON.stringify(given)}, but must be one of ${schemaTypes.join(', ')}`,
  )
}

/** Java's clients send null, 0 or −1 if they mean none. Like Jackson, this accepts a number in a string. */
function numberOf(fields: Fields, name: 'id' | 'version'): number | undefined {
  const value = fields[name] ?? 0
  const number = typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : value
  if (typeof number === 'number' && Number.isInteger(number) && number >= -1 && number < 2 ** 31)
    return number > 0 ? number : undefined
  throw new Refusal('badRequest', `"${name}" must be an integer from 1 to 2147483647, or be left out`)
}
