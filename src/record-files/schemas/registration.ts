/** Registers the schemas of samples with a test's registry, whether that is real or simulated. */

/** A schema as the registry takes it. */
export interface SampleSchema {
  readonly schemaType: 'AVRO' | 'PROTOBUF' | 'JSON'
  readonly schema: string
  /** By the name under which it uses them. */
  readonly references: ReadonlyMap<string, SampleSchema>
}

export interface Registered {
  readonly id: number
  readonly version: number
}

/** Posts to `/subjects/SUBJECT` or to a path below it. It throws if the registry refuses. */
type Post = (subject: string, below: readonly string[], body: object) => Promise<Registered> | Registered

export class Registration {
  readonly #post: Post
  /** By subject: the magic byte and the schema's id, as in Confluent's wire format. */
  readonly #prefixes = new Map<string, Buffer>()
  readonly #references = new Map<SampleSchema, { readonly subject: string; readonly version: number }>()

  constructor(post: Post) {
    this.#post = post
  }

  /** Registers the schemas as `TOPIC-key` and `TOPIC-value`. */
  async add(topic: string, schemas: Readonly<Record<'key' | 'value', SampleSchema | undefined>>): Promise<void> {
    for (const [part, schema] of Object.entries(schemas)) {
      if (schema === undefined) continue
      const prefix = Buffer.alloc(5)
      prefix.writeInt32BE((await this.#register(`${topic}-${part}`, schema)).id, 1)
      this.#prefixes.set(`${topic}-${part}`, prefix)
    }
  }

  /** Puts the id of its schema before an encoded key or value, if it has one. */
  prefixed(topic: string, part: 'key' | 'value', bytes: Uint8Array | null): Uint8Array | null {
    const prefix = this.#prefixes.get(`${topic}-${part}`)
    return bytes && prefix ? Buffer.concat([prefix, bytes]) : bytes
  }

  /** Registers the references first, each under its name. */
  async #register(subject: string, { schemaType, schema, references: used }: SampleSchema): Promise<Registered> {
    const known = this.#references
    const references = []
    for (const [name, each] of used) {
      // Relative names in different folders can be equal.
      const own = [...known.values()].some((other) => other.subject === name) ? `${name}-${known.size}` : name
      if (!known.has(each)) known.set(each, { subject: own, version: (await this.#register(own, each)).version })
      references.push({ name, ...known.get(each) })
    }
    const body = { schemaType, schema, references }
    await this.#post(subject, ['versions'], body)
    return this.#post(subject, [], body)
  }
}
