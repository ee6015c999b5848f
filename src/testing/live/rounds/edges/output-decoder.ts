/** Decodes outputs in Confluent's wire format with the schemas of the test's registry, so that their fields can be compared. */

import { parseAvro } from '../../../../services/registry/avro/parse.ts'
import type { Dependency } from '../../../../services/registry/formats/format.ts'
import { decodeAvro } from '../../../../services/registry/node/values/avro-decoder.ts'
import { notTested } from '../service-test.ts'

/** `[magic 0][schema id i32]` */
const PREFIX_BYTES = 5
const SCHEMAS_MAX = 1000

type Decode = (bytes: Uint8Array) => string

interface Stored {
  readonly schemaType?: string
  readonly schema: string
  readonly references?: readonly { readonly name: string; readonly subject: string; readonly version: number }[]
}

export class OutputDecoder {
  readonly #registry: string
  /** By the schema's id. */
  readonly #decoders = new Map<number, Decode>()

  constructor(registry: string) {
    this.#registry = registry
  }

  /** Returns a key or value as JSON. It is empty if the bytes are not those of a registered schema. */
  async decode(bytes: Uint8Array | null): Promise<string> {
    if (bytes === null || bytes.length < PREFIX_BYTES || bytes[0] !== 0) return ''
    const id = Buffer.from(bytes).readInt32BE(1)
    const decode = this.#decoders.get(id) ?? (await this.#decoderOf(id))
    if (this.#decoders.size < SCHEMAS_MAX) this.#decoders.set(id, decode)
    try {
      return decode(bytes.subarray(PREFIX_BYTES))
    } catch {
      // Other bytes can begin like these, as a plain number does.
      return ''
    }
  }

  async #decoderOf(id: number): Promise<Decode> {
    const stored = await this.#get(`schemas/ids/${id}`)
    const { schemaType = 'AVRO', schema = '' } = stored ?? {}
    if (stored === undefined) return () => ''
    if (schemaType === 'JSON') return checkedJson
    const dependencies = [...(await this.#dependenciesOf(stored, new Map())).values()]
    if (schemaType === 'AVRO') {
      const { type } = parseAvro(schema, { dependencies: new Set(dependencies.map((each) => each.schema)) })
      return (bytes) => decodeAvro(type, bytes)
    }
    const { ProtobufMessages } = await import('../../../../services/registry/node/values/protobuf-messages.ts')
    let messages: InstanceType<typeof ProtobufMessages> | undefined
    return (bytes) => {
      messages ??= new ProtobufMessages(schema, dependencies)
      return messages.decode(bytes)
    }
  }

  async #dependenciesOf({ references = [] }: Stored, found: Map<string, Dependency>): Promise<typeof found> {
    for (const { name, subject, version } of references) {
      const stored = found.has(name)
        ? undefined
        : await this.#get(`subjects/${encodeURIComponent(subject)}/versions/${version}`)
      if (stored === undefined) continue
      await this.#dependenciesOf(stored, found)
      found.set(name, { name, schema: stored.schema })
    }
    return found
  }

  /** Returns undefined if the registry has no such schema. @throws {Finding} */
  async #get(path: string): Promise<Stored | undefined> {
    const response = await fetch(`${this.#registry}/${path}`)
    const body = (await response.json()) as Stored & { readonly message: string }
    if (response.ok || response.status === 404) return response.ok ? body : undefined
    throw notTested('the registry has not returned the schema of an output', [body.message])
  }
}

/** @throws {SyntaxError} */
function checkedJson(bytes: Uint8Array): string {
  const text = Buffer.from(bytes).toString()
  JSON.parse(text)
  return text
}
