/**
 * Reads a value by its layout. A decoded object gets all fields of its schema in order, with defaults for missing ones, so that
 * all objects of a structure have the same shape.
 */

import { type Layout, nullMarkerOf } from './layout.ts'
import { located } from './protocol-error.ts'
import type { Reader } from './reader.ts'

type Values = Record<string, unknown>

/** Errors: `ProtocolError`. */
export function readValue(reader: Reader, layout: Layout): unknown {
  switch (layout.kind) {
    case 'int32':
      return reader.int32()
    case 'int16':
      return reader.int16()
    case 'int64':
      return reader.int64()
    case 'struct':
      return layout.isNullable && reader.int8() <= nullMarkerOf(layout) ? null : readStruct(reader, layout)
    case 'array':
    case 'string':
    case 'bytes':
    case 'records':
      return readWithLength(reader, layout)
    case 'uuid':
      return reader.uuid()
    case 'bool':
      return reader.bool()
    case 'int8':
      return reader.int8()
    case 'uint16':
      return reader.uint16()
    case 'uint32':
      return reader.uint32()
    case 'unboundedInt64':
      return reader.int64OrUnbounded()
    case 'exactInt64':
      return reader.exactInt64()
    case 'hash64':
      return reader.hash64()
    case 'float64':
      return reader.float64()
  }
}

function readWithLength(reader: Reader, { kind, isFlexible, isNullable, element }: Layout): unknown {
  const length = isFlexible ? reader.compactLength() : kind === 'string' ? reader.length16() : reader.length32()
  if (length < 0) return isNullable ? null : reader.fail('MALFORMED', 'this version does not allow null here')
  if (element !== undefined) return readElements(reader, length, element)
  return kind === 'string' ? reader.string(length) : reader.view(length)
}

function readElements(reader: Reader, count: number, element: Layout): readonly unknown[] {
  // An element may have zero bytes. Count it as one, so that the frame's size still limits the array's length.
  if (count * Math.max(1, element.bytesMin) > reader.remaining) {
    reader.fail('TOO_LARGE', `an array of ${count} elements does not fit in the ${reader.remaining} bytes left`)
  }
  if (count === 0) return []
  let index = 0
  try {
    // Most arrays have one element, and the first `push` would reserve room for seventeen.
    const elements = [readValue(reader, element)]
    while (++index < count) elements.push(readValue(reader, element))
    return elements
  } catch (error) {
    throw located(error, `[${index}]`)
  }
}

function readStruct(reader: Reader, { fields, tagged, isFlexible }: Layout): Values {
  const values: Values = {}
  let index = 0
  try {
    for (; index < fields.length; index++) {
      const field = fields[index]!
      values[field.name] = field.presence === 'regular' ? readValue(reader, field) : field.initial
    }
  } catch (error) {
    throw located(error, fields[index]!.name)
  }
  if (isFlexible) for (let left = reader.taggedFieldCount(); left > 0; left--) readTaggedField(reader, tagged, values)
  return values
}

/** Reads or skips one field, which must fill its size. */
function readTaggedField(reader: Reader, known: readonly Layout[], values: Values): void {
  const tag = reader.unsignedVarint()
  const size = reader.unsignedVarint()
  const start = reader.take(size)
  const layout = known.find(({ field }) => field!.tag === tag)
  if (layout === undefined) return
  const end = reader.end
  reader.position = start
  reader.end = start + size
  try {
    values[layout.name] = readValue(reader, layout)
    if (reader.remaining > 0)
      reader.fail('MALFORMED', `a tagged field of ${size} bytes has ${reader.remaining} left over`)
  } catch (error) {
    throw located(error, layout.name)
  } finally {
    reader.end = end
  }
}
