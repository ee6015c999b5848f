/**
 * Encodes a message by its schema, and passes every value through `ExtremeValues` on the way. The result is always
 * well-formed. The codec of `src/protocol` cannot do this, because it refuses most integers beyond 2^53.
 */

import type { Field, Fields, Primitive } from '../../../src/protocol/field.ts'
import { hasVersion, type Message } from '../../../src/protocol/schema.ts'
import { implicitDefault } from '../../../src/protocol/schema-defaults.ts'
import type { Uuid } from '../../../src/protocol/uuid.ts'
import { Writer } from '../../../src/protocol/writer.ts'
import type { ExtremeValues } from './extreme-values.ts'

/** The values of a structure by field name. A missing field has its default; a name that the version lacks is ignored. */
export type Body = { readonly [field: string]: unknown }

interface Encoding {
  readonly writer: Writer
  readonly values: ExtremeValues
  readonly version: number
  readonly isFlexible: boolean
}

/** `prefix` writes what precedes the message, such as a header. */
export function encode(
  { schema, version, body }: { readonly schema: Message; readonly version: number; readonly body: Body },
  values: ExtremeValues,
  prefix: (writer: Writer) => void,
): Uint8Array {
  const writer = new Writer({ splits: false })
  prefix(writer)
  writeStruct({ writer, values, version, isFlexible: hasVersion(schema.flexible, version) }, schema.fields, body)
  return writer.whole()
}

function writeStruct(encoding: Encoding, fields: Fields, body: Body): void {
  const { writer, version, isFlexible } = encoding
  const tagged: [Field, unknown][] = []
  for (const name in fields) {
    const field = fields[name]!
    if (!hasVersion(field.versions, version)) continue
    const value = body[name] === undefined ? field.default : body[name]
    if (hasVersion(field.tagged, version)) tagged.push([field, value])
    else writeField(encoding, field, value)
  }
  if (!isFlexible) return
  writer.unsignedVarint(tagged.length)
  for (const [field, value] of tagged.sort(([a], [b]) => a.tag! - b.tag!)) {
    const own = new Writer({ splits: false })
    writeField({ ...encoding, writer: own }, field, value)
    const bytes = own.whole()
    writer.unsignedVarint(field.tag!)
    writer.unsignedVarint(bytes.length)
    for (const byte of bytes) writer.int8((byte << 24) >> 24)
  }
}

function writeField(encoding: Encoding, { type, nullable }: Field, plausible: unknown): void {
  const { writer, values, version, isFlexible } = encoding
  const isNullable = hasVersion(nullable, version)
  const isNull = isNullable && (plausible === null) !== values.replacesNext()
  const value = plausible ?? implicitDefault(type, false)
  if (type.kind === 'struct') {
    if (isNullable) writer.int8(isNull ? -1 : 1)
    if (!isNull) writeStruct(encoding, type.fields, value as Body)
  } else if (isNull) {
    if (isFlexible) writer.unsignedVarint(0)
    else if (type.kind === 'primitive' && type.primitive === 'string') writer.int16(-1)
    else writer.int32(-1)
  } else if (type.kind === 'array') writeArray(encoding, type.of, value as readonly unknown[])
  else writePrimitive(encoding, type.primitive, value)
}

function writeArray(encoding: Encoding, of: Primitive | Fields, plausible: readonly unknown[]): void {
  const { writer, values, isFlexible } = encoding
  const anyElement = typeof of === 'string' ? implicitDefault({ kind: 'primitive', primitive: of }, false) : {}
  const elements = values.array(plausible, anyElement)
  if (isFlexible) writer.unsignedVarint(elements.length + 1)
  else writer.int32(elements.length)
  for (const element of elements) {
    if (typeof of === 'string') writePrimitive(encoding, of, element)
    else writeStruct(encoding, of, element as Body)
  }
}

function writePrimitive({ writer, values, isFlexible }: Encoding, type: Primitive, value: unknown): void {
  switch (type) {
    case 'bool':
      return writer.bool((value === true) !== values.replacesNext())
    case 'int8':
      return writer.int8(Number(values.integer(8, value as number)))
    case 'int16':
    case 'uint16':
      return writer.int16(Number(BigInt.asIntN(16, values.integer(16, value as number))))
    case 'int32':
    case 'uint32':
      return writer.int32(Number(BigInt.asIntN(32, values.integer(32, value as number))))
    case 'float64':
      return writer.float64(value as number)
    case 'string':
      return writer.string(values.string(value as string), isFlexible)
    case 'uuid':
      return writer.uuid(values.uuid(value as Uuid))
    case 'bytes':
    case 'records':
      return writer.bytes(values.bytes((value as Uint8Array | null) ?? new Uint8Array(0)), isFlexible)
    default: {
      const integer = values.integer(64, type === 'hash64' ? BigInt(`0x${value}`) : (value as number | bigint))
      writer.int32(Number(BigInt.asIntN(32, integer >> 32n)))
      writer.int32(Number(BigInt.asIntN(32, integer)))
    }
  }
}
