/**
 * The part of JSON Schema that the routes use. One value is a piece of the OpenAPI document, the check of a request, and the
 * type that its handler gets. Scalars are checked like the fields of faults.
 */

import { inspect } from 'node:util'
import { expectedOf, type Field, mismatchOf } from '../../faults/field.ts'
import { limits } from './limits.ts'

export interface Schema<T = unknown> extends Pick<Field, 'enum' | 'minimum' | 'maximum' | 'maxLength' | 'maxItems'> {
  readonly type?: NonNullable<Field['type']> | 'object' | readonly string[]
  /** A schema with a title becomes a component of the document. */
  readonly title?: string
  readonly description?: string
  readonly default?: unknown
  readonly format?: string
  readonly pattern?: string
  readonly items?: Schema
  readonly properties?: Schemas
  readonly required?: readonly string[]
  readonly additionalProperties?: Schema | false
  readonly propertyNames?: Schema
  /** Objects that differ in the `enum` of the discriminator. The handler refuses its other values. */
  readonly oneOf?: readonly Schema[]
  readonly discriminator?: { readonly propertyName: string }
  /** The handler refuses a text outside `enum`, because the cluster explains that better. It is not in the document. */
  readonly isNameCheckedLater?: true
  /** Never set. It carries the type. */
  readonly valid?: T
}

export type Schemas = Readonly<Record<string, Schema>>
export type ValuesOf<S> = { readonly [Name in keyof S]: S[Name] extends Schema<infer T> ? T : never }

const INT32_MAX = 2 ** 31 - 1

export const flag: Schema<boolean> = { type: 'boolean' }
export const text: Schema<string> = { type: 'string' }
/** Short enough for a string of Kafka's protocol. */
export const shortText: Schema<string> = { type: 'string', maxLength: 8000 }

export function integer(minimum: number, maximum = INT32_MAX): Schema<number> {
  return { type: 'integer', minimum, maximum, ...(maximum > INT32_MAX && { format: 'int64' }) }
}

export function choice<const T extends string>(...values: readonly T[]): Schema<T> {
  return { type: 'string', enum: values }
}

export function list<T>(items: Schema<T>, maxItems?: number): Schema<readonly T[]> {
  return { type: 'array', items, ...(maxItems !== undefined && { maxItems }) }
}

export function mapOf<T>(values: Schema<T>, names = shortText): Schema<Readonly<Record<string, T>>> {
  return { type: 'object', additionalProperties: values, propertyNames: names }
}

export function object<Required extends Schemas, Optional extends Schemas = Record<never, Schema>>(
  required: Required,
  optional?: Optional,
): Schema<ValuesOf<Required> & Partial<ValuesOf<NoInfer<Optional>>>> {
  const properties = { ...required, ...optional }
  return { type: 'object', properties, required: Object.keys(required), additionalProperties: false }
}

export function titled<T>(title: string, schema: Schema<T>): Schema<T> {
  return { title, ...schema }
}

export function described<T>(schema: Schema<T>, description: string): Schema<T> {
  return { ...schema, description }
}

/** Describes the first mismatch, or returns undefined. `at` names the value in the message, such as `body.records[0]`. */
export function problemOf(schema: Schema, value: unknown, at: string): string | undefined {
  const expected = unmetBy(schema, value)
  if (expected !== undefined) {
    const shown = inspect(value, { depth: 0, maxArrayLength: 3, maxStringLength: 60, breakLength: Infinity })
    return `${at} must be ${expected}, not ${shown.slice(0, 200)}`
  }
  if (schema.oneOf !== undefined) return variantProblem(schema, value as Record<string, unknown>, at)
  if (schema.type === 'object') return fieldsProblem(schema, value as object, at)
  if (schema.type !== 'array') return undefined
  return firstOf((value as unknown[]).entries(), ([index, item]) => problemOf(schema.items!, item, `${at}[${index}]`))
}

/** What the value itself should be, if it is not. */
function unmetBy(schema: Schema, value: unknown): string | undefined {
  const { type, pattern, maxItems = Infinity } = schema
  const actual = value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value
  if (Array.isArray(type)) {
    if (!type.includes(actual)) return `one of ${type.join(', ')}`
    return isDeeper(value, limits.nesting) ? `nested at most ${limits.nesting} deep` : undefined
  }
  if (type === 'object') return actual === type ? undefined : 'an object'
  const field = (schema.isNameCheckedLater ? shortText : schema) as Field
  const fits = type === 'array' ? Array.isArray(value) && value.length <= maxItems : !mismatchOf(field, value, {})
  if (!fits) return expectedOf(field)
  return pattern === undefined || new RegExp(pattern).test(value as string)
    ? undefined
    : `a string that matches ${pattern}`
}

function variantProblem({ oneOf, discriminator }: Schema, value: Record<string, unknown>, at: string) {
  const { propertyName: name } = discriminator!
  if (value[name] === undefined) return `${at} needs the field ${name}`
  const variant = oneOf!.find(({ properties }) => properties![name]!.enum![0] === value[name])
  return variant === undefined ? problemOf(shortText, value[name], `${at}.${name}`) : problemOf(variant, value, at)
}

function fieldsProblem(schema: Schema, value: object, at: string): string | undefined {
  const { properties = {}, required = [], additionalProperties, propertyNames = shortText } = schema
  const problem = firstOf(Object.entries(value), ([name, item]) => {
    const field = Object.hasOwn(properties, name) ? properties[name] : additionalProperties
    if (field) return problemOf(propertyNames, name, `a name in ${at}`) ?? problemOf(field, item, `${at}.${name}`)
    return `${at} has no field ${name.slice(0, 60)}; it may have: ${Object.keys(properties).join(', ') || 'none'}`
  })
  return problem ?? firstOf(required, (name) => (name in value ? undefined : `${at} needs the field ${name}`))
}

function firstOf<T>(items: Iterable<T>, problemIn: (item: T) => string | undefined): string | undefined {
  for (const item of items) {
    const problem = problemIn(item)
    if (problem !== undefined) return problem
  }
  return undefined
}

function isDeeper(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false
  return levels === 0 || Object.values(value).some((inner) => isDeeper(inner, levels - 1))
}
