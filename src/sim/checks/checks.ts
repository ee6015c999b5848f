/**
 * Checks of JSON values. Each states what a value must be, and reports the first wrong value with its path
 * (`topics[0].name must be …, not ""`). A field that no check names is an error.
 */

import { nearestName } from '../../broker/config/nearest-name.ts'
import { planLimits } from './limits.ts'

export type Json = Readonly<Record<string, unknown>>

/** Names and indexes that lead to a value. */
export type JsonPath = readonly (string | number)[]

/** The path of a wrong value, and a sentence that names the path and the error. */
export interface Problem {
  readonly at: JsonPath
  readonly problem: string
}

export type Check = (value: unknown, at: JsonPath) => Problem | undefined

/** A value that `isRight` accepts; `expected` describes those values. */
export function must(expected: string, isRight: (value: unknown) => boolean): Check {
  return (value, at) => (isRight(value) ? undefined : wrong(value, at, expected))
}

/** The problem of a value that should be something else. `meant` lists what the author may have meant. */
export function wrong(value: unknown, at: JsonPath, expected: string, meant: readonly string[] = []): Problem {
  const place = at.length === 0 ? 'the plan' : pathText(at)
  if (value === undefined) return { at, problem: `${place} is missing; it must be ${expected}` }
  const hint = meant.length === 0 ? '' : `; did you mean ${meant.join(' or ')}?`
  return { at, problem: `${place} must be ${expected}, not ${shown(value)}${hint}` }
}

export function optional(check: Check): Check {
  return (value, at) => (value === undefined ? undefined : check(value, at))
}

/** For a field that is checked elsewhere. */
export const checkedElsewhere: Check = () => undefined

/** An object with these fields and no others. Unknown fields are reported first, because they explain missing ones. */
export function object(checks: Readonly<Record<string, Check>>): Check {
  const entries = Object.entries(checks)
  return (value, at) => {
    if (!isObject(value)) return wrong(value, at, 'an object')
    return (
      unknownField(value, Object.keys(checks), at) ??
      first(entries, ([name, check]) => check(value[name], [...at, name]))
    )
  }
}

/** Like `object`, but every field is optional. */
export function someOf(checks: Readonly<Record<string, Check>>): Check {
  return object(Object.fromEntries(Object.entries(checks).map(([name, check]) => [name, optional(check)])))
}

/** The first field of an object that is not among the known ones. */
export function unknownField(value: Json, known: readonly string[], at: JsonPath): Problem | undefined {
  const name = Object.keys(value).find((each) => !known.includes(each) && value[each] !== undefined)
  if (name === undefined) return undefined
  const [meant] = similar(name, known)
  const hint = meant === undefined ? `the fields here are ${known.join(', ')}` : `did you mean ${meant}?`
  return { at: [...at, name], problem: `${pathText([...at, shortened(name)])} is unknown; ${hint}` }
}

/** A list of at most `lengthMax` valid items. */
export function listOf(check: Check, lengthMax: number): Check {
  return (value, at) => {
    if (!Array.isArray(value)) return wrong(value, at, 'a list')
    return (
      overLimit(value.length, lengthMax, 'items', at) ??
      first(value as readonly unknown[], (item, index) => check(item, [...at, index]))
    )
  }
}

/** The problem of a part of the plan that has more than `max` of something; undefined if it is within the limit. */
export function overLimit(count: number, max: number, things: string, at: JsonPath): Problem | undefined {
  return count <= max ? undefined : { at, problem: `${pathText(at)} has ${count} ${things}; the limit is ${max}` }
}

/** The first problem among the items; undefined if there is none. */
export function first<T>(
  items: readonly T[],
  problemOf: (item: T, index: number) => Problem | undefined,
): Problem | undefined {
  for (const [index, item] of items.entries()) {
    const problem = problemOf(item, index)
    if (problem !== undefined) return problem
  }
  return undefined
}

/** An integer in `[min, max]`. */
export function integer(min: number, max = Number.MAX_SAFE_INTEGER, what = 'a whole number'): Check {
  const range = max === Number.MAX_SAFE_INTEGER ? `${min} or more` : `from ${min} to ${max}`
  return must(`${what}, ${range}`, (value) => Number.isSafeInteger(value) && within(value as number, min, max))
}

export const MILLISECONDS = 'a whole number of milliseconds'

/** A time or duration within a run. */
export const milliseconds = integer(0, planLimits.timeMs, MILLISECONDS)
/** A skew or jump of a wall clock. */
export const clockOffset = integer(-planLimits.clockOffsetMs, planLimits.clockOffsetMs, MILLISECONDS)
/** The id of an operation or a fault. */
export const itemId = integer(0, planLimits.id)

/** A string of any length. */
export const anyText = must('a string', (value) => typeof value === 'string')

/** A short string, such as a name. */
export const text: Check = (value, at) =>
  anyText(value, at) ?? overLimit((value as string).length, planLimits.textLength, 'characters', at)

export const trueOrFalse = must('true or false', (value) => typeof value === 'boolean')

/** Settings of a broker or topic: an object of short strings. Their names and meaning are checked elsewhere. */
export const settingsShape: Check = (value, at) => {
  if (!isObject(value)) return wrong(value, at, 'an object')
  const names = Object.keys(value)
  return (
    overLimit(names.length, planLimits.settings, 'settings', at) ??
    first(
      names,
      (name) =>
        overLimit(name.length, planLimits.textLength, 'characters in one name', at) ?? text(value[name], [...at, name]),
    )
  )
}

export function oneOf(...allowed: readonly string[]): Check {
  const expected = `one of ${allowed.join(', ')}`
  return (value, at) =>
    allowed.includes(value as string) ? undefined : wrong(value, at, expected, similar(value, allowed))
}

/** The name that a misspelt one probably stands for, or nothing. Case, `-` and `_` are ignored. */
export function similar(given: unknown, names: readonly string[]): readonly string[] {
  if (typeof given !== 'string') return []
  const folded = (name: string) => name.toLowerCase().replace(/[-_ ]/g, '')
  const byFolded = new Map(names.map((name) => [folded(name), name]))
  // A missing unit is too far off to count as a typo: `at` for `atMs`.
  const withUnit = ['ms', 'us'].map((unit) => folded(given) + unit).find((name) => byFolded.has(name))
  const nearest = withUnit ?? nearestName(folded(given), byFolded.keys())
  return nearest === undefined ? [] : [byFolded.get(nearest)!]
}

/** `topics[0].settings["retention.ms"]`. */
export function pathText(path: JsonPath): string {
  return path
    .map((key, index) => {
      if (typeof key === 'number') return `[${key}]`
      if (!/^\w+$/.test(key)) return `[${JSON.stringify(key)}]`
      return index === 0 ? key : `.${key}`
    })
    .join('')
}

export function isObject(value: unknown): value is Json {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

function within(value: number, min: number, max: number): boolean {
  return value >= min && value <= max
}

const SHOWN_MAX = 60

/** A value in a message. */
export function shown(value: unknown): string {
  if (typeof value === 'number') return String(value)
  try {
    return shortened(JSON.stringify(value) ?? `a ${typeof value}`)
  } catch {
    // It is nested too deeply, or it is not JSON at all.
    return Array.isArray(value) ? 'a nested list' : `this ${typeof value}`
  }
}

function shortened(whole: string): string {
  return whole.length > SHOWN_MAX ? `${whole.slice(0, SHOWN_MAX)}…` : whole
}
