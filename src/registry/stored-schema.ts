/** A schema as the registry keeps it: one version of one subject. */

/** Schemas that another one uses by name. */
export interface SchemaReference {
  /** How the schema names it: for Avro a type, for the others a file. */
  readonly name: string
  readonly subject: string
  readonly version: number
}

export const schemaTypes = ['AVRO', 'JSON', 'PROTOBUF', 'XML'] as const
export type SchemaType = (typeof schemaTypes)[number]

/** What makes two schemas the same one, with the same id. */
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
