/** Avro schemas for the registry. A schema may use the types that its references declare. */

import { assert } from '../../../world/assert.ts'
import { type ParsedAvro, parseAvro } from '../avro/parse.ts'
import { readingProblems } from '../avro/reading.ts'
import type { AvroType } from '../avro/schema.ts'
import { avroText } from '../avro/text.ts'
import type { ReadableSchema, ReadOptions } from './format.ts'

export function readAvro(schema: string, { dependencies, isNormalised, isNew }: ReadOptions): ReadableSchema {
  // One schema may be referenced under the names of several of its types.
  const texts = new Set(dependencies.map((each) => each.schema))
  return new AvroSchema(parseAvro(schema, { dependencies: texts, checkDefaults: isNew }), isNormalised)
}

class AvroSchema implements ReadableSchema {
  readonly #type: AvroType
  readonly #isNormalised: boolean
  readonly text: string

  constructor({ type, known }: ParsedAvro, isNormalised: boolean) {
    this.#type = type
    this.#isNormalised = isNormalised
    this.text = avroText(type, { known, isNormalised })
  }

  resolvedText(): string {
    return avroText(this.#type, { isNormalised: this.#isNormalised })
  }

  problemsReading(writer: ReadableSchema): readonly string[] {
    assert(writer instanceof AvroSchema, 'schemas of one type are compared')
    return readingProblems(this.#type, writer.#type)
  }
}
