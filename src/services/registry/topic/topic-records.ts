/**
 * The records of the topic `_schemas`, in the format of Confluent's registry, so that one can take over from the other.
 *
 * Keys and values are JSON. Compaction compares the bytes of keys, so their fields have an order:
 *
 *     {"keytype":"SCHEMA","subject":S,"version":V,"magic":1}  {"subject":S,"version":V,"id":N,"schema":TEXT,"deleted":false}
 *     {"keytype":"CONFIG","subject":S or null,"magic":0}      {"compatibilityLevel":"BACKWARD"}
 *     {"keytype":"MODE","subject":S or null,"magic":0}        {"mode":"READWRITE"}
 *     {"keytype":"DELETE_SUBJECT","subject":S,"magic":0}      {"subject":S,"version":V}: all versions up to V
 *     {"keytype":"CLEAR_SUBJECT","subject":S,"magic":0}       {"subject":S}: removes its deleted versions
 *     {"keytype":"NOOP","magic":0}                            nothing
 *
 * Two records are samsa's own. Confluent's registry skips every NOOP, whatever else its key holds:
 *
 *     {"keytype":"NOOP","magic":0,"samsa":"claim","producerId":P}  {}: a writer uses this producer id
 *     {"keytype":"NOOP","magic":0,"samsa":"highest-id"}            {"id":N}: ids up to N have been assigned
 *
 * A record without a value deletes what its key names. Other key types, and subjects in contexts, are skipped.
 */

import { type SchemaReference, type StoredSchema, schemaTypes } from '../stored-schema.ts'
import { parsedObject } from '../text.ts'

/** The settings of a subject, or the global ones. Unknown fields are preserved. */
export type StoredSettings = Readonly<Record<string, unknown>>

export type RegistryRecord =
  | { readonly kind: 'schema'; readonly subject: string; readonly version: number; readonly value: StoredSchema | null }
  | { readonly kind: 'config'; readonly subject: string | null; readonly value: StoredSettings | null }
  | { readonly kind: 'mode'; readonly subject: string | null; readonly value: StoredSettings | null }
  /** All versions up to this one are deleted. */
  | { readonly kind: 'delete-subject'; readonly subject: string; readonly version: number }
  | { readonly kind: 'clear-subject'; readonly subject: string }
  | { readonly kind: 'noop' }
  | { readonly kind: 'claim'; readonly producerId: number; readonly isHeld: boolean }
  /** `problem` is set if the id comes from a schema record that is otherwise unusable. */
  | { readonly kind: 'highest-id'; readonly id: number; readonly problem?: string }

/** Starts the subjects of a context, which has ids of its own in Confluent's registry. */
export const CONTEXT_PREFIX = ':.'
const NOOP_KEY = { keytype: 'NOOP', magic: 0 } as const

/** Key and value; a value that is null deletes. */
export interface RecordText {
  readonly key: string
  readonly value: string | null
}

export function recordText(record: RegistryRecord): RecordText {
  if (record.kind === 'noop') return { key: JSON.stringify(NOOP_KEY), value: null }
  if (record.kind === 'claim') {
    const key = JSON.stringify({ ...NOOP_KEY, samsa: record.kind, producerId: record.producerId })
    return { key, value: record.isHeld ? '{}' : null }
  }
  if (record.kind === 'highest-id') {
    return { key: JSON.stringify({ ...NOOP_KEY, samsa: record.kind }), value: JSON.stringify({ id: record.id }) }
  }
  const { subject } = record
  switch (record.kind) {
    case 'schema': {
      const key = JSON.stringify({ keytype: 'SCHEMA', subject, version: record.version, magic: 1 })
      return { key, value: record.value === null ? null : schemaText(record.value) }
    }
    case 'config':
    case 'mode': {
      const value = record.value === null ? null : JSON.stringify(record.value)
      return { key: keyText(record.kind === 'config' ? 'CONFIG' : 'MODE', subject), value }
    }
    case 'delete-subject':
      return { key: keyText('DELETE_SUBJECT', subject), value: JSON.stringify({ subject, version: record.version }) }
    case 'clear-subject':
      return { key: keyText('CLEAR_SUBJECT', subject), value: JSON.stringify({ subject }) }
  }
}

function keyText(keytype: string, subject: string | null): string {
  return JSON.stringify({ keytype, subject, magic: 0 })
}

/** The type AVRO and empty fields are left out. */
function schemaText({ subject, version, id, type, references, metadata, ruleSet, ...rest }: StoredSchema): string {
  return JSON.stringify({
    subject,
    version,
    id,
    ...(type === 'AVRO' ? {} : { schemaType: type }),
    ...(references.length === 0 ? {} : { references }),
    metadata,
    ruleSet,
    schema: rest.schema,
    deleted: rest.isDeleted,
  })
}

/** Returns the record, undefined if it does not concern this registry, or the reason why it is malformed. */
export function parseRecord({ key, value }: RecordText): RegistryRecord | string | undefined {
  const name = parsedObject(key)
  const content = value === null ? null : parsedObject(value)
  if (name === undefined) return 'its key is not a JSON object'
  const { keytype, subject = null, version } = name
  const isOfSubject = typeof subject === 'string'
  if (keytype === 'NOOP') return parseOwnRecord(name, content)
  if (isOfSubject && subject.startsWith(CONTEXT_PREFIX)) return undefined
  if (content === undefined) return 'its value is not a JSON object'
  if ((keytype === 'CONFIG' || keytype === 'MODE') && (isOfSubject || subject === null)) {
    return { kind: keytype === 'CONFIG' ? 'config' : 'mode', subject, value: content }
  }
  if (keytype === 'DELETE_SUBJECT' && isOfSubject) {
    if (content === null) return undefined
    return isCount(content['version'])
      ? { kind: 'delete-subject', subject, version: content['version'] }
      : 'it names no version up to which the subject is deleted'
  }
  if (keytype === 'CLEAR_SUBJECT' && isOfSubject && content !== null) return { kind: 'clear-subject', subject }
  if (keytype !== 'SCHEMA') return undefined
  if (!isOfSubject || !isCount(version)) return 'its key names no subject and version'
  if (content === null) return { kind: 'schema', subject, version, value: null }
  const schema = parseSchema(subject, version, content)
  if (typeof schema !== 'string') return { kind: 'schema', subject, version, value: schema }
  return isCount(content['id']) ? { kind: 'highest-id', id: content['id'], problem: schema } : schema
}

function parseOwnRecord(key: StoredSettings, content: StoredSettings | null | undefined): RegistryRecord | undefined {
  const { samsa: kind, producerId } = key
  const id = content?.['id']
  if (kind === 'claim' && (producerId === 0 || isCount(producerId)))
    return { kind, producerId, isHeld: content !== null }
  return kind === 'highest-id' && isCount(id) ? { kind, id } : undefined
}

function parseSchema(subject: string, version: number, content: StoredSettings): StoredSchema | string {
  const { id, schema, schemaType = 'AVRO', references, deleted, metadata, ruleSet } = content
  const type = schemaTypes.find((each) => each === (schemaType ?? 'AVRO'))
  if (type === undefined) return `its schema has the unknown type ${String(schemaType)}`
  if (typeof id !== 'number' || !Number.isSafeInteger(id) || id < 0) return 'its schema has no id'
  if (typeof schema !== 'string') return 'its schema has no text'
  const listed = parseReferences(references)
  if (listed === undefined) return 'its schema has references without a name, subject and version'
  return {
    subject,
    version,
    id,
    type,
    schema,
    references: listed,
    isDeleted: deleted === true,
    ...(isAbsent(metadata) ? {} : { metadata }),
    ...(isAbsent(ruleSet) ? {} : { ruleSet }),
  }
}

/** Undefined if they are malformed. */
export function parseReferences(given: unknown): readonly SchemaReference[] | undefined {
  if (isAbsent(given)) return []
  if (!Array.isArray(given)) return undefined
  const references = given.map((each: unknown) => {
    const { name, subject, version } = (each ?? {}) as Partial<SchemaReference>
    const isWhole = typeof name === 'string' && typeof subject === 'string' && typeof version === 'number'
    return isWhole ? { name, subject, version } : undefined
  })
  return references.every((each) => each !== undefined) ? references : undefined
}

/** Java writes null for a missing value. */
function isAbsent(value: unknown): boolean {
  return value === undefined || value === null
}

function isCount(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 1
}
