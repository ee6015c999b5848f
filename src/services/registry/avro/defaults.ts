/** Checks that the default of a field is a value of its type. As in Apache Avro 1.12, it may belong to any branch of a union. */

import { isArray, isObject, type Json, JsonNumber, type JsonObject, SchemaError } from '../json.ts'
import { excerpt } from './attributes.ts'
import { type AvroType, type Field, fullName, type RecordType } from './schema.ts'

/** A default of a record takes missing fields from their own defaults, so a short text can expand to a huge or deep value. */
const VALUES_MAX = 1_000_000
const DEPTH_MAX = 1000

/** Checks the defaults of one schema. */
export class DefaultCheck {
  /** The fields whose defaults are being expanded. A default that needs itself is not a value. */
  readonly #expanding = new Set<Field>()
  #valuesLeft = VALUES_MAX
  #depth = 0

  /** @throws {SchemaError} if a field of the record has an invalid default. */
  check(record: RecordType): void {
    for (const field of record.fields.values()) {
      if (field.default === undefined || this.#hasValidDefault(field)) continue
      const what = `the field ${field.name} of the record ${fullName(record)}`
      throw new SchemaError(
        `${what} has the default ${excerpt(field.default)}, which is not a valid ${field.type.kind}`,
      )
    }
  }

  #hasValidDefault(field: Field): boolean {
    if (field.default === undefined || this.#expanding.has(field)) return false
    this.#expanding.add(field)
    const isValid = this.#isValueOf(field.type, field.default)
    this.#expanding.delete(field)
    return isValid
  }

  #isValueOf(type: AvroType, value: Json): boolean {
    if (this.#valuesLeft-- <= 0) throw new SchemaError(`its defaults expand to more than ${VALUES_MAX} values`)
    if (++this.#depth > DEPTH_MAX) throw new SchemaError(`a default is nested deeper than ${DEPTH_MAX} levels`)
    const isValid = this.#matches(type, value)
    this.#depth--
    return isValid
  }

  #matches(type: AvroType, value: Json): boolean {
    switch (type.kind) {
      case 'null':
        return value === null
      case 'boolean':
        return typeof value === 'boolean'
      case 'int':
        return isWhole(value, 31n)
      case 'long':
        return isWhole(value, 63n)
      case 'float':
      case 'double':
        return value instanceof JsonNumber || (typeof value === 'string' && isFraction(value))
      case 'bytes':
      case 'string':
      case 'enum':
      case 'fixed':
        return typeof value === 'string'
      case 'array':
        return isArray(value) && value.every((item) => this.#isValueOf(type.items, item))
      case 'map':
        return isObject(value) && [...value.values()].every((member) => this.#isValueOf(type.values, member))
      case 'union':
        return type.branches.some((branch) => this.#isValueOf(branch, value))
      case 'record':
        return isObject(value) && this.#isRecord(type, value)
    }
  }

  #isRecord({ fields }: RecordType, record: JsonObject): boolean {
    for (const field of fields.values()) {
      const value = record.get(field.name)
      if (!(value === undefined ? this.#hasValidDefault(field) : this.#isValueOf(field.type, value))) return false
    }
    return true
  }
}

function isWhole(value: Json, bits: bigint): boolean {
  if (!(value instanceof JsonNumber) || !/^-?\d{1,20}$/.test(value.text)) return false
  const number = BigInt(value.text)
  return number >= -(1n << bits) && number < 1n << bits
}

/** JSON has no other way to write NaN and the infinities. */
function isFraction(text: string): boolean {
  return /^(NaN|[+-]?Infinity)$/.test(text) || (text.trim() !== '' && Number.isFinite(Number(text)))
}
