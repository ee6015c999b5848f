/** Parses stored schemas together with the schemas that they reference. */

import { unlessThrown } from '../../world/caught.ts'
import type { Dependency, ReadableSchema, SchemaFormat, SchemaFormats } from './formats/format.ts'
import { SchemaError } from './json.ts'
import type { RegistryState } from './registry-state.ts'
import type { SchemaReference, SchemaType, StoredSchema } from './stored-schema.ts'

/** The most schemas that one may reference, directly or indirectly. */
const DEPENDENCIES_MAX = 1000
/** The most characters in all of them together, because they are parsed together. */
const DEPENDENCIES_LENGTH_MAX = 8 * 1024 * 1024

/** Returns the direct and indirect references, each once and after its own references. @throws {SchemaError} */
export function dependenciesOf(state: RegistryState, references: readonly SchemaReference[]): readonly Dependency[] {
  const found = new Map<string, Dependency | undefined>()
  const counted = new Set<string>()
  let length = 0
  const visit = ({ name, subject, version }: SchemaReference): void => {
    const place = JSON.stringify([name, subject, version])
    if (found.has(place)) return
    if (found.size >= DEPENDENCIES_MAX) throw new SchemaError(`it uses more than ${DEPENDENCIES_MAX} other schemas`)
    const schema = version === -1 ? state.versions(subject, 'existing').at(-1) : state.find(subject, version)
    if (schema === undefined)
      throw new SchemaError(`it refers to version ${version} of ${subject}, which does not exist`)
    if (!counted.has(schema.schema)) length += schema.schema.length
    counted.add(schema.schema)
    if (length > DEPENDENCIES_LENGTH_MAX)
      throw new SchemaError(`the schemas that it uses have more than ${DEPENDENCIES_LENGTH_MAX} characters`)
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

/** Returns undefined if the schema is invalid here, for example because another registry accepted it. */
export function readStored(
  state: RegistryState,
  stored: StoredSchema,
  formats: SchemaFormats,
  isNormalised = false,
): ReadableSchema | undefined {
  const format = formatOf(formats, stored.type)
  return unlessThrown(SchemaError, () =>
    format.read(stored.schema, { dependencies: dependenciesOf(state, stored.references), isNormalised, isNew: false }),
  )
}

/** How a schema is written. */
export interface Spelling {
  readonly isNormalised: boolean
  /** As it would be stored, with its references written out, or in its binary form. */
  readonly form: 'plain' | 'resolved' | 'serialized'
}

/** A stored schema as this registry would write it. Returns undefined if it is invalid here, or has no such spelling. */
export function spellingOf(
  state: RegistryState,
  stored: StoredSchema,
  formats: SchemaFormats,
  { isNormalised, form }: Spelling,
): string | undefined {
  const key = `${isNormalised} ${form}`
  const known = state.spellings.get(stored) ?? new Map<string, string>()
  if (known.has(key)) return known.get(key)
  const readable = readStored(state, stored, formats, isNormalised)
  const text = form === 'plain' ? readable?.text : unlessThrown(SchemaError, () => readable?.[`${form}Text`]?.())
  // It usually equals the stored text, which need not be kept twice.
  if (text !== undefined) state.spellings.set(stored, known.set(key, text === stored.schema ? stored.schema : text))
  return text
}
