/**
 * Writes an Avro schema as Apache Avro's `Schema.toString` does, so that the same schema has the same text whoever
 * stored it. White space, the order of attributes and redundant namespaces make no difference.
 *
 * A *normalised* text also has full names everywhere, and additional properties in alphabetical order.
 */

import {
  DEPTH_MAX,
  isArray,
  isObject,
  type Json,
  JsonNumber,
  type JsonObject,
  SchemaError,
  sortedJson,
} from '../json.ts'
import { type AvroType, type Field, fullName, isNamed, type NamedType, type Names, primitives } from './schema.ts'

export interface TextOptions {
  /** Types that are declared in other schemas, and appear here only by name. Default: none. */
  readonly known?: Names
  /** Default false. */
  readonly isNormalised?: boolean
}

export function avroText(type: AvroType, { known = new Map(), isNormalised = false }: TextOptions = {}): string {
  return new Writer(new Set(known.keys()), isNormalised).type(type, '')
}

type Member = readonly [name: string, text: string]

class Writer {
  readonly #declared: Set<string>
  readonly #isNormalised: boolean
  #depth = 0

  constructor(declared: Set<string>, isNormalised: boolean) {
    this.#declared = declared
    this.#isNormalised = isNormalised
  }

  /** A type is written out where it is first used, so types that are declared side by side may nest without limit. */
  type(type: AvroType, around: string): string {
    const levels = type.kind === 'record' ? 3 : 1
    this.#depth += levels
    if (this.#depth > DEPTH_MAX)
      throw new SchemaError(
        `with each type declared where it is first used, it is nested deeper than ${DEPTH_MAX} levels`,
      )
    const text = this.#format(type, around)
    this.#depth -= levels
    return text
  }

  #format(type: AvroType, around: string): string {
    if (type.kind === 'union') return `[${type.branches.map((branch) => this.type(branch, around)).join(',')}]`
    if (isNamed(type)) return this.#named(type, around)
    const parts: Member[] = []
    if (type.kind === 'array') parts.push(['items', this.type(type.items, around)])
    if (type.kind === 'map') parts.push(['values', this.type(type.values, around)])
    const properties = this.#properties(type.properties)
    if (parts.length + properties.length === 0) return quoted(type.kind)
    return object([['type', quoted(type.kind)], ...parts, ...properties])
  }

  #named(type: NamedType, around: string): string {
    const name = fullName(type)
    if (this.#declared.has(name)) return quoted(this.#relative(name, around))
    this.#declared.add(name)
    const kind = type.kind === 'record' && type.isError ? 'error' : type.kind
    // A leading dot marks an alias without a namespace.
    const aliases = type.aliases.map((alias) =>
      quoted(type.namespace === '' || alias.includes('.') ? this.#relative(alias, type.namespace) : `.${alias}`),
    )
    return object([
      ['type', quoted(kind)],
      ...this.#nameOf(type, around),
      ...text('doc', type.doc),
      ...this.#content(type),
      ...this.#properties(type.properties),
      ...list('aliases', aliases),
    ])
  }

  #nameOf(type: NamedType, around: string): Member[] {
    if (this.#isNormalised) return [['name', quoted(fullName(type))]]
    const isTold = type.namespace !== around
    return [['name', quoted(type.name)], ...text('namespace', isTold ? type.namespace : undefined)]
  }

  #content(type: NamedType): Member[] {
    if (type.kind === 'fixed') return [['size', String(type.size)]]
    if (type.kind === 'record') {
      return [['fields', `[${[...type.fields.values()].map((field) => this.#field(field, type.namespace)).join(',')}]`]]
    }
    return [['symbols', `[${[...type.symbols].map(quoted).join(',')}]`], ...text('default', type.default)]
  }

  #field(field: Field, around: string): string {
    return object([
      ['name', quoted(field.name)],
      ['type', this.type(field.type, around)],
      ...text('doc', field.doc),
      ...(field.default === undefined ? [] : [['default', valueText(field.default)] as const]),
      ...text('order', field.order === 'ascending' ? undefined : field.order),
      ...list('aliases', field.aliases.map(quoted)),
      ...this.#properties(field.properties),
    ])
  }

  #properties(properties: JsonObject): Member[] {
    const written = this.#isNormalised ? (sortedJson(properties) as JsonObject) : properties
    return [...written].map(([name, value]) => [name, valueText(value)])
  }

  /** Leaves out the namespace if it is that of the surrounding type. */
  #relative(name: string, around: string): string {
    const dot = name.lastIndexOf('.')
    const short = name.slice(dot + 1)
    const isAmbiguous = primitives.some((each) => each === short)
    return !this.#isNormalised && dot >= 0 && name.slice(0, dot) === around && !isAmbiguous ? short : name
  }
}

function object(members: readonly Member[]): string {
  return `{${members.map(([name, value]) => `${quoted(name)}:${value}`).join(',')}}`
}

function text(name: string, value: string | undefined): Member[] {
  return value === undefined ? [] : [[name, quoted(value)]]
}

function list(name: string, items: readonly string[]): Member[] {
  return items.length === 0 ? [] : [[name, `[${items.join(',')}]`]]
}

function quoted(value: string): string {
  return JSON.stringify(value)
}

/** Writes JSON as Java does, which treats fractions as doubles. */
function valueText(value: Json): string {
  if (value instanceof JsonNumber) return /[.eE]/.test(value.text) ? javaDouble(Number(value.text)) : value.text
  if (isArray(value)) return `[${value.map(valueText).join(',')}]`
  if (isObject(value)) return object([...value].map(([name, each]) => [name, valueText(each)]))
  return JSON.stringify(value)
}

/** `Double.toString`: plain from 10⁻³ to 10⁷, else with an exponent; always with a digit after the point. */
function javaDouble(value: number): string {
  if (!Number.isFinite(value)) return quoted(String(value))
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0'
  const size = Math.abs(value)
  if (size >= 1e-3 && size < 1e7) return Number.isInteger(value) ? `${value}.0` : String(value)
  const [digits, exponent] = value.toExponential().split('e') as [string, string]
  return `${digits.includes('.') ? digits : `${digits}.0`}E${Number(exponent)}`
}
