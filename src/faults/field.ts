/** The fields of faults as data, and the types and checks that follow from them. Constraints have the names of JSON Schema. */

import type { ApiName } from '../protocol/apis.ts'
import type { ErrorName } from '../protocol/errors.ts'

export interface Field {
  /** Absent if `enum` lists the values. */
  readonly type?: 'integer' | 'number' | 'string' | 'boolean' | 'array'
  readonly enum?: readonly (string | boolean)[]
  readonly minimum?: number
  readonly maximum?: number
  readonly maxLength?: number
  readonly items?: Field
  readonly maxItems?: number
  /** A field is required unless it has a default or is optional. */
  readonly default?: number | string
  readonly isOptional?: true
  /** What the value stands for, if only a mode knows which values are valid. */
  readonly role?: 'duration' | 'node' | 'process' | 'api' | 'error' | 'defect' | 'log-defect' | 'invalid-request'
  /** How a failing plan is simplified. Default: the value stays. */
  readonly shrinks?: 'shorter' | 'off' | 'one-item' | 'fewer-items'
  /** The values that cannot be injected in real time. */
  readonly simulatedOnly?: readonly (string | boolean)[]
}

export type Fields = Readonly<Record<string, Field>>

/** The constraints that a mode adds to the fields with a role. */
export type Ranges = { readonly [Role in NonNullable<Field['role']>]?: Field }

export const fieldLimits = {
  /** Clock skews and jumps in either direction, in milliseconds: ten years. */
  clockOffsetMs: 3650 * 86_400_000,
  /** Nodes in one list: those of two clusters. */
  nodes: 18,
  /** Partitions of all topics together. */
  partitions: 1000,
  /** Names, patterns and the values of settings, in characters. */
  textLength: 300,
} as const

export const milliseconds = { type: 'integer', minimum: 0, role: 'duration' } as const
export const duration = { ...milliseconds, shrinks: 'shorter' } as const
/** How long a process stays down before it starts again. */
export const downMs = { ...duration, default: 0 } as const
export const text = { type: 'string', maxLength: fieldLimits.textLength } as const
export const flag = { type: 'boolean' } as const
export const nodeId = { type: 'integer', role: 'node' } as const
export const nodeIds = listOf(nodeId, fieldLimits.nodes)
export const apiName = { type: 'string', role: 'api' } as const

export function integer(minimum: number, maximum?: number): Field & { readonly type: 'integer' } {
  return { type: 'integer', minimum, ...(maximum === undefined ? {} : { maximum }) }
}

export function oneOf<const Values extends readonly (string | boolean)[]>(...values: Values) {
  return { enum: values }
}

export function listOf<const Item extends Field>(items: Item, maxItems: number) {
  return { type: 'array', items, maxItems } as const
}

export function optional<const F extends Field>(field: F): F & { readonly isOptional: true } {
  return { ...field, isOptional: true }
}

export function isRequired(field: Field): boolean {
  return field.isOptional === undefined && field.default === undefined
}

interface Scalars {
  integer: number
  number: number
  string: string
  boolean: boolean
  api: ApiName
  error: Exclude<ErrorName, 'NONE'>
}

type ValueOf<F> = F extends { enum: readonly (infer Value)[] }
  ? Value
  : F extends { items: infer Item }
    ? readonly ValueOf<Item>[]
    : F extends { role: infer Role extends keyof Scalars }
      ? Scalars[Role]
      : F extends { type: infer Type extends keyof Scalars }
        ? Scalars[Type]
        : never

/** An object with these fields. Those that match `Omissible` may be absent. */
export type ValuesOf<F, Omissible> = {
  readonly [Name in keyof F as F[Name] extends Omissible ? never : Name]: ValueOf<F[Name]>
} & { readonly [Name in keyof F as F[Name] extends Omissible ? Name : never]?: ValueOf<F[Name]> }

/** A value that its field does not allow. */
export interface Mismatch {
  readonly field: Field
  readonly value: unknown
  /** Its index, if it is an item of a list. */
  readonly at: readonly number[]
}

/** Returns undefined if the value is valid. */
export function mismatchOf(declared: Field, value: unknown, ranges: Ranges): Mismatch | undefined {
  const field = { ...(declared.role && ranges[declared.role]), ...declared }
  if (value === undefined && !isRequired(field)) return undefined
  if (!fits(field, value)) return { field, value, at: [] }
  for (const [index, item] of Array.isArray(value) ? value.entries() : []) {
    const mismatch = mismatchOf(field.items!, item, ranges)
    if (mismatch !== undefined) return { ...mismatch, at: [index] }
  }
  return undefined
}

function fits(field: Field, value: unknown): boolean {
  const { type, minimum = -Infinity, maximum = Infinity, maxLength = Infinity, maxItems = Infinity } = field
  if (field.enum !== undefined) return field.enum.includes(value as string)
  if (type === 'array') return Array.isArray(value) && value.length <= maxItems
  if (type === 'string') return typeof value === 'string' && value.length <= maxLength
  if (type === 'boolean') return typeof value === 'boolean'
  const isNumber = type === 'integer' ? Number.isSafeInteger(value) : Number.isFinite(value)
  return isNumber && (value as number) >= minimum && (value as number) <= maximum
}

/** The valid values in words: `a whole number from 0 to 2`. */
export function expectedOf({ type, role, enum: values, minimum, maximum, maxLength, maxItems }: Field): string {
  if (values !== undefined) return `one of ${values.join(', ')}`
  if (type === 'array') return `a list of at most ${maxItems} items`
  if (type === 'string') return maxLength === undefined ? 'a string' : `a string of at most ${maxLength} characters`
  if (type === 'boolean') return 'true or false'
  const range = maximum === undefined ? `of at least ${minimum}` : `from ${minimum} to ${maximum}`
  return `a ${type === 'integer' ? 'whole ' : ''}number ${role === 'duration' ? 'of milliseconds ' : ''}${range}`
}
