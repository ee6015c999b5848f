/**
 * Checks whether one Avro schema can read data that was written with another, and explains why not.
 *
 * Source: "Schema Resolution" in the specification, as implemented by `SchemaCompatibility` of Apache Avro 1.12. Names
 * are compared without their namespaces, and the reader's aliases count.
 */

import { getOrInsert } from '../../../world/maps.ts'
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

/** For each type of a reader, the other types that it can read. */
const promotions: Readonly<Record<string, readonly string[]>> = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  bytes: ['string'],
  string: ['bytes'],
}

/** The comparison gives up on types that are nested deeper than this. */
const DEPTH_MAX = 1000
/** Each comparison of two types is remembered. A schema that fits into a record has fewer types. */
const PAIRS_MAX = 500_000
const PROBLEMS_MAX = 50

/** Returns one sentence for each reason why `reader` cannot read everything that `writer` writes. */
export function readingProblems(reader: AvroType, writer: AvroType): readonly string[] {
  return new Comparison().problems(reader, writer, '', 0)
}

class Comparison {
  /** Results by reader and writer. A pair that is still being compared counts as compatible, which ends recursion. */
  readonly #known = new Map<AvroType, Map<AvroType, readonly string[]>>()
  readonly #branches = new Map<UnionType, ReadonlyMap<string, readonly AvroType[]>>()
  #pairs = 0

  problems(reader: AvroType, writer: AvroType, place: string, depth: number): readonly string[] {
    const ofReader = getOrInsert(this.#known, reader, () => new Map())
    const known = ofReader.get(writer)
    if (known !== undefined) return known
    if (depth > DEPTH_MAX) return [`${at(place)}types are nested deeper than ${DEPTH_MAX} levels`]
    if (++this.#pairs > PAIRS_MAX)
      throw new SchemaError('the schemas are too complex to compare; simplify them, or set the level to NONE')
    ofReader.set(writer, [])
    // The list is cut at every level, because a type's problems repeat wherever the type is used.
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
      return [`${at(place)}the writer has ${shown(writer)}, which no branch of the reader's union can read`]
    }
    if (reader.kind === 'array' && writer.kind === 'array') {
      return this.problems(reader.items, writer.items, `${place}[]`, depth)
    }
    if (reader.kind === 'map' && writer.kind === 'map') {
      return this.problems(reader.values, writer.values, `${place}{}`, depth)
    }
    if (reader.kind !== writer.kind) {
      if (promotions[reader.kind]?.includes(writer.kind) === true) return []
      return [`${at(place)}the writer has ${shown(writer)}, but the reader expects ${shown(reader)}`]
    }
    if (!isNamed(reader) || !isNamed(writer)) return []
    const isSame = reader.name === writer.name || reader.aliases.includes(fullName(writer))
    const renamed = `${at(place)}the writer has ${shown(writer)}, but the reader expects ${shown(reader)}; add an alias to rename it`
    return [...(isSame ? [] : [renamed]), ...this.#contentProblems(reader, writer, place, depth)]
  }

  /** The branches that could read the type: those with its name or an alias for it, or else those without a name. */
  #candidates(union: UnionType, writer: AvroType): readonly AvroType[] {
    const byName = getOrInsert(this.#branches, union, () => branchesByName(union))
    const names = isNamed(writer) ? [writer.name, fullName(writer)] : ['']
    return names.flatMap((name) => byName.get(name) ?? [])
  }

  #contentProblems(reader: AvroType, writer: AvroType, place: string, depth: number): readonly string[] {
    if (reader.kind === 'fixed' && writer.kind === 'fixed' && reader.size !== writer.size) {
      return [`${at(place)}${shown(writer)} has ${writer.size} bytes, but the reader expects ${reader.size}`]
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
      return [`${at(inside)}the writer has ${which}, and the aliases of the reader's field match more than one`]
    }
    if (written.length === 1) return this.problems(field.type, written[0]!.type, inside, depth)
    if (field.default !== undefined) return []
    return [`${at(inside)}the reader's field has no default, and the writer lacks it`]
  }
}

function branchesByName({ branches }: UnionType): ReadonlyMap<string, readonly AvroType[]> {
  const byName = new Map<string, AvroType[]>()
  for (const branch of branches) {
    for (const name of isNamed(branch) ? [branch.name, ...branch.aliases] : [''])
      getOrInsert(byName, name, () => []).push(branch)
  }
  return byName
}

function unknownSymbols(reader: EnumType, writer: EnumType, place: string): readonly string[] {
  const unknown = [...writer.symbols].filter((symbol) => !reader.symbols.has(symbol))
  if (unknown.length === 0 || reader.default !== undefined) return []
  return [
    `${at(place)}the reader's ${shown(reader)} lacks the symbols ${unknown.slice(0, 20).join(', ')}${unknown.length > 20 ? ' and more' : ''}, and has no default`,
  ]
}

function shown(type: AvroType): string {
  return isNamed(type) ? `${type.kind} ${fullName(type)}` : type.kind
}

function at(place: string): string {
  return place === '' ? '' : `${place}: `
}
