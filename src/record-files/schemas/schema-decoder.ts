/** Decodes records in Confluent's wire format with the schemas of the test's registry, so that their fields can be compared. */

import { parseAvro } from '../../services/registry/avro/parse.ts'
import type { Dependency } from '../../services/registry/formats/format.ts'
import { decodeAvro } from '../../services/registry/node/values/avro-decoder.ts'
import { ProtobufMessages } from '../../services/registry/node/values/protobuf-messages.ts'

/** `[magic 0][schema id i32]` */
const PREFIX_BYTES = 5
const SCHEMAS_MAX = 1000

type Decode = (bytes: Uint8Array) => string

export interface Stored {
  readonly schemaType?: string
  readonly schema: string
  readonly references?: readonly { readonly name: string; readonly subject: string; readonly version: number }[]
}

/**
 * Yields each path that it needs from the registry, and takes the schema there, or undefined. So a simulation can respond at once,
 * and a test in real time later.
 */
type Lookup<T> = Generator<readonly string[], T, Stored | undefined>

export class SchemaDecoder {
  /** By the schema's id. */
  readonly #decoders = new Map<number, Decode>();

  /** Returns a key or value as JSON. It is empty if the bytes are not those of a registered schema. */
  *decode(bytes: Uint8Array | null): Lookup<string> {
    if (bytes === null || bytes.length < PREFIX_BYTES || bytes[0] !== 0) return ''
    const id = Buffer.from(bytes).readInt32BE(1)
    const decode = this.#decoders.get(id) ?? (yield* this.#decoderOf(id))
    if (this.#decoders.size < SCHEMAS_MAX) this.#decoders.set(id, decode)
    try {
      return decode(bytes.subarray(PREFIX_BYTES))
    } catch {
      // Other bytes can begin like these, as a plain number does.
      return ''
    }
  }

  *#decoderOf(id: number): Lookup<Decode> {
    const stored = yield ['schemas', 'ids', String(id)]
    const { schemaType = 'AVRO', schema = '' } = stored ?? {}
    if (stored === undefined) return () => ''
    if (schemaType === 'JSON') return checkedJson
    const dependencies = [...(yield* this.#dependenciesOf(stored, new Map())).values()]
    if (schemaType === 'AVRO') {
      const { type } = parseAvro(schema, { dependencies: new Set(dependencies.map((each) => each.schema)) })
      return (bytes) => decodeAvro(type, bytes)
    }
    let messages: ProtobufMessages | undefined
    return (bytes) => {
      messages ??= new ProtobufMessages(schema, dependencies)
      return messages.decode(bytes)
    }
  }

  *#dependenciesOf({ references = [] }: Stored, found: Map<string, Dependency>): Lookup<typeof found> {
    for (const { name, subject, version } of references) {
      const stored = found.has(name) ? undefined : yield ['subjects', subject, 'versions', String(version)]
      if (stored === undefined) continue
      yield* this.#dependenciesOf(stored, found)
      found.set(name, { name, schema: stored.schema })
    }
    return found
  }
}

/** @throws {SyntaxError} */
function checkedJson(bytes: Uint8Array): string {
  const text = Buffer.from(bytes).toString()
  JSON.parse(text)
  return text
}
