/**
 * Checks of input: plans, options, faults, requests and files. A check is a JSON Schema, so it also describes itself, for OpenAPI.
 * `problemOf` reports the first wrong value with its path, and suggests the intended name for a misspelt one. It knows only the
 * keywords of `Check`, and is no general validator.
 */

import { didYouMean, similar } from './nearest-name.ts'
import { first, type JsonPath, mustBe, type Problem, placeOf, shown, shownName } from './problem.ts'

export type Json = Readonly<Record<string, unknown>>

/** A check of values of the type `T`. */
export interface Check<T = unknown> {
  readonly type?: keyof typeof types | readonly (keyof typeof types)[]
  readonly enum?: readonly Literal[]
  readonly minimum?: number
  readonly maximum?: number
  readonly maxLength?: number
  readonly pattern?: string
  readonly items?: Check
  readonly maxItems?: number
  readonly properties?: Checks
  readonly required?: readonly string[]
  /** Default: other fields are ignored. */
  readonly additionalProperties?: Check | false
  readonly propertyNames?: Check
  readonly maxProperties?: number
  /** Objects that differ in the `enum` of the discriminator. Without one, `rule` must tell them apart. */
  readonly oneOf?: readonly Check[]
  readonly discriminator?: { readonly propertyName: string }
  readonly title?: string
  readonly description?: string
  /** A value is required unless it has a default or is optional. */
  readonly default?: unknown

  // JSON Schema has none of the following.
  readonly isOptional?: true
  /** The valid values in words, without their range. Default: words for `enum` or `type`. */
  readonly expected?: string
  /** Decides instead of `type` and `enum`. */
  readonly accepts?: (value: unknown) => boolean
  /** Sees only a value that has passed the rest of the check. */
  readonly rule?: (value: never, at: JsonPath) => Problem | undefined
  /** Never set. It carries the type. */
  readonly valid?: T
}

type Literal = string | number | boolean
export type Checks = Readonly<Record<string, Check>>
export type ValueOf<C> = C extends Check<infer T> ? T : never
export type ValuesOf<C> = { readonly [Name in keyof C]: ValueOf<C[Name]> }

const types = {
  integer: { words: 'a whole number', has: Number.isSafeInteger },
  number: { words: 'a number', has: Number.isFinite },
  string: { words: 'a string', has: (value: unknown) => typeof value === 'string' },
  boolean: { words: 'true or false', has: (value: unknown) => typeof value === 'boolean' },
  null: { words: 'null', has: (value: unknown) => value === null },
  array: { words: 'a list', has: Array.isArray },
  object: { words: 'an object', has: isObject },
}

export const MILLISECONDS = 'a whole number of milliseconds'

export const anyText: Check<string> = { type: 'string' }
export const trueOrFalse: Check<boolean> = { type: 'boolean' }
/** For a field that is checked elsewhere. */
export const checkedElsewhere: Check = {}

/** A value that `accepts` accepts; `expected` describes those values. */
export function must(expected: string, accepts: (value: unknown) => boolean): Check {
  return { expected, accepts }
}

/** An integer in `[minimum, maximum]`. `expected` can name its unit. */
export function integer(minimum: number, maximum?: number, expected = types.integer.words): Check<number> {
  return { type: 'integer', minimum, ...(maximum !== undefined && { maximum }), expected }
}

export function oneOf<const Values extends readonly Literal[]>(...values: Values): Check<Values[number]> {
  return { ...(values.every(types.string.has) && { type: 'string' }), enum: values }
}

export function listOf<T>(items: Check<T>, maxItems?: number): Check<readonly T[]> {
  return { type: 'array', items, ...(maxItems !== undefined && { maxItems }) }
}

/** An object whose names the author chooses, such as settings. */
export function mapOf<T>(values: Check<T>, names: Check<string>): Check<Readonly<Record<string, T>>> {
  return { type: 'object', additionalProperties: values, propertyNames: names }
}

/** An object with these fields and no others. */
export function object<Fields extends Checks, Optional extends Checks = Record<never, Check>>(
  fields: Fields,
  optionalFields?: Optional,
): Check<ValuesOf<Fields> & Partial<ValuesOf<NoInfer<Optional>>>> {
  const properties: Record<string, Check> = { ...fields }
  for (const [name, check] of Object.entries(optionalFields ?? {})) properties[name] = optional(check)
  const required = Object.keys(fields).filter((name) => isRequired(fields[name]!))
  return { type: 'object', properties, required, additionalProperties: false }
}

/** An object whose field `by` says which other fields it has. */
export function oneKindOf(by: string, kinds: Readonly<Record<string, Checks>>): Check {
  const variants = Object.entries(kinds).map(([kind, fields]) => object({ [by]: oneOf(kind), ...fields }))
  return { type: 'object', oneOf: variants, discriminator: { propertyName: by } }
}

export function optional<const C extends Check>(check: C): C & { readonly isOptional: true } {
  return { isOptional: true, ...check }
}

/** Adds a rule to a check that has none. */
export function refined<T>(check: Check<T>, rule: (value: T, at: JsonPath) => Problem | undefined): Check<T> {
  return { ...check, rule }
}

export function isRequired(check: Check): boolean {
  return check.isOptional === undefined && check.default === undefined
}

export function isObject(value: unknown): value is Json {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !ArrayBuffer.isView(value)
}

/**
 * Returns undefined if the value is valid. `at` is its path. `whole` names an argument of a function, such as `a record`; without it,
 * the value is part of a JSON document.
 */
export function problemOf(check: Check, value: unknown, at: JsonPath = [], whole?: string): Problem | undefined {
  if (value === undefined && !isRequired(check)) return undefined
  const error = fits(check, value) ? excessOf(check, value) : mustBe(value, expectedOf(check), meantBy(check, value))
  if (error !== undefined) return { at, problem: `${placeOf(at, whole)} ${error}` }
  const ofParts = isObject(value)
    ? fieldsProblem(variantOf(check, value), value, at, whole)
    : check.items && first(value as unknown[], (item, index) => problemOf(check.items!, item, [...at, index], whole))
  return ofParts ?? check.rule?.(value as never, at)
}

function fits(check: Check, value: unknown): boolean {
  const { type, minimum = -Infinity, maximum = Infinity, pattern } = check
  if (check.enum !== undefined) return check.enum.includes(value as Literal)
  if (type === undefined) return check.accepts?.(value) ?? true
  if (!(typeof type === 'string' ? types[type].has(value) : type.some((each) => types[each].has(value)))) return false
  if (typeof value === 'number') return value >= minimum && value <= maximum
  return pattern === undefined || new RegExp(pattern).test(value as string)
}

function excessOf({ maxLength, maxItems, maxProperties }: Check, value: unknown): string | undefined {
  const max = maxLength ?? maxItems ?? maxProperties
  if (max === undefined) return undefined
  const { length } = isObject(value) ? Object.keys(value) : (value as string | unknown[])
  const things = isObject(value) ? 'fields' : Array.isArray(value) ? 'items' : 'characters'
  return length <= max ? undefined : `has ${length} ${things}; the limit is ${max}`
}

function expectedOf({ type = [], enum: values, minimum, maximum, pattern, expected }: Check): string {
  const ofTypes = [type].flat().map((each) => types[each].words)
  const words = expected ?? (values === undefined ? ofTypes.join(' or ') : `one of ${values.join(', ')}`)
  if (pattern !== undefined) return `${words} that matches ${pattern}`
  if (minimum === undefined) return words
  return `${words}, ${maximum === undefined ? `${minimum} or more` : `from ${minimum} to ${maximum}`}`
}

function meantBy({ type, enum: values }: Check, value: unknown): readonly string[] {
  if (values !== undefined) return similar(value, values.filter(types.string.has))
  return type === 'string' && ['number', 'boolean'].includes(typeof value) ? [shown(String(value))] : []
}

/** If the discriminator is wrong, the result checks only that field, and accepts the fields of all variants. */
function variantOf(check: Check, value: Json): Check {
  if (check.discriminator === undefined) return check
  const by = check.discriminator.propertyName
  const variants = check.oneOf!
  const kinds = variants.map(({ properties }) => properties![by]!.enum![0]!)
  const index = kinds.indexOf(value[by] as Literal)
  if (index >= 0) return variants[index]!
  // A discriminator that is missing may be misspelt.
  const others = value[by] === undefined ? variants.map(({ properties }) => properties) : [value]
  const names = others.flatMap((each) => Object.keys(each!))
  return object({ ...Object.fromEntries(names.map((name) => [name, checkedElsewhere])), [by]: oneOf(...kinds) })
}

/** Unknown fields are reported first, because they explain missing ones. */
function fieldsProblem(check: Check, value: Json, at: JsonPath, whole?: string): Problem | undefined {
  const { properties = {}, additionalProperties, propertyNames = anyText } = check
  const others = additionalProperties === undefined ? [] : Object.keys(value)
  const ofOthers = first(others, (name) => {
    if (Object.hasOwn(properties, name)) return undefined
    if (additionalProperties) {
      const ofName = problemOf(propertyNames, name, [], `a name in ${placeOf(at, whole)}`)
      return ofName ? { ...ofName, at } : problemOf(additionalProperties, value[name], [...at, name], whole)
    }
    // JSON leaves out an undefined field. An argument may have a value in its next call, so its name must be right.
    if (value[name] === undefined && whole === undefined) return undefined
    const known = Object.keys(properties)
    const hint = didYouMean(similar(name, known)) || `; it may have: ${known.join(', ') || 'none'}`
    const unknown =
      whole === undefined
        ? `${placeOf([...at, name])} is unknown`
        : `${placeOf(at, whole)} has no field ${shownName(name)}`
    return { at: [...at, name], problem: unknown + hint }
  })
  return (
    ofOthers ??
    first(Object.keys(properties), (name) => problemOf(properties[name]!, value[name], [...at, name], whole))
  )
}
