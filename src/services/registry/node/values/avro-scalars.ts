/** Encodes a JSON value as an Avro type that has no parts, with its logical type. Source: the specification of Avro 1.12. */

import type { EnumType, FixedType, PrimitiveType } from '../../avro/schema.ts'
import { type Json, JsonNumber } from '../../json.ts'
import { durationOf, timeOf } from './avro-times.ts'
import { avroBytesOf, explicitBytesOf, isAvroBinary, utf8Of } from './bytes.ts'
import { type Located, Misfit } from './misfit.ts'
import { decimalOf, floatOf, integerOf, rescaled, twosComplement } from './numbers.ts'

type ScalarType = PrimitiveType | EnumType | FixedType

const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i
const DECIMAL_DIGITS_MAX = 10_000
const examples: Readonly<Record<string, string>> = {
  decimal: '12.50',
  'big-decimal': '12.50',
  uuid: '"123e4567-e89b-12d3-a456-426614174000"',
  duration: '"P1M2DT3.5S"',
}

/** @throws {Misfit} */
export function encodeScalar(type: ScalarType, at: Located): Uint8Array {
  const bytes = encodeIfSuitable(type, at)
  if (bytes !== undefined) return bytes
  if (type.kind === 'enum') throw new Misfit(at, `must be one of ${[...type.symbols].join(', ')}`)
  throw new Misfit(at, `is not of the type "${type.kind}"`)
}

/** Empty if it has none. */
export function logicalTypeOf({ properties }: Pick<ScalarType, 'properties'>): string {
  const name = properties.get('logicalType')
  return typeof name === 'string' ? name : ''
}

/** As a zigzag varint. */
export function encodeLong(number: bigint | number): Uint8Array {
  const bytes: number[] = []
  let rest = BigInt.asUintN(64, (BigInt(number) << 1n) ^ (BigInt(number) >> 63n))
  for (; rest > 127n; rest >>= 7n) bytes.push(Number(rest & 127n) | 128)
  return Uint8Array.from([...bytes, Number(rest)])
}

export function withLength(bytes: Uint8Array): Uint8Array {
  return Buffer.concat([encodeLong(bytes.length), bytes])
}

/** The content of a value of `bytes` or `fixed`. Returns undefined if the JSON is of another kind. @throws {Misfit} */
export function contentOf(type: ScalarType, at: Located): Uint8Array | undefined {
  const size = type.kind === 'fixed' ? type.size : undefined
  const logicalType = logicalTypeOf(type)
  const { value } = at
  const isLogical =
    logicalType.endsWith('decimal') ||
    (logicalType === 'uuid' && size === 16) ||
    (logicalType === 'duration' && size === 12)
  if (!isLogical) return avroBytesOf(at, size)
  const raw = typeof value === 'string' && isAvroBinary(value) ? Buffer.from(value, 'latin1') : explicitBytesOf(at)
  const bytes = raw ?? logicalContentOf(type, at)
  if (bytes !== undefined) return bytes
  throw new Misfit(at, `is a ${logicalType}; write it like ${examples[logicalType]}, or its bytes as {"base64": "…"}`)
}

function encodeIfSuitable(type: ScalarType, at: Located): Uint8Array | undefined {
  const { value } = at
  switch (type.kind) {
    case 'null':
      return value === null ? new Uint8Array() : undefined
    case 'boolean':
      return typeof value === 'boolean' ? Uint8Array.of(Number(value)) : undefined
    case 'int':
    case 'long':
      return encodeInteger(type, at)
    case 'float':
    case 'double':
      return encodeFloat(type.kind, at)
    case 'string':
      return typeof value === 'string' ? withLength(utf8Of(at, value)) : undefined
    case 'enum':
      return typeof value === 'string' && type.symbols.has(value)
        ? encodeLong([...type.symbols].indexOf(value))
        : undefined
    case 'bytes': {
      const bytes = contentOf(type, at)
      return bytes && withLength(bytes)
    }
    case 'fixed': {
      const bytes = contentOf(type, at)
      if (bytes === undefined || bytes.length === type.size) return bytes
      throw new Misfit(at, `must have ${type.size} bytes, but has ${bytes.length}`)
    }
  }
}

function encodeInteger(type: PrimitiveType, at: Located): Uint8Array | undefined {
  const { value, path } = at
  const logicalType = logicalTypeOf(type)
  // "20240131" is hardly a number of days.
  const isTime = typeof value === 'string' && (logicalType === 'date' || !/^-?\d+$/.test(value))
  const number = (isTime ? timeOf({ value, path }, logicalType) : undefined) ?? integerOf(at)
  if (number === undefined) return undefined
  if (BigInt.asIntN(type.kind === 'int' ? 32 : 64, number) === number) return encodeLong(number)
  throw new Misfit(at, `is out of the range of the type "${type.kind}"`)
}

function encodeFloat(kind: 'float' | 'double', at: Located): Uint8Array | undefined {
  const number = floatOf(at, kind)
  if (number === undefined) return undefined
  const bytes = Buffer.alloc(kind === 'float' ? 4 : 8)
  if (kind === 'float') bytes.writeFloatLE(number)
  else bytes.writeDoubleLE(number)
  return bytes
}

function logicalContentOf(type: ScalarType, at: Located): Uint8Array | undefined {
  const { value, path } = at
  const logicalType = logicalTypeOf(type)
  if (logicalType.endsWith('decimal')) return decimalContentOf(type, at)
  if (typeof value !== 'string') return undefined
  if (logicalType === 'duration') return durationOf({ value, path })
  return UUID.test(value) ? Buffer.from(value.replaceAll('-', ''), 'hex') : undefined
}

function decimalContentOf(type: ScalarType, at: Located): Uint8Array | undefined {
  const decimal = decimalOf(at.value)
  if (decimal === undefined) return undefined
  if (logicalTypeOf(type) === 'big-decimal')
    return Buffer.concat([withLength(twosComplement(decimal.unscaled)!), encodeLong(decimal.scale)])
  const precision = digitCountOf(type.properties.get('precision'))
  const scale = type.properties.has('scale') ? digitCountOf(type.properties.get('scale')) : 0
  if (!(precision > 0 && scale <= precision))
    throw new Misfit(
      at,
      'is a decimal that readers take for plain bytes; its type needs a "precision" of at least its "scale", both as numbers',
    )
  const unscaled = rescaled(decimal, scale)
  if (unscaled === undefined) throw new Misfit(at, `has more decimals than its scale of ${scale}; round it`)
  const bytes = twosComplement(unscaled, type.kind === 'fixed' ? type.size : undefined)
  if (bytes !== undefined && String(unscaled).replace('-', '').length <= precision) return bytes
  throw new Misfit(at, `is too large for a decimal with the precision ${precision} and the scale ${scale}`)
}

/** NaN if the attribute is missing or invalid. */
export function digitCountOf(attribute: Json | undefined): number {
  const count = attribute instanceof JsonNumber && /^\d+$/.test(attribute.text) ? Number(attribute.text) : Number.NaN
  return count <= DECIMAL_DIGITS_MAX ? count : Number.NaN
}
