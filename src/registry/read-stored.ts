/** Schemas that are stored, parsed with what they use. */

import type { Dependency, ReadableSchema, SchemaFormats } from './formats/format.ts'
import { SchemaError } from './json.ts'
import type { RegistryState } from './registry-state.ts'
import type { SchemaReference, StoredSchema } from './stored-schema.ts'

/** A schema may use so many others, counting those that these use. */
const DEPENDENCIES_MAX = 1000

/** What is referred to, and what that refers to, each once, after those that it uses itself. @throws {SchemaError} */
export function dependenciesOf(state: RegistryState, references: readonly SchemaReference[]): readonly Dependency[] {
  const found = new Map<string, Dependency | undefined>()
  const visit = ({ name, subject, version }: SchemaReference): void => {
    const place = JSON.stringify([subject, version])
    if (found.has(place)) return
    if (found.size >= DEPENDENCIES_MAX) throw new SchemaError(`it uses more than ${DEPENDENCIES_MAX} other schemas`)
    const schema = version === -1 ? state.versions(subject, 'existing').at(-1) : state.find(subject, version)
    if (schema === undefined) throw new SchemaError(`it refers to version ${version} of ${subject}, which is not there`)
    // Whoever refers back to it finds it under way.
    found.set(place, undefined)
    for (const each of schema.references) visit(each)
    found.delete(place)
    found.set(place, { name, schema: schema.schema })
  }
  for (const reference of references) visit(reference)
  return [...found.values()].filter((each) => each !== undefined)
}

/** Undefined for a schema that another registry accepted and that is invalid here. */
export function readStored(
  state: RegistryState,
  stored: StoredSchema,
  formats: SchemaFormats,
  isNormalised = false,
): ReadableSchema | undefined {
  try {
    const dependencies = dependenciesOf(state, stored.references)
    return formats[stored.type](stored.schema, { dependencies, isNormalised, isNew: false })
  } catch (error) {
    if (error instanceof SchemaError) return undefined
    throw error
  }
}
