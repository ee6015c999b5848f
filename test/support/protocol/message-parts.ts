/** Encodes a message as it is sent after a header: large byte fields become separate parts. */

import { writeMessage } from '../../../src/protocol/codec.ts'
import type { Encodable, Message } from '../../../src/protocol/schema.ts'
import { inMemory, Writer } from '../../../src/protocol/writer.ts'

export function encodeMessageParts<M extends Message>(
  schema: M,
  version: number,
  value: Encodable<M>,
  header: Uint8Array,
): Uint8Array[] {
  const writer = new Writer({ splits: true })
  writer.raw(header)
  writeMessage(schema, version, value, writer)
  return inMemory(writer.parts())
}
