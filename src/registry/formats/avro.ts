/** Avro schemas for the registry. What they use are the types that their references declare. */

import { assert } from '../../world/assert.ts'
import { parseAvro } from '../avro/parse.ts'
import { readingProblems } from '../avro/reading.ts'
import type { AvroType, Names } from '../avro/schema.ts'
import { avroText } from '../avro/text.ts'
import type { ReadableSchema, ReadOptions } from './format.ts'

export function readAvro(schema: string, { dependencies, isNormalised, isNew }: ReadOptions): ReadableSchema {
  let known: Names = new Map()
  // One schema may be referenced under the names of several of its types.
  for (const used of new Set(dependencies.map((each) => each.schema)))
    known = parseAvro(used, { known, checkDefaults: false }).names
  const { type } = parseAvro(schema, { known, checkDefaults: isNew })
  return new AvroSchema(type, avroText(type, { known, isNormalised }))
}

class AvroSchema implements ReadableSchema {
  readonly #type: AvroType
  readonly text: string

  constructor(type: AvroType, text: string) {
    this.#type = type
    this.text = text
  }

  problemsReading(writer: ReadableSchema): readonly string[] {
    assert(writer instanceof AvroSchema, 'schemas of one type are compared')
    return readingProblems(this.#type, writer.#type)
  }
}
