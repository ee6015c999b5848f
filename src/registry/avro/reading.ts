/**
 * Whether data that was written with one Avro schema can be read with another, and why not, in words.
 *
 * Source: "Schema Resolution" of the specification, as Apache Avro 1.12 checks it before there is data
 * (`SchemaCompatibility`): names are compared without their namespaces, and the aliases of the reader count.
 */

import { SchemaError } from '../json.ts'
import {
  type AvroType,
  type EnumType,
  type Field,
  fullName,
  isNamed,
  type RecordType,
  type UnionType,
} from './schema.ts'

/** What a reader's type also takes. */
const promotions: Readonly<Record<string, readonly string[]>> = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  bytes: ['string'],
  string: ['bytes'],
}

/** Named types that hold one another in a longer chain than this are not compared to their end. */
const DEPTH_MAX = 1000
/** Each comparison of two types is remembered. A schema that fits into a record has fewer types. */
const PAIRS_MAX = 500_000
const PROBLEMS_MAX = 50

/** Why `reader` cannot read all that `writer` writes, a sentence each; none where it can. */
export function readingProblems(reader: AvroType, writer: AvroType): readonly string[] {
  return new Comparison().problems(reader, writer, '', 0)
}

class Comparison {
  /** By reader and writer; of those that are being compared, nothing is held against them yet. */
  readonly #known = new Map<AvroType, Map<AvroType, readonly string[]>>()
  readonly #branches = new Map<UnionType, ReadonlyMap<string, readonly AvroType[]>>()
  #pairs = 0

  problems(reader: AvroType, writer: AvroType, place: string, depth: number): readonly string[] {
    const ofReader = this.#known.get(reader) ?? new Map<AvroType, readonly string[]>()
    this.#known.set(reader, ofReader)
    const known = ofReader.get(writer)
    if (known !== undefined) return known
    if (depth > DEPTH_MAX) return [`${at(place)}types hold one another in a chain longer than ${DEPTH_MAX}`]
    if (++this.#pairs > PAIRS_MAX)
      throw new SchemaError('the schemas are too complex to compare; simplify them, or set the level to NONE')
    ofReader.set(writer, [])
    // What is wrong in a type is wrong wherever it is used.
    const found = this.#compare(reader, writer, place, depth + 1).slice(0, PROBLEMS_MAX)
    ofReader.set(writer, found)
    return found
  }

  #compare(reader: AvroType, writer: AvroType, place: string, depth: number): readonly string[] {
    if (writer.kind === 'union') {
      return writer.branches.flatMap((branch) => this.problems(reader, branch, place, depth))
    }
    if (reader.kind === 'union') {
      if (this.#candidates(reader, writer).some((branch) => this.problems(branch, writer, place, depth).length === 0))
        return []
      return [`${at(place)}${shown(writer)} is written, and no branch of the reader's union takes it`]
    }
    if (reader.kind === 'array' && writer.kind === 'array') {
      return this.problems(reader.items, writer.items, `${place}[]`, depth)
    }
    if (reader.kind === 'map' && writer.kind === 'map') {
      return this.problems(reader.values, writer.values, `${place}{}`, depth)
    }
    if (reader.kind !== writer.kind) {
      if (promotions[reader.kind]?.includes(writer.kind) === true) return []
      return [`${at(place)}${shown(writer)} is written, and the reader wants ${shown(reader)}`]
    }
    if (!isNamed(reader) || !isNamed(writer)) return []
    const isSame = reader.name === writer.name || reader.aliases.includes(fullName(writer))
    const renamed = `${at(place)}${shown(writer)} is written, and the reader wants ${shown(reader)}; an alias would join them`
    return [...(isSame ? [] : [renamed]), ...this.#contentProblems(reader, writer, place, depth)]
  }

  /** The branches that could read the type: those with its name or an alias for it, or else those without a name. */
  #candidates(union: UnionType, writer: AvroType): readonly AvroType[] {
    const byName = this.#branches.get(union) ?? branchesByName(union)
    this.#branches.set(union, byName)
    const names = isNamed(writer) ? [writer.name, fullName(writer)] : ['']
    return names.flatMap((name) => byName.get(name) ?? [])
  }

  #contentProblems(reader: AvroType, writer: AvroType, place: string, depth: number): readonly string[] {
    if (reader.kind === 'fixed' && writer.kind === 'fixed' && reader.size !== writer.size) {
      return [`${at(place)}${shown(writer)} has ${writer.size} bytes, and the reader wants ${reader.size}`]
    }
    if (reader.kind === 'enum' && writer.kind === 'enum') return unknownSymbols(reader, writer, place)
    if (reader.kind !== 'record' || writer.kind !== 'record') return []
    return [...reader.fields.values()].flatMap((field) => this.#fieldProblems(field, writer, place, depth))
  }

  #fieldProblems(field: Field, writer: RecordType, place: string, depth: number): readonly string[] {
    const inside = place === '' ? field.name : `${place}.${field.name}`
    const names = new Set([field.name, ...field.aliases])
    const written = [...names].flatMap((name) => writer.fields.get(name) ?? [])
    if (written.length > 1) {
      const which = written.map(({ name }) => name).join(' and ')
      return [`${at(inside)}the writer has ${which}, and by its aliases the reader's field could be either`]
    }
    if (written.length === 1) return this.problems(field.type, written[0]!.type, inside, depth)
    if (field.default !== undefined) return []
    return [`${at(inside)}the reader wants this field; it is not written, and has no default`]
  }
}

function branchesByName({ branches }: UnionType): ReadonlyMap<string, readonly AvroType[]> {
  const byName = new Map<string, AvroType[]>()
  for (const branch of branches) {
    for (const name of isNamed(branch) ? [branch.name, ...branch.aliases] : ['']) {
      if (!byName.has(name)) byName.set(name, [])
      byName.get(name)!.push(branch)
    }
  }
  return byName
}

function unknownSymbols(reader: EnumType, writer: EnumType, place: string): readonly string[] {
  const unknown = [...writer.symbols].filter((symbol) => !reader.symbols.has(symbol))
  if (unknown.length === 0 || reader.default !== undefined) return []
  return [
    `${at(place)}the reader's ${shown(reader)} does not know ${unknown.slice(0, 20).join(', ')}${unknown.length > 20 ? ' and more' : ''}, and has no default`,
  ]
}

function shown(type: AvroType): string {
  return isNamed(type) ? `${type.kind} ${fullName(type)}` : type.kind
}

function at(place: string): string {
  return place === '' ? '' : `${place}: `
}
