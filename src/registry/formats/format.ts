/** What the registry has to know of a type of schemas. */

import type { SchemaType } from '../stored-schema.ts'

/** A schema that others use by name. */
export interface Dependency {
  /** By which they name it. */
  readonly name: string
  readonly schema: string
}

export interface ReadOptions {
  /** What the schema uses, and what that uses; each after those that it uses itself. */
  readonly dependencies: readonly Dependency[]
  /** Whether schemas that differ in less than their meaning become the same one. */
  readonly isNormalised: boolean
  /** False for what is stored already: it is not judged again. */
  readonly isNew: boolean
}

/** A schema that makes sense. */
export interface ReadableSchema {
  /** One text for all schemas that mean the same; it is what is stored. */
  readonly text: string
  /** Why it cannot read what was written with that one, of the same type, a sentence each; none where it can. */
  problemsReading(writer: ReadableSchema): readonly string[]
}

/** @throws {SchemaError} with what is wrong in the schema. */
export type SchemaFormat = (schema: string, options: ReadOptions) => ReadableSchema

export type SchemaFormats = Readonly<Record<SchemaType, SchemaFormat>>
