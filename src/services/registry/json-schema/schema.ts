/** A JSON Schema of any draft from 4 to 2020-12 as a graph: references are edges, and annotations are gone. */

import { countWhile } from '../../../world/binary-search.ts'

/** Disjoint kinds of values; `number` is `integer` and `fraction`. */
export const valueKinds = ['null', 'boolean', 'integer', 'fraction', 'string', 'array', 'object'] as const
export type ValueKind = (typeof valueKinds)[number]

export const numericKeywords = [
  ...['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum', 'multipleOf', 'minLength', 'maxLength'],
  ...['minItems', 'maxItems', 'minContains', 'maxContains', 'minProperties', 'maxProperties'],
] as const
export type NumericKeyword = (typeof numericKeywords)[number]

/** The keywords without subschemas. Plain data, so that two of them can be compared as JSON. */
export interface Assertions extends Partial<Readonly<Record<NumericKeyword, number>>> {
  readonly kinds: readonly ValueKind[]
  /** `enum` and `const`, as canonical JSON texts in sorted order. */
  readonly values?: readonly string[] | undefined
  readonly pattern?: string | undefined
  readonly uniqueItems?: boolean
  readonly required?: readonly string[]
  /** If the first property is present, the second is required. */
  readonly dependentRequired?: readonly (readonly [string, string])[]
  /** A keyword whose meaning depends on its surroundings. Only an equal schema is known to satisfy it. */
  readonly opaque?: Opaque | undefined
}

export interface Opaque {
  readonly keyword: string
  /** For a reference: its value, and the text of all documents that it may lead into. */
  readonly target: string
  readonly documents: string
}

/** Keywords whose subschemas apply to the value itself. `$ref` counts as `allOf`. */
export const inPlaceKeywords = ['allOf', 'anyOf', 'oneOf', 'not', 'if', 'then', 'else', 'dependentSchemas'] as const

/** By the names of 2020-12. `additionalItems` is that keyword where it has no effect, because there is no tuple. */
export type Applicator =
  | (typeof inPlaceKeywords)[number]
  | ('properties' | 'patternProperties' | 'additionalProperties' | 'propertyNames' | 'unevaluatedProperties')
  | ('prefixItems' | 'items' | 'additionalItems' | 'contains' | 'unevaluatedItems')

export interface Schema {
  readonly assertions: Assertions
  /** Subschemas by keyword, then by name or index. A single subschema has the name ''. */
  readonly children: ReadonlyMap<Applicator, ReadonlyMap<string, Schema>>
}

export const ANYTHING: Schema = { assertions: { kinds: valueKinds }, children: new Map() }
export const NOTHING: Schema = { assertions: { kinds: [] }, children: new Map() }

/** The subschema of a keyword that has one, or the one with that name. */
export function child(schema: Schema, keyword: Applicator, name = ''): Schema | undefined {
  return schema.children.get(keyword)?.get(name)
}

/** All subschemas of a keyword. */
export function children(schema: Schema, keyword: Applicator): readonly Schema[] {
  return [...(schema.children.get(keyword)?.values() ?? [])]
}

/** All subschemas of a keyword, with their names. */
export function namedChildren(schema: Schema, keyword: Applicator): readonly (readonly [string, Schema])[] {
  return [...(schema.children.get(keyword) ?? [])]
}

/** Whether a sorted list has the value. */
export function hasValue(sorted: readonly string[], value: string): boolean {
  return sorted[countWhile(sorted, (each) => each < value)] === value
}

/** The kind of a value that is given as canonical JSON. */
export function kindOf(value: string): ValueKind {
  const byFirst: Readonly<Record<string, ValueKind>> = {
    n: 'null',
    t: 'boolean',
    f: 'boolean',
    '"': 'string',
    '[': 'array',
    '{': 'object',
  }
  return byFirst[value[0]!] ?? (Number.isInteger(Number(value)) ? 'integer' : 'fraction')
}
