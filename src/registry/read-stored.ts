/** Schemas that are stored, parsed with what they use. */

import type { Dependency, ReadableSchema, SchemaFormat, SchemaFormats } from './formats/format.ts'
import { SchemaError } from './json.ts'
import type { RegistryState } from './registry-state.ts'
import type { SchemaReference, SchemaType, StoredSchema } from './stored-schema.ts'

/** A schema may use so many others, counting those that these use. */
const DEPENDENCIES_MAX = 1000

/** What is referred to, and what that refers to, each once, after those that it uses itself. @throws {SchemaError} */
export function dependenciesOf(state: RegistryState, references: readonly SchemaReference[]): readonly Dependency[] {
  const found = new Map<string, Dependency | undefined>()
  const visit = ({ name, subject, version }: SchemaReference): void => {
    const place = JSON.stringify([name, subject, version])
    if (found.has(place)) return
    if (found.size >= DEPENDENCIES_MAX) throw new SchemaError(`it uses more than ${DEPENDENCIES_MAX} other schemas`)
    const schema = version === -1 ? state.versions(subject, 'existing').at(-1) : state.find(subject, version)
    if (schema === undefined) throw new SchemaError(`it refers to version ${version} of ${subject}, which is not there`)
    // Marks it first, so that a cycle ends here.
    found.set(place, undefined)
    for (const each of schema.references) visit(each)
    found.delete(place)
    found.set(place, { name, schema: schema.schema })
  }
  for (const reference of references) visit(reference)
  return [...found.values()].filter((each) => each !== undefined)
}

/** @throws {SchemaError} if the type is unavailable. */
export function formatOf(formats: SchemaFormats, type: SchemaType): SchemaFormat {
  const format = formats[type]
  if (typeof format === 'string') throw new SchemaError(`the schema type ${type} is unavailable: ${format}`)
  return format
}

/** Undefined for a schema that another registry accepted and that is invalid here. */
export function readStored(
  state: RegistryState,
  stored: StoredSchema,
  formats: SchemaFormats,
  isNormalised = false,
): ReadableSchema | undefined {
  const format = formatOf(formats, stored.type)
  try {
    const dependencies = dependenciesOf(state, stored.references)
    return format.read(stored.schema, { dependencies, isNormalised, isNew: false })
  } catch (error) {
    if (error instanceof SchemaError) return undefined
    throw error
  }
}
