/** Writes a value by its layout. It checks every value, and refuses to drop one that the version cannot carry. */

import type { StoredBytes } from '../world/stored-bytes.ts'
import type { Field } from './field.ts'
import { type Layout, nullMarkerOf } from './layout.ts'
import { located } from './protocol-error.ts'
import { MAX_STRING_BYTES } from './reader.ts'
import type { Uuid } from './uuid.ts'
import type { Writer } from './writer.ts'

type Values = Record<string, unknown>

/** One UTF-16 unit takes up to three bytes. */
const MESSAGE_UNITS_MAX = Math.floor(MAX_STRING_BYTES / 3)

/** Errors: `ProtocolError`. */
export function writeValue(writer: Writer, layout: Layout, value: unknown): void {
  switch (layout.kind) {
    case 'int32':
      return writer.int32(value as number)
    case 'int16':
      return writer.int16(value as number)
    case 'int64':
      return writer.int64(value as number)
    case 'struct':
      return writeStruct(writer, layout, value)
    case 'array':
      return writeArray(writer, layout, value)
    case 'string':
      return writer.string((layout.name === 'errorMessage' ? shortened(value) : value) as string, layout.isFlexible)
    case 'bytes':
    case 'records':
      if (layout.kind === 'records' && isStored(value)) return writer.stored(value, layout.isFlexible)
      return writer.bytes(value as Uint8Array, layout.isFlexible)
    case 'uuid':
      return writer.uuid(value as Uuid)
    case 'bool':
      return writer.bool(value as boolean)
    case 'int8':
      return writer.int8(value as number)
    case 'uint16':
      return writer.uint16(value as number)
    case 'uint32':
      return writer.uint32(value as number)
    case 'unboundedInt64':
      return writer.int64OrUnbounded(value as number)
    case 'exactInt64':
      return writer.exactInt64(value as number | bigint)
    case 'hash64':
      return writer.hash64(value as string)
    case 'float64':
      return writer.float64(value as number)
  }
}

/** An error message may quote a string of the greatest length. It is then cut, so that the response can still be sent. */
function shortened(text: unknown): unknown {
  if (typeof text !== 'string' || text.length <= MESSAGE_UNITS_MAX) return text
  // The cut must not split a surrogate pair.
  return `${text.slice(0, MESSAGE_UNITS_MAX - 1).replace(/[\ud800-\udbff]$/, '')}…`
}

function isStored(value: unknown): value is StoredBytes {
  return typeof value === 'object' && value !== null && !(value instanceof Uint8Array) && 'read' in value
}

function writeArray(writer: Writer, { isFlexible, element }: Layout, value: unknown): void {
  if (!Array.isArray(value)) writer.fail('OUT_OF_RANGE', `${String(value)} is not an array`)
  const { length } = value
  if (isFlexible) writer.unsignedVarint(length + 1)
  else writer.int32(length)
  let index = 0
  try {
    for (; index < length; index++) writeValue(writer, element!, value[index])
  } catch (error) {
    throw located(error, `[${index}]`)
  }
}

function writeStruct(writer: Writer, layout: Layout, value: unknown): void {
  if (layout.isNullable) writer.int8(1)
  if (typeof value !== 'object' || value === null) writer.fail('OUT_OF_RANGE', `${String(value)} is not a structure`)
  const values = value as Values
  const { fields, tagged, lacking } = layout
  for (let index = 0; index < lacking.length; index++) checkLacking(writer, lacking[index]!, values)
  for (let index = 0; index < fields.length; index++) {
    if (fields[index]!.presence === 'regular') writeField(writer, fields[index]!, values)
  }
  if (tagged.length > 0) writeTaggedFields(writer, tagged, values)
  else if (layout.isFlexible) writer.unsignedVarint(0)
}

function writeField(writer: Writer, layout: Layout, values: Values): void {
  let value = values[layout.name]
  try {
    if (value === undefined) {
      if (!layout.field!.optional) writer.fail('OUT_OF_RANGE', 'the field has no default and no value was given')
      value = layout.initial
    }
    if (value === null) writeNull(writer, layout)
    else writeValue(writer, layout, value)
  } catch (error) {
    throw located(error, layout.name)
  }
}

/** Null is the length -1, or the varint 0 in compact form. */
function writeNull(writer: Writer, layout: Layout): void {
  if (!layout.isNullable) {
    if (layout.field!.nullable !== undefined) writer.fail('UNSUPPORTED_VERSION', 'this version cannot carry null here')
    writer.fail('OUT_OF_RANGE', 'null in a field that is never null')
  }
  if (layout.kind === 'struct') writer.int8(nullMarkerOf(layout))
  else if (layout.isFlexible) writer.unsignedVarint(0)
  else if (layout.kind === 'string') writer.int16(-1)
  else writer.int32(-1)
}

function writeTaggedFields(writer: Writer, tagged: readonly Layout[], values: Values): void {
  const present: Layout[] = []
  for (const layout of tagged) if (!isDefault(layout.field!, values[layout.name])) present.push(layout)
  writer.unsignedVarint(present.length)
  for (const layout of present) {
    writer.unsignedVarint(layout.field!.tag!)
    const mark = writer.openSize()
    writeField(writer, layout, values)
    writer.closeSize(mark)
  }
}

function checkLacking(writer: Writer, { name, field }: Layout, values: Values): void {
  if (isDefault(field!, values[name])) return
  try {
    writer.fail('UNSUPPORTED_VERSION', 'this version lacks the field, and its value must not be dropped')
  } catch (error) {
    throw located(error, name)
  }
}

/** Whether omitting the field would give the same value. */
function isDefault(field: Field, value: unknown): boolean {
  if (value === undefined || value === field.default) return true
  const { type, default: initial } = field
  if (value === null || initial === null) return false
  if (type.kind === 'array') return Array.isArray(value) && value.length === 0
  if (type.kind === 'struct') {
    for (const name in type.fields) if (!isDefault(type.fields[name]!, (value as Values)[name])) return false
    return true
  }
  return value instanceof Uint8Array && value.length === 0
}
