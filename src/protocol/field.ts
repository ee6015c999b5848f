/** The fields of a schema, as plain data. `schema.ts` has the functions that declare them. */

import type { Uuid } from './uuid.ts'

/** Versions `min` to `max`, both included; an open end is `ANY_LATER`. */
export interface VersionRange {
  readonly min: number
  readonly max: number
}

/**
 * The primitive types and their in-memory representations. `records` are bytes that contain record batches. A `hash64`
 * is an int64 that is only compared, and is held as 16 hexadecimal digits.
 */
export interface PrimitiveValues {
  readonly bool: boolean
  readonly int8: number
  readonly int16: number
  readonly uint16: number
  readonly int32: number
  readonly uint32: number
  readonly int64: number
  readonly exactInt64: number | bigint
  readonly hash64: string
  readonly float64: number
  readonly string: string
  readonly uuid: Uuid
  readonly bytes: Uint8Array
  readonly records: Uint8Array
}

export type Primitive = keyof PrimitiveValues

/** What a field holds: a primitive, a structure, or an array of one of these. */
export type FieldType =
  | { readonly kind: 'primitive'; readonly primitive: Primitive }
  | { readonly kind: 'struct'; readonly fields: Fields }
  | { readonly kind: 'array'; readonly of: Primitive | Fields }

/** Fields in the order in which they are written. */
export type Fields = Readonly<Record<string, Field>>

/** One field. `Value` is its decoded type, `Input` its type for encoding, and `Optional` whether encoding may omit it. */
export interface Field<Value = unknown, Input = unknown, Optional extends boolean = boolean> {
  readonly type: FieldType
  readonly versions: VersionRange
  /** The versions in which it may be null. */
  readonly nullable: VersionRange | undefined
  /** The versions in which it is a tagged field. */
  readonly tagged: VersionRange | undefined
  readonly tag: number | undefined
  /** The value if a version lacks the field, or a tagged field is absent. */
  readonly default: unknown
  /** Whether a non-default value may be dropped silently in a version that lacks the field. */
  readonly ignorable: boolean
  /** Whether this field identifies the elements of the enclosing array. It is only documentation. */
  readonly mapKey: boolean
  readonly optional: Optional
  /** Exists only for type inference, never at run time. */
  readonly inferred?: { readonly value: Value; readonly input: Input }
}
