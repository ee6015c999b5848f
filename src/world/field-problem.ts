/**
 * Checks option objects from callers without type checking. Unknown fields and wrong types are reported by name,
 * because silently using a default could make a test pass for the wrong reason. The caller chooses which error to
 * throw.
 */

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
  if (!isObject(given)) return `${what} must be an object, not ${shown(given)}`
  for (const [name, value] of Object.entries(given)) {
    if (!Object.hasOwn(fields, name)) {
      return `${what} has no field ${name}; it may have: ${Object.keys(fields).join(', ')}`
    }
    const kind = fields[name as keyof T]
    if (value === undefined || isOfKind(value, kind)) continue
    const wanted = typeof kind === 'string' ? kind : `one of ${kind.map(shown).join(', ')}`
    return `${name} in ${what} must be ${wanted}, not ${shown(value)}`
  }
  return undefined
}

/** Like `fieldProblem`, for an object with arbitrary names and string values, such as settings. */
export function textsProblem(given: unknown, what: string): string | undefined {
  if (!isObject(given)) return `${what} must be an object, not ${shown(given)}`
  const wrong = Object.entries(given).find(([, value]) => typeof value !== 'string')
  if (wrong === undefined) return undefined
  const [name, value] = wrong
  return `${name} in ${what} must be text, such as '${String(value)}', not ${shown(value)}`
}

function isOfKind(value: unknown, kind: FieldKind): boolean {
  return typeof kind === 'string' ? kinds[kind](value) : kind.includes(value as string | number)
}

/** Longer strings are shortened in messages. */
const SHOWN_MAX = 60

/** Describes a value for a message. */
function shown(value: unknown): string {
  if (typeof value === 'function') return 'a function'
  if (typeof value === 'string') return `'${value.length > SHOWN_MAX ? `${value.slice(0, SHOWN_MAX)}…` : value}'`
  if (typeof value !== 'object' || value === null) return String(value)
  if (Array.isArray(value)) return `a list of ${value.length}`
  const names = Object.keys(value)
  return names.length === 0 ? 'an empty object' : `an object with ${names.slice(0, 5).join(', ')}`
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !ArrayBuffer.isView(value)
}
