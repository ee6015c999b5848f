/** Avro's types as a schema names them. Source: the specification of Avro 1.12. */

import type { Json, JsonObject } from '../json.ts'

export const primitives = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'] as const

export interface PrimitiveType {
  readonly kind: (typeof primitives)[number]
  /** What a schema says besides, `logicalType` among it; so in the others. */
  readonly properties: JsonObject
}

export interface ArrayType {
  readonly kind: 'array'
  readonly items: AvroType
  readonly properties: JsonObject
}

export interface MapType {
  readonly kind: 'map'
  readonly values: AvroType
  readonly properties: JsonObject
}

export interface UnionType {
  readonly kind: 'union'
  readonly branches: readonly AvroType[]
}

/** What types with names have in common. */
interface Named {
  /** Without its namespace. */
  readonly name: string
  /** Empty where there is none. */
  readonly namespace: string
  /** Full names. */
  readonly aliases: readonly string[]
  readonly doc: string | undefined
  readonly properties: JsonObject
}

export interface RecordType extends Named {
  readonly kind: 'record'
  /** Declared as an `error`, which is the same but for its name. */
  readonly isError: boolean
  /** Complete once the schema is parsed: a record may hold itself. */
  readonly fields: ReadonlyMap<string, Field>
}

export interface EnumType extends Named {
  readonly kind: 'enum'
  readonly symbols: ReadonlySet<string>
  /** What a reader takes a symbol for that it does not know. */
  readonly default: string | undefined
}

export interface FixedType extends Named {
  readonly kind: 'fixed'
  readonly size: number
}

export interface Field {
  readonly name: string
  readonly type: AvroType
  readonly doc: string | undefined
  /** Undefined where there is none; null is one. */
  readonly default: Json | undefined
  readonly order: 'ascending' | 'descending' | 'ignore'
  readonly aliases: readonly string[]
  readonly properties: JsonObject
}

export type NamedType = RecordType | EnumType | FixedType
export type AvroType = PrimitiveType | ArrayType | MapType | UnionType | NamedType

/** Types by their full names. */
export type Names = ReadonlyMap<string, NamedType>

export function fullName({ name, namespace }: Pick<Named, 'name' | 'namespace'>): string {
  return namespace === '' ? name : `${namespace}.${name}`
}

export function isNamed(type: AvroType): type is NamedType {
  return type.kind === 'record' || type.kind === 'enum' || type.kind === 'fixed'
}
