/**
 * Encodes and decodes messages at one version of their schema.
 *
 * Malformed bytes and values that cannot be encoded raise a `ProtocolError`; nothing else is thrown. Decoded byte
 * fields are views of the input. Each version is compiled on first use and cached with its schema.
 */

import { compileStruct } from './compile.ts'
import type { Layout } from './layout.ts'
import { ProtocolError } from './protocol-error.ts'
import { readValue } from './read-value.ts'
import { Reader } from './reader.ts'
import { type Decoded, type Encodable, hasVersion, type Message } from './schema.ts'
import { writeValue } from './write-value.ts'
import { Writer } from './writer.ts'

/** Decodes bytes `[start, end)`, which must hold the message and nothing after it. */
export function decodeMessage<M extends Message>(
  schema: M,
  version: number,
  bytes: Uint8Array,
  start = 0,
  end: number = bytes.length,
): Decoded<M> {
  const reader = new Reader(bytes, start, end)
  const decoded = readMessage(schema, version, reader)
  reader.expectEnd(schema.name)
  return decoded
}

/** Reads the message at the reader's position and leaves the reader after it. */
export function readMessage<M extends Message>(schema: M, version: number, reader: Reader): Decoded<M> {
  // The cast is safe, because the type and the layout come from the same fields.
  return readValue(reader, layoutOf(schema, version, reader.position)) as Decoded<M>
}

/** Encodes a message into one new array, which may be a view of a larger private buffer. */
export function encodeMessage<M extends Message>(schema: M, version: number, value: Encodable<M>): Uint8Array {
  const writer = new Writer({ splits: false })
  writeMessage(schema, version, value, writer)
  return writer.whole()
}

/** Writes the message at the writer's end. */
export function writeMessage<M extends Message>(schema: M, version: number, value: Encodable<M>, writer: Writer): void {
  writeValue(writer, layoutOf(schema, version, writer.length), value)
}

/** Whether the version has compact lengths and tagged fields. */
function isFlexible(schema: Message, version: number): boolean {
  return hasVersion(schema.flexible, version)
}

function layoutOf(schema: Message, version: number, position: number): Layout {
  const known = schema.compiled[version]
  if (known !== undefined) return known
  if (!Number.isInteger(version) || !hasVersion(schema.versions, version)) {
    const { min, max } = schema.versions
    const detail = `${schema.name} has versions ${min} to ${max}, not ${version}`
    throw new ProtocolError('UNSUPPORTED_VERSION', position, detail)
  }
  const layout = compileStruct(schema.fields, version, isFlexible(schema, version))
  schema.compiled[version] = layout
  return layout
}
