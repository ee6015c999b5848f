/**
 * Avro's binary encoding for flat records of ints and strings, framed as clients of a schema registry frame it.
 *
 *     [0 u8][schema id i32][the fields' values in the schema's order]
 *
 * An int is a zigzag varint. A string is its length in bytes as an int, followed by its UTF-8. Source: the Avro 1.12
 * specification, "Binary Encoding" and "Schema Resolution".
 */

import { Reader } from '../../protocol/reader.ts'
import { encodeUtf8 } from '../../protocol/utf8.ts'
import { Writer } from '../../protocol/writer.ts'

export interface Field {
  readonly name: string
  readonly type: 'int' | 'string'
  readonly default?: string
}

export type Datum = Readonly<Record<string, string | number>>

export interface RegisteredSchema {
  readonly id: number
  readonly fields: readonly Field[]
}

const MAGIC = 0

/** The datum must have a value for each field. */
export function encodeAvro({ id, fields }: RegisteredSchema, datum: Datum): Uint8Array {
  const writer = new Writer({ splits: false })
  const writeInt = (value: number): void => writer.unsignedVarint(((value << 1) ^ (value >> 31)) >>> 0)
  writer.int8(MAGIC)
  writer.int32(id)
  for (const { name, type } of fields) {
    const text = type === 'string' ? encodeUtf8(String(datum[name])) : undefined
    writeInt(text?.length ?? Number(datum[name]))
    if (text !== undefined) writer.raw(text)
  }
  return writer.whole()
}

export function schemaIdOf(bytes: Uint8Array): number {
  return new Reader(bytes, 1).int32()
}

/** `written` are the fields of the schema that the bytes name. */
export function decodeAvro(bytes: Uint8Array, written: readonly Field[]): Datum {
  const reader = new Reader(bytes, 5)
  return Object.fromEntries(
    written.map(({ name, type }) => {
      const zigzag = reader.unsignedVarint()
      const int = (zigzag >>> 1) ^ -(zigzag & 1)
      return [name, type === 'int' ? int : reader.string(int)]
    }),
  )
}

/** The first field that a reader cannot get from a datum: it has another type, or is missing and has no default. */
export function unresolvedField(expected: readonly Field[], datum: Datum): Field | undefined {
  return expected.find((field) => {
    const value = datum[field.name] ?? field.default
    return typeof value !== (field.type === 'int' ? 'number' : 'string')
  })
}
