/** The types of an Avro schema. Source: the specification of Avro 1.12. */

import type { Json, JsonObject } from '../json.ts'

export const primitives = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'] as const

export interface PrimitiveType {
  readonly kind: (typeof primitives)[number]
  /** Additional attributes, such as `logicalType`. The other types have them too. */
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

/** The attributes of every named type. */
interface Named {
  /** Without its namespace. */
  readonly name: string
  /** Empty if the type has no namespace. */
  readonly namespace: string
  /** Full names. */
  readonly aliases: readonly string[]
  readonly doc: string | undefined
  readonly properties: JsonObject
}

export interface RecordType extends Named {
  readonly kind: 'record'
  /** Whether it is declared as an `error`, which otherwise behaves like a record. */
  readonly isError: boolean
  /** By name, in their order. They are filled in after the record is created, because a record may contain itself. */
  readonly fields: ReadonlyMap<string, Field>
}

export interface EnumType extends Named {
  readonly kind: 'enum'
  readonly symbols: ReadonlySet<string>
  /** The symbol that a reader uses in place of one that it does not know. */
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
  /** Undefined if the field has no default. Null is a default. */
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
