/**
 * Checks option objects from callers without type checking. Unknown fields and wrong types are reported by name,
 * because silently using a default could make a test pass for the wrong reason. The caller chooses which error to
 * throw.
 */

import { anyText, type Check, isObject, mapOf, must, object, oneOf, problemOf } from './checks.ts'
import { shown } from './problem.ts'

/** The kinds of values, keyed by their description in messages. */
const kinds = {
  anything: () => true,
  text: (value: unknown) => typeof value === 'string',
  'a number': (value: unknown) => typeof value === 'number' && !Number.isNaN(value),
  'true or false': (value: unknown) => typeof value === 'boolean',
  'true, false or an object': (value: unknown) => typeof value === 'boolean' || isObject(value),
  'a function': (value: unknown) => typeof value === 'function',
  'a list': (value: unknown) => Array.isArray(value),
  'a list or an object': (value: unknown) => typeof value === 'object' && value !== null,
  'an object': isObject,
  'text or an object': (value: unknown) => typeof value === 'string' || isObject(value),
  'a name or null': (value: unknown) => typeof value === 'string' || value === null,
  'text, bytes, null, or an object to be written as JSON': (value: unknown) =>
    typeof value === 'string' || typeof value === 'object',
} as const

/** The allowed values of a field: a kind, or a list of literals. */
type FieldKind = keyof typeof kinds | readonly (string | number | boolean)[]

/** The allowed values of each field. */
export type FieldKinds<T> = Readonly<Record<keyof T, FieldKind>>

/**
 * Describes the first problem, or returns undefined. `what` names the object, such as `a record`. Undefined values are
 * allowed.
 */
export function fieldProblem<T>(given: T, what: string, fields: FieldKinds<T>): string | undefined {
  const checks = Object.entries<FieldKind>(fields).map(([name, kind]) => [name, checkOf(kind)])
  return problemOf(object({}, Object.fromEntries(checks)), given, [], what)?.problem
}

/** Like `fieldProblem`, for an object with arbitrary names and string values, such as settings. */
export function textsProblem(given: unknown, what: string): string | undefined {
  return problemOf(mapOf(anyText, anyText), given, [], what)?.problem
}

function checkOf(kind: FieldKind): Check {
  if (typeof kind === 'string') return must(kind, kinds[kind])
  return { ...oneOf(...kind), expected: `one of ${kind.map(shown).join(', ')}` }
}
