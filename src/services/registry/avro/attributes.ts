/** Reads the attributes of the JSON objects in an Avro schema. Every function throws {SchemaError} for an invalid one. */

import { isArray, type Json, JsonNumber, type JsonObject, jsonText, SchemaError } from '../json.ts'
import { type EnumType, type FixedType, fullName, type NamedType, primitives } from './schema.ts'

/** The attributes that Avro defines. All others are kept as properties. */
export const RESERVED: ReadonlySet<string> = new Set([
  ...['aliases', 'doc', 'fields', 'items', 'name', 'namespace', 'size', 'symbols', 'type', 'values'],
])
const RESERVED_OF_ENUMS = new Set([...RESERVED, 'default'])
const NAME = /^[\p{L}_][\p{L}\p{Nd}_]*$/u

/** The attributes that all named types have. */
export type Head = Pick<NamedType, 'name' | 'namespace' | 'aliases' | 'doc'>

/** `enclosing` is the namespace of the surrounding type. */
export function headOf(json: JsonObject, enclosing: string): Head {
  const given = json.get('name')
  if (typeof given !== 'string') throw new SchemaError(`${excerpt(json)} has no "name"`)
  const dot = given.lastIndexOf('.')
  const namespace = dot >= 0 ? given.slice(0, dot) : (stringOf(json, 'namespace') ?? enclosing)
  const name = checkedName(given.slice(dot + 1), 'a type')
  if (namespace !== '' && namespace !== enclosing)
    for (const part of namespace.split('.')) checkedName(part, `a part of the namespace ${namespace}`)
  if (namespace === '' && primitives.some((each) => each === name))
    throw new SchemaError(`a type has the name of the primitive type ${name}; rename it or give it a namespace`)
  const aliases = stringsOf(json, 'aliases').map((alias) =>
    alias.includes('.') ? alias.replace(/^\.(?!.*\.)/, '') : fullName({ name: alias, namespace }),
  )
  return { name, namespace, aliases, doc: stringOf(json, 'doc') }
}

export function enumOf(json: JsonObject, head: Head): EnumType {
  const what = `the enum ${fullName(head)}`
  if (!json.has('symbols')) throw new SchemaError(`${what} has no "symbols"`)
  const symbols = new Set<string>()
  for (const symbol of stringsOf(json, 'symbols')) {
    if (symbols.has(symbol)) throw new SchemaError(`${what} has the symbol ${symbol} twice`)
    symbols.add(checkedName(symbol, `a symbol of ${what}`))
  }
  const fallback = stringOf(json, 'default')
  if (fallback !== undefined && !symbols.has(fallback))
    throw new SchemaError(`${what} has the default ${fallback}, which is not one of its symbols`)
  return { kind: 'enum', ...head, symbols, default: fallback, properties: propertiesOf(json, RESERVED_OF_ENUMS) }
}

export function fixedOf(json: JsonObject, head: Head): FixedType {
  const given = json.get('size')
  const size = given instanceof JsonNumber && /^\d{1,10}$/.test(given.text) ? Number(given.text) : Number.NaN
  if (!(size < 2 ** 31)) throw new SchemaError(`the fixed type ${fullName(head)} needs a "size" from 0 to 2147483647`)
  return { kind: 'fixed', ...head, size, properties: propertiesOf(json, RESERVED) }
}

/** `owner` names what has the name, for the error message. */
export function checkedName(name: Json | undefined, owner: string): string {
  if (typeof name === 'string' && NAME.test(name)) return name
  const given = name === undefined ? 'no name' : `the name ${excerpt(name)}`
  throw new SchemaError(
    `${owner} has ${given}; a name consists of letters, digits and _, and does not begin with a digit`,
  )
}

/** Returns undefined if the attribute is missing or not a string, as Apache Avro does. */
export function stringOf(json: JsonObject, name: string): string | undefined {
  const value = json.get(name)
  return typeof value === 'string' ? value : undefined
}

/** Returns an empty list if the attribute is missing. */
export function stringsOf(json: JsonObject, name: string): readonly string[] {
  const list = json.get(name) ?? []
  if (isArray(list) && list.every((each) => typeof each === 'string')) return list
  throw new SchemaError(`"${name}" must be a list of strings in ${excerpt(json)}`)
}

/** The attributes that are not reserved. */
export function propertiesOf(json: JsonObject, reserved: ReadonlySet<string>): JsonObject {
  return new Map([...json].filter(([name]) => !reserved.has(name)))
}

/** The beginning of a value, for error messages. */
export function excerpt(json: Json): string {
  const text = jsonText(json)
  return text.length > 80 ? `${text.slice(0, 80)}…` : text
}
