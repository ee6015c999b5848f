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
