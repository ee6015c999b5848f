/** A schema as the registry keeps it: one version of one subject. */

/** A reference from one schema to another. */
export interface SchemaReference {
  /** The name by which the schema refers to it: a type for Avro, a file for the other formats. */
  readonly name: string
  readonly subject: string
  readonly version: number
}

export const schemaTypes = ['AVRO', 'JSON', 'PROTOBUF', 'XML'] as const
export type SchemaType = (typeof schemaTypes)[number]

/** Two versions with equal content have the same id. */
export interface SchemaContent {
  readonly type: SchemaType
  readonly references: readonly SchemaReference[]
  readonly schema: string
  /** Stored and returned, never interpreted. */
  readonly metadata?: unknown
  readonly ruleSet?: unknown
}

export interface StoredSchema extends SchemaContent {
  readonly subject: string
  /** From 1. */
  readonly version: number
  /** Prefixes each message; the same for the same content. */
  readonly id: number
  /** Deleted schemas stay readable by id until they are deleted permanently. */
  readonly isDeleted: boolean
}
