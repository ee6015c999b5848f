/**
 * Parses Avro schemas, as strictly as Apache Avro 1.12 does: names, defaults, unions and enums are checked; logical types
 * that make no sense are kept and mean nothing. A type has to be declared before it is named.
 */

import { isArray, isObject, type Json, JsonNumber, type JsonObject, jsonText, parseJson, SchemaError } from '../json.ts'
import { DefaultCheck } from './defaults.ts'
import {
  type AvroType,
  type EnumType,
  type Field,
  fullName,
  isNamed,
  type NamedType,
  type Names,
  primitives,
} from './schema.ts'

export interface ParseOptions {
  /** Types that the schema may name without declaring them. Default: none. */
  readonly known?: Names
  /** Whether defaults must fit their fields; of schemas that are stored already that is not asked. Default true. */
  readonly checkDefaults?: boolean
}

export interface ParsedAvro {
  readonly type: AvroType
  /** All that are known now: those that were, and those that are declared here. */
  readonly names: Names
}

/** @throws {SchemaError} with what is wrong. */
export function parseAvro(text: string, { known = new Map(), checkDefaults = true }: ParseOptions = {}): ParsedAvro {
  const parser = new Parser(known, checkDefaults)
  return { type: parser.type(parseJson(text), ''), names: parser.names }
}

const RESERVED = new Set([
  'aliases',
  'doc',
  'fields',
  'items',
  'name',
  'namespace',
  'size',
  'symbols',
  'type',
  'values',
])
const RESERVED_OF_ENUMS = new Set([...RESERVED, 'default'])
const RESERVED_OF_FIELDS = new Set(['aliases', 'default', 'doc', 'name', 'order', 'type'])
const ORDERS = ['ascending', 'descending', 'ignore'] as const
const NAME = /^[\p{L}_][\p{L}\p{Nd}_]*$/u

class Parser {
  readonly names: Map<string, NamedType>
  readonly #checkDefaults: boolean
  /** Records whose fields are being parsed. */
  readonly #open = new Set<AvroType>()
  readonly #defaults = new DefaultCheck(this.#open)

  constructor(known: Names, checkDefaults: boolean) {
    this.names = new Map(known)
    this.#checkDefaults = checkDefaults
  }

  /** `namespace` is that of the type around it. */
  type(json: Json, namespace: string): AvroType {
    if (typeof json === 'string') return this.#mentioned(json, namespace, new Map())
    if (isArray(json)) return this.#union(json, namespace)
    if (!isObject(json)) throw new SchemaError(`${shown(json)} is no type; a type is a name, an object or a list`)
    const kind = json.get('type')
    if (typeof kind !== 'string') throw new SchemaError(`${shown(json)} has no "type" that is a name`)
    switch (kind) {
      case 'record':
      case 'error':
        return this.#record(json, namespace, kind === 'error')
      case 'enum':
        return this.#enum(json, namespace)
      case 'fixed':
        return this.#fixed(json, namespace)
      case 'array':
        return { kind, items: this.#part(json, 'items', namespace), properties: others(json, RESERVED) }
      case 'map':
        return { kind, values: this.#part(json, 'values', namespace), properties: others(json, RESERVED) }
      default:
        return this.#mentioned(kind, namespace, others(json, RESERVED))
    }
  }

  #part(json: JsonObject, name: 'items' | 'values', namespace: string): AvroType {
    const part = json.get(name)
    if (part === undefined) throw new SchemaError(`${shown(json)} has no "${name}"`)
    return this.type(part, namespace)
  }

  /** A primitive type, or one that is declared already. */
  #mentioned(name: string, namespace: string, properties: JsonObject): AvroType {
    const kind = primitives.find((each) => each === name)
    if (kind !== undefined) return { kind, properties }
    const near = name.includes('.') ? undefined : this.names.get(fullName({ name, namespace }))
    const found = near ?? this.names.get(name)
    if (found === undefined) throw new SchemaError(`the type ${name} is not known; declare it before it is used`)
    return found
  }

  #union(json: readonly Json[], namespace: string): AvroType {
    const branches = json.map((each) => this.type(each, namespace))
    const seen = new Set<string>()
    for (const branch of branches) {
      if (branch.kind === 'union') throw new SchemaError('a union holds another union directly')
      const name = isNamed(branch) ? fullName(branch) : branch.kind
      if (seen.has(name)) throw new SchemaError(`a union has ${name} twice`)
      seen.add(name)
    }
    return { kind: 'union', branches }
  }

  #record(json: JsonObject, namespace: string, isError: boolean): AvroType {
    const fields: Field[] = []
    const head = this.#head(json, namespace)
    const type = { kind: 'record', isError, ...head, fields, properties: others(json, RESERVED) } as const
    this.#declare(type)
    this.#open.add(type)
    const given = json.get('fields')
    if (!isArray(given)) throw new SchemaError(`the record ${fullName(type)} has no list of "fields"`)
    for (const each of given) {
      const field = this.#field(each, type)
      if (fields.some(({ name }) => name === field.name)) {
        throw new SchemaError(`the record ${fullName(type)} has the field ${field.name} twice`)
      }
      fields.push(field)
    }
    this.#open.delete(type)
    return type
  }

  #field(json: Json, record: NamedType): Field {
    const where = `of the record ${fullName(record)}`
    if (!isObject(json)) throw new SchemaError(`a field ${where} is no object: ${shown(json)}`)
    const name = checkedName(json.get('name'), `a field ${where}`)
    const given = json.get('type')
    if (given === undefined) throw new SchemaError(`the field ${name} ${where} has no "type"`)
    const type = this.type(given, record.namespace)
    const order = ORDERS.find((each) => each === (json.get('order') ?? 'ascending'))
    if (order === undefined) {
      throw new SchemaError(`the field ${name} ${where} has an "order" that is none of ${ORDERS.join(', ')}`)
    }
    const field: Field = {
      name,
      type,
      order,
      doc: textOf(json, 'doc'),
      default: json.get('default'),
      aliases: textsOf(json, 'aliases'),
      properties: others(json, RESERVED_OF_FIELDS),
    }
    if (this.#checkDefaults) this.#defaults.check(field, where)
    return field
  }

  #enum(json: JsonObject, namespace: string): AvroType {
    const head = this.#head(json, namespace)
    const symbols = textsOf(json, 'symbols', true)
    const what = `the enum ${fullName(head)}`
    for (const [index, symbol] of symbols.entries()) {
      checkedName(symbol, `a symbol of ${what}`)
      if (symbols.indexOf(symbol) !== index) throw new SchemaError(`${what} has the symbol ${symbol} twice`)
    }
    const fallback = textOf(json, 'default')
    if (fallback !== undefined && !symbols.includes(fallback)) {
      throw new SchemaError(`${what} has the default ${fallback}, which is none of its symbols`)
    }
    const type: EnumType = {
      kind: 'enum',
      ...head,
      symbols,
      default: fallback,
      properties: others(json, RESERVED_OF_ENUMS),
    }
    this.#declare(type)
    return type
  }

  #fixed(json: JsonObject, namespace: string): AvroType {
    const head = this.#head(json, namespace)
    const given = json.get('size')
    const size = given instanceof JsonNumber && /^\d{1,10}$/.test(given.text) ? Number(given.text) : Number.NaN
    if (!(size < 2 ** 31)) throw new SchemaError(`the fixed ${fullName(head)} has no "size" from 0 to 2147483647`)
    const type = { kind: 'fixed', ...head, size, properties: others(json, RESERVED) } as const
    this.#declare(type)
    return type
  }

  #head(json: JsonObject, around: string): Pick<NamedType, 'name' | 'namespace' | 'aliases' | 'doc'> {
    const given = json.get('name')
    if (typeof given !== 'string') throw new SchemaError(`${shown(json)} has no "name"`)
    const dot = given.lastIndexOf('.')
    const namespace = dot >= 0 ? given.slice(0, dot) : (textOf(json, 'namespace') ?? around)
    const name = checkedName(given.slice(dot + 1), 'a type')
    if (namespace !== '') for (const part of namespace.split('.')) checkedName(part, `the namespace ${namespace}`)
    if (primitives.some((each) => each === name)) throw new SchemaError(`a type is named as the primitive ${name}`)
    const aliases = textsOf(json, 'aliases').map((alias) =>
      alias.includes('.') ? alias : fullName({ name: alias, namespace }),
    )
    return { name, namespace, aliases, doc: textOf(json, 'doc') }
  }

  #declare(type: NamedType): void {
    const name = fullName(type)
    if (this.names.has(name)) throw new SchemaError(`the type ${name} is declared twice`)
    this.names.set(name, type)
  }
}

function checkedName(name: Json | undefined, what: string): string {
  if (typeof name === 'string' && NAME.test(name)) return name
  const given = name === undefined ? 'no name' : `the name ${shown(name)}`
  throw new SchemaError(`${what} has ${given}; names have letters, digits and _, and begin with no digit`)
}

function textOf(json: JsonObject, name: string): string | undefined {
  const value = json.get(name)
  return typeof value === 'string' ? value : undefined
}

function textsOf(json: JsonObject, name: string, isWanted = false): readonly string[] {
  const list = json.get(name) ?? (isWanted ? undefined : [])
  if (isArray(list) && list.every((each) => typeof each === 'string')) return list
  throw new SchemaError(`${shown(json)} has no list of texts as its "${name}"`)
}

function others(json: JsonObject, reserved: ReadonlySet<string>): JsonObject {
  return new Map([...json].filter(([name]) => !reserved.has(name)))
}

/** The beginning of what was given. */
function shown(json: Json): string {
  const text = jsonText(json)
  return text.length > 80 ? `${text.slice(0, 80)}…` : text
}
