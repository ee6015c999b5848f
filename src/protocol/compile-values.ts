/**
 * The codecs of individual values, which are the leaves of a compiled message.
 *
 * They do not know the version. `compile.ts` tells them whether lengths are compact and whether null is allowed.
 */

import type { StoredBytes } from '../world/stored-bytes.ts'
import type { Primitive } from './field.ts'
import { located } from './protocol-error.ts'
import type { Reader } from './reader.ts'
import type { Uuid } from './uuid.ts'
import type { ValueCodec } from './value-codec.ts'
import type { Writer } from './writer.ts'

/** Whether lengths are compact, and whether null is allowed. */
export interface ValueShape {
  readonly compact: boolean
  readonly nullable: boolean
}

/** The codec of a primitive. `unbounded` is for an int64 whose largest value means "no bound". */
export function primitiveCodec(primitive: Primitive, shape: ValueShape, unbounded: boolean): ValueCodec {
  switch (primitive) {
    case 'string':
      return stringCodec(shape)
    case 'bytes':
      return bytesCodec(shape)
    case 'records':
      return recordsCodec(shape)
    case 'int64':
      return unbounded ? UNBOUNDED_INT64 : FIXED.int64
    default:
      return FIXED[primitive]
  }
}

const FIXED: Readonly<Record<Exclude<Primitive, 'string' | 'bytes' | 'records'>, ValueCodec>> = {
  bool: { bytesMin: 1, read: (reader) => reader.bool(), write: (writer, value) => writer.bool(value as boolean) },
  int8: { bytesMin: 1, read: (reader) => reader.int8(), write: (writer, value) => writer.int8(value as number) },
  int16: { bytesMin: 2, read: (reader) => reader.int16(), write: (writer, value) => writer.int16(value as number) },
  uint16: { bytesMin: 2, read: (reader) => reader.uint16(), write: (writer, value) => writer.uint16(value as number) },
  int32: { bytesMin: 4, read: (reader) => reader.int32(), write: (writer, value) => writer.int32(value as number) },
  uint32: { bytesMin: 4, read: (reader) => reader.uint32(), write: (writer, value) => writer.uint32(value as number) },
  int64: { bytesMin: 8, read: (reader) => reader.int64(), write: (writer, value) => writer.int64(value as number) },
  exactInt64: {
    bytesMin: 8,
    read: (reader) => reader.exactInt64(),
    write: (writer, value) => writer.exactInt64(value as number | bigint),
  },
  hash64: {
    bytesMin: 8,
    read: (reader) => reader.hash64(),
    write: (writer, value) => writer.hash64(value as string),
  },
  float64: {
    bytesMin: 8,
    read: (reader) => reader.float64(),
    write: (writer, value) => writer.float64(value as number),
  },
  uuid: { bytesMin: 16, read: (reader) => reader.uuid(), write: (writer, value) => writer.uuid(value as Uuid) },
}

const UNBOUNDED_INT64: ValueCodec = {
  bytesMin: 8,
  read: (reader) => reader.int64OrUnbounded(),
  write: (writer, value) => writer.int64OrUnbounded(value as number),
}

function stringCodec({ compact, nullable }: ValueShape): ValueCodec {
  return {
    bytesMin: compact ? 1 : 2,
    read(reader) {
      const length = compact ? reader.compactLength() : reader.length16()
      return length < 0 ? readNull(reader, nullable) : reader.string(length)
    },
    write(writer, value) {
      if (value === null && nullable) writeNull(writer, compact, 2)
      else writer.string(value as string, compact)
    },
  }
}

function bytesCodec({ compact, nullable }: ValueShape): ValueCodec {
  return {
    bytesMin: compact ? 1 : 4,
    read(reader) {
      const length = compact ? reader.compactLength() : reader.length32()
      return length < 0 ? readNull(reader, nullable) : reader.view(length)
    },
    write(writer, value) {
      if (value === null && nullable) writeNull(writer, compact, 4)
      else writer.bytes(value as Uint8Array, compact)
    },
  }
}

/** Like `bytesCodec`, but it can also write bytes that are still on disk. */
function recordsCodec(shape: ValueShape): ValueCodec {
  const inMemory = bytesCodec(shape)
  return {
    ...inMemory,
    write(writer, value) {
      if (isStored(value)) writer.stored(value, shape.compact)
      else inMemory.write(writer, value)
    },
  }
}

function isStored(value: unknown): value is StoredBytes {
  return typeof value === 'object' && value !== null && !(value instanceof Uint8Array) && 'read' in value
}

/** The codec of an array: its length, then its elements. */
export function arrayCodec(element: ValueCodec, { compact, nullable }: ValueShape): ValueCodec {
  return {
    bytesMin: compact ? 1 : 4,
    read(reader) {
      const count = compact ? reader.compactLength() : reader.length32()
      return count < 0 ? readNull(reader, nullable) : readElements(reader, count, element)
    },
    write(writer: Writer, value: unknown) {
      if (value === null && nullable) {
        writeNull(writer, compact, 4)
        return
      }
      if (!Array.isArray(value)) writer.fail('OUT_OF_RANGE', `${String(value)} is not an array`)
      if (compact) writer.unsignedVarint(value.length + 1)
      else writer.int32(value.length)
      writeElements(writer, value, element)
    },
  }
}

/**
 * The codec of a nullable structure, which has a marker byte: 1 if it is present, and −1 for null (KIP-893). As in
 * Kafka, null is 0 in a tagged field.
 */
export function nullableStructCodec(struct: ValueCodec, isTagged: boolean): ValueCodec {
  const none = isTagged ? 0 : -1
  return {
    bytesMin: 1,
    read: (reader) => (reader.int8() <= none ? null : struct.read(reader)),
    write(writer, value) {
      writer.int8(value === null ? none : 1)
      if (value !== null) struct.write(writer, value)
    },
  }
}

function readElements(reader: Reader, count: number, element: ValueCodec): readonly unknown[] {
  // An element may have zero bytes. Count it as one, so that the frame's size still limits the array's length.
  if (count * Math.max(1, element.bytesMin) > reader.remaining) {
    reader.fail('TOO_LARGE', `an array of ${count} elements does not fit in the ${reader.remaining} bytes left`)
  }
  const elements: unknown[] = []
  try {
    while (elements.length < count) elements.push(element.read(reader))
  } catch (error) {
    throw located(error, `[${elements.length}]`)
  }
  return elements
}

function writeElements(writer: Writer, elements: readonly unknown[], element: ValueCodec): void {
  let index = 0
  try {
    for (; index < elements.length; index++) element.write(writer, elements[index])
  } catch (error) {
    throw located(error, `[${index}]`)
  }
}

function readNull(reader: Reader, nullable: boolean): null {
  if (!nullable) reader.fail('MALFORMED', 'this version does not allow null here')
  return null
}

/** Null is the length -1 in `width` bytes, or the varint 0 in compact form. */
function writeNull(writer: Writer, compact: boolean, width: 2 | 4): void {
  if (compact) writer.unsignedVarint(0)
  else if (width === 2) writer.int16(-1)
  else writer.int32(-1)
}
