/** JSON Schemas for the registry: their stored text and their evolution. */

import { assert } from '../../../world/assert.ts'
import { jsonText, parseJson, sortedJson } from '../json.ts'
import { parseJsonSchema } from '../json-schema/parse.ts'
import { readingProblems } from '../json-schema/reading.ts'
import type { Schema } from '../json-schema/schema.ts'
import type { ReadableSchema, ReadOptions } from './format.ts'

export class JsonSchema implements ReadableSchema {
  readonly #root: Schema
  readonly text: string

  /** @throws {SchemaError} */
  constructor(schema: string, { isNormalised, dependencies }: ReadOptions) {
    const json = parseJson(schema, { allowsNonNumbers: true })
    this.#root = parseJsonSchema(json, dependencies)
    this.text = jsonText(isNormalised ? sortedJson(json) : json)
  }

  problemsReading(writer: ReadableSchema): readonly string[] {
    assert(writer instanceof JsonSchema, 'schemas of one type are compared')
    return readingProblems(this.#root, writer.#root)
  }
}
