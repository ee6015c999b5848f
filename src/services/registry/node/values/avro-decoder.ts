/** Decodes an Avro message as plain JSON. Source: the specification of Avro 1.12. */

import { isUtf8 } from 'node:buffer'
import type { AvroType, FixedType, PrimitiveType } from '../../avro/schema.ts'
import { digitCountOf, logicalTypeOf } from './avro-scalars.ts'

/** Items of the type null take no bytes, so the size of a message does not bound the work. */
const VALUES_MAX = 1_000_000
const DAY_MS = 86_400_000

/** Integers keep all their digits, and a timestamp stays a number. @throws {RangeError} if the bytes are not of this type */
export function decodeAvro(type: AvroType, bytes: Uint8Array): string {
  const decoder = new Decoder(bytes)
  const json = decoder.read(type)
  if (decoder.rest.length > 0) throw new RangeError('more bytes follow the value')
  return json
}

class Decoder {
  rest: Buffer
  #valuesLeft = VALUES_MAX

  constructor(bytes: Uint8Array) {
    this.rest = Buffer.from(bytes)
  }

  read(type: AvroType | undefined): string {
    if (type === undefined || this.#valuesLeft-- === 0)
      throw new RangeError('it has an unknown branch, or too many values')
    switch (type.kind) {
      case 'null':
        return 'null'
      case 'boolean':
        return String(this.#take(1)[0] !== 0)
      case 'int':
      case 'long':
        return integerJson(this.#long(), logicalTypeOf(type))
      case 'float':
        return floatJson(this.#take(4).readFloatLE())
      case 'double':
        return floatJson(this.#take(8).readDoubleLE())
      case 'string':
        return this.#string()
      case 'bytes':
      case 'fixed':
        return JSON.stringify(contentOf(type, this.#take(type.kind === 'fixed' ? type.size : Number(this.#long()))))
      case 'enum':
        return JSON.stringify([...type.symbols][Number(this.#long())]) ?? this.read(undefined)
      case 'union':
        return this.read(type.branches[Number(this.#long())])
      case 'record':
        return `{${[...type.fields].map(([name, field]) => `${JSON.stringify(name)}:${this.read(field.type)}`)}}`
      case 'array':
        return `[${this.#blocks(() => this.read(type.items))}]`
      case 'map':
        return `{${this.#blocks(() => `${this.#string()}:${this.read(type.values)}`)}}`
    }
  }

  #take(size: number): Buffer {
    const { rest } = this
    if (size < 0 || size > rest.length) throw new RangeError('a value has no end')
    this.rest = rest.subarray(size)
    return rest.subarray(0, size)
  }

  #long(): bigint {
    let zigzag = 0n
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = this.#take(1)[0]!
      zigzag |= BigInt(byte & 127) << shift
      if (byte < 128) return (zigzag >> 1n) ^ -(zigzag & 1n)
    }
    throw new RangeError('a number has no end')
  }

  #string(): string {
    return JSON.stringify(this.#take(Number(this.#long())).toString())
  }

  #blocks(readItem: () => string): readonly string[] {
    const items: string[] = []
    for (let count = Number(this.#long()); count !== 0; count = Number(this.#long())) {
      // A negative count is followed by the size of the block.
      if (count < 0) this.#long()
      for (let index = 0; index < Math.abs(count); index++) items.push(readItem())
    }
    return items
  }
}

/** As a number, a date or a time of day could not be recognized. */
function integerJson(integer: bigint, logicalType: string): string {
  const unitMs = { date: DAY_MS, 'time-millis': 1, 'time-micros': 0.001 }[logicalType]
  const text: string | null = unitMs === undefined ? null : new Date(Number(integer) * unitMs).toJSON()
  if (text === null) return String(integer)
  const [date, time] = text.split(/[TZ]/)
  return `"${logicalType === 'date' ? date : time}"`
}

function floatJson(number: number): string {
  return Number.isFinite(number) ? String(number) : `"${number}"`
}

function contentOf(type: PrimitiveType | FixedType, bytes: Buffer): string {
  const hex = bytes.toString('hex')
  const logicalType = logicalTypeOf(type)
  if (logicalType === 'uuid' && bytes.length === 16) return hex.replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
  if (logicalType !== 'decimal') return bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1')
  const unscaled = BigInt.asIntN(8 * bytes.length, BigInt(`0x0${hex}`))
  const scale = digitCountOf(type.properties.get('scale')) || 0
  const digits = String(unscaled).replace(/\d+/, (all) => all.padStart(scale + 1, '0'))
  return scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`
}
