/** The framing of keys and values in the coordinators' topics: `[type or version i16][body]`. */

import { readMessage, writeMessage } from './codec.ts'
import { Reader } from './reader.ts'
import type { Decoded, Encodable, Message } from './schema.ts'
import { Writer } from './writer.ts'

/** Encodes a message after a prefix, which is the type in a key and the version in a value. */
export function encodePrefixed<M extends Message>(
  prefix: number,
  schema: M,
  version: number,
  fields: Encodable<M>,
): Uint8Array {
  const writer = new Writer({ splits: false })
  writer.int16(prefix)
  writeMessage(schema, version, fields, writer)
  return writer.whole()
}

/** Decodes a value in the version that its prefix names. Errors: `ProtocolError`. */
export function decodeVersioned<M extends Message>(
  schema: M,
  value: Uint8Array,
): { readonly version: number } & Decoded<M> {
  const reader = new Reader(value)
  const version = reader.int16()
  const fields = readMessage(schema, version, reader)
  reader.expectEnd(schema.name)
  return { version, ...fields }
}

/** The schemas of a topic's records, by the names of their types. */
type Schemas = Readonly<Record<string, { readonly key: Message; readonly value: Message }>>

/** A decoded record. Fields that its version lacks have their defaults. The value is null for a tombstone. */
export type RecordOf<S extends Schemas> = {
  readonly [T in keyof S]: {
    readonly type: T
    readonly key: Decoded<S[T]['key']>
    readonly value: ({ readonly version: number } & Decoded<S[T]['value']>) | null
  }
}[keyof S]

/** A record to encode: fields of its value that have a default may be left out. Every decoded record is one. */
export type RecordInputOf<S extends Schemas> = {
  readonly [T in keyof S]: {
    readonly type: T
    readonly key: Encodable<S[T]['key']>
    readonly value: ({ readonly version: number } & Encodable<S[T]['value']>) | null
  }
}[keyof S]

export interface RecordCodec<S extends Schemas> {
  /** Errors: `ProtocolError` for a version that does not exist or cannot carry the fields. */
  readonly encode: (record: RecordInputOf<S>) => { readonly key: Uint8Array; readonly value: Uint8Array | null }
  /**
   * Returns undefined if the type is unknown. Errors: `ProtocolError`, with the code `UNSUPPORTED_VERSION` for a newer version of
   * a known type.
   */
  readonly decode: (key: Uint8Array, value: Uint8Array | null) => RecordOf<S> | undefined
}

/** Keys have only one version. Their prefix is the type, not a version. */
const KEY_VERSION = 0

/** Source: Apache Kafka's `CoordinatorRecordSerde`. */
export function recordCodec<S extends Schemas>(table: S): RecordCodec<S> {
  const namesByNumber = new Map(Object.entries(table).map(([name, { key }]) => [key.apiKey, name]))
  // The casts are safe, because the type selects the schemas.
  return {
    encode({ type, key, value }) {
      const schemas: Schemas[string] = table[type]!
      const keyBytes = encodePrefixed(schemas.key.apiKey!, schemas.key, KEY_VERSION, key as Encodable<Message>)
      if (value === null) return { key: keyBytes, value: null }
      const { min, max } = schemas.value.versions
      // If the schema has only one version, `version` may be an ordinary field of the value.
      const version = min === max ? min : value.version
      return { key: keyBytes, value: encodePrefixed(version, schemas.value, version, value as Encodable<Message>) }
    },
    decode(key, value) {
      const keyReader = new Reader(key)
      const type = namesByNumber.get(keyReader.int16())
      if (type === undefined) return undefined
      const schemas = table[type]!
      const keyFields = readMessage(schemas.key, KEY_VERSION, keyReader)
      keyReader.expectEnd(schemas.key.name)
      return {
        type,
        key: keyFields,
        value: value === null ? null : decodeVersioned(schemas.value, value),
      } as RecordOf<S>
    },
  }
}
