/** What the registry needs to know about a schema type. `src/services/registry/node` supplies the formats that need packages. */

import type { SchemaType } from '../stored-schema.ts'

/** A schema that another one references. */
export interface Dependency {
  /** The name under which it is referenced. */
  readonly name: string
  readonly schema: string
}

export interface ReadOptions {
  /** Direct and indirect ones, each after its own dependencies. */
  readonly dependencies: readonly Dependency[]
  /** Whether equivalent spellings get the same text. */
  readonly isNormalised: boolean
  /** False for a stored schema, which is not validated again. */
  readonly isNew: boolean
}

/** A parsed schema. */
export interface ReadableSchema {
  /** The text that is stored. */
  readonly text: string
  /** The text with all references written out. Absent if the type has no such form. */
  resolvedText?(): string
  /** The binary form, in base64. Absent if the type has none. */
  serializedText?(): string
  /** Why it cannot read data written with another schema of its type, one sentence each. Absent if the type has no such rules. */
  problemsReading?(writer: ReadableSchema): readonly string[]
}

/** Every method throws {SchemaError} for an invalid schema. */
export interface SchemaFormat {
  read(schema: string, options: ReadOptions): ReadableSchema
  /** Why versions cannot be compared, if they cannot. */
  readonly whyIncomparable?: string
  /** What is wrong with a message, for types whose messages are text. */
  validate?(message: string, schema: string, dependencies: readonly Dependency[]): readonly string[]
}

/** A string says why the type is unavailable. Its stored schemas are still served. */
export type SchemaFormats = Readonly<Record<SchemaType, SchemaFormat | string>>
