/** Splits what a schema allows into cases without alternatives. Together the cases cover at least every value that it allows. */

import {
  ANYTHING,
  child,
  children,
  hasValue,
  kindOf,
  type NumericKeyword,
  type Schema,
  type ValueKind,
  valueKinds,
} from './schema.ts'

/** The values of one kind that satisfy every schema of `all` and no schema of `none`. */
export interface Case {
  readonly kind: ValueKind
  /** The only value, as canonical JSON, if the case comes from `enum` or `const`. */
  readonly value?: string
  readonly all: readonly Schema[]
  readonly none: readonly Schema[]
}

/** Why a value that satisfies all the writers might not satisfy the reader; `path` names the value. */
export type Compare = (writers: readonly Schema[], reader: Schema, path: string) => readonly string[]

/** Counts work, and throws when there is too much. */
export type Spend = (steps: number) => void

/** Copying a reference to a schema takes far less time and memory than a step. */
const COPIES_PER_STEP = 16

const onlyValues: Partial<Record<ValueKind, readonly string[]>> = { null: ['null'], boolean: ['true', 'false'] }

const everything = valueKinds.flatMap((kind): Case[] => {
  const whole = { kind, all: [ANYTHING], none: [] }
  return onlyValues[kind]?.map((value) => ({ ...whole, value })) ?? [whole]
})

/** The cases of the values that satisfy all these schemas. */
export function casesOf(schemas: readonly Schema[], spend: Spend): readonly Case[] {
  return narrowAll(everything, schemas, spend)
}

/** The part of a case that also satisfies the schema. */
export function narrow(from: Case, schema: Schema, spend: Spend): readonly Case[] {
  const { kinds, values } = schema.assertions
  if (!kinds.includes(from.kind)) return []
  if (from.all.includes(schema)) return [from]
  spend(from.all.length + from.none.length / COPIES_PER_STEP)
  const own = { ...without(from, children(schema, 'not')), all: [...from.all, schema] }
  const possible = values && valuesOf(from, values)
  spend(possible?.length ?? 0)
  let cases = narrowAll(possible?.map((value) => ({ ...own, value })) ?? [own], children(schema, 'allOf'), spend)
  for (const keyword of ['anyOf', 'oneOf'] as const) {
    const branches = children(schema, keyword)
    if (branches.length === 0) continue
    const others = (index: number): readonly Schema[] => {
      if (keyword === 'anyOf') return []
      spend(branches.length / COPIES_PER_STEP)
      return branches.toSpliced(index, 1)
    }
    cases = cases.flatMap((each) =>
      branches.flatMap((branch, index) => narrow(each, branch, spend).map((part) => without(part, others(index)))),
    )
  }
  const condition = child(schema, 'if')
  if (condition === undefined) return cases
  return cases.flatMap((each) => [
    ...narrowAll([each], [condition, ...children(schema, 'then')], spend),
    ...narrowAll([without(each, [condition])], children(schema, 'else'), spend),
  ])
}

/** The part of a case that satisfies none of these schemas. */
export function without(from: Case, schemas: readonly Schema[]): Case {
  return schemas.length === 0 ? from : { ...from, none: [...from.none, ...schemas] }
}

/** Every value that the schemas of a case give the keyword. */
export function limitsOf({ all }: Case, keyword: NumericKeyword): readonly number[] {
  return all.flatMap(({ assertions }) => assertions[keyword] ?? [])
}

function valuesOf({ kind, value }: Case, values: readonly string[]): readonly string[] {
  if (value === undefined) return values.filter((each) => kindOf(each) === kind)
  return hasValue(values, value) ? [value] : []
}

function narrowAll(cases: readonly Case[], schemas: readonly Schema[], spend: Spend): readonly Case[] {
  return schemas.reduce((left, schema) => left.flatMap((each) => narrow(each, schema, spend)), cases)
}
