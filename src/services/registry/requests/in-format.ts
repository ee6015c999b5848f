/** The parameter `format`, which asks for a schema in another form. As in Confluent's registry, each concerns one schema type. */

import { isSerializedDescriptor } from '../formats/protobuf-descriptor.ts'
import { type Spelling, spellingOf } from '../read-stored.ts'
import type { RegistryState } from '../registry-state.ts'
import type { StoredSchema } from '../stored-schema.ts'
import { type Parameters, Refusal } from './answers.ts'

/** @throws {Refusal} if the format is unknown, or the schema cannot be converted. */
export function inFormat(state: RegistryState, request: Parameters, stored: StoredSchema): StoredSchema {
  const format = request.query.get('format') || 'default'
  if (!['default', 'resolved', 'serialized'].includes(format))
    throw new Refusal('badRequest', `schemas are not converted to the format ${format}; use resolved or serialized`)
  const what = `version ${stored.version} of ${stored.subject}`
  if (format === 'resolved' && stored.type === 'AVRO' && stored.references.length > 0) {
    const problem = `the references of ${what} are missing, invalid or nested too deeply; ask without format=resolved`
    return converted(state, request, stored, format) ?? refuse(problem)
  }
  if (format !== 'serialized' || stored.type !== 'PROTOBUF') return asSource(state, request, stored)
  if (isSerializedDescriptor(stored.schema)) return stored
  const problem = `${what} or one of its references is invalid, so it has no descriptor; ask without format=serialized`
  return converted(state, request, stored, format) ?? refuse(problem)
}

/** The topic may hold a Protobuf schema as a descriptor. It is returned as source if it can be converted. */
export function asSource(state: RegistryState, request: Parameters, stored: StoredSchema): StoredSchema {
  const isDescriptor = stored.type === 'PROTOBUF' && isSerializedDescriptor(stored.schema)
  if (!isDescriptor || typeof request.formats.PROTOBUF === 'string') return stored
  return converted(state, request, stored, 'plain') ?? stored
}

function converted(
  state: RegistryState,
  { formats, timeLimit }: Parameters,
  stored: StoredSchema,
  form: Spelling['form'],
): StoredSchema | undefined {
  const schema = timeLimit(() => spellingOf(state, stored, formats, { isNormalised: false, form }))
  return schema === undefined ? undefined : { ...stored, schema }
}

function refuse(problem: string): never {
  throw new Refusal('invalidSchema', problem)
}
