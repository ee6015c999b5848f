/** What is wrong with an input, and where: the one wording of the errors in plans, options, faults and requests. */

import { didYouMean } from './nearest-name.ts'

/** Names and indexes that lead to a value. */
export type JsonPath = readonly (string | number)[]

/** The path of a wrong value, and a sentence that names the path and the error. */
export interface Problem {
  readonly at: JsonPath
  readonly problem: string
}

const SHOWN_MAX = 60

/** The problem of a value that should be something else. `meant` lists what the author may have meant. */
export function wrong(value: unknown, at: JsonPath, expected: string, meant: readonly string[] = []): Problem {
  return { at, problem: `${placeOf(at)} ${mustBe(value, expected, meant)}` }
}

/** The sentence of `wrong` without its subject. */
export function mustBe(value: unknown, expected: string, meant: readonly string[]): string {
  if (value === undefined) return `is missing; it must be ${expected}`
  return `must be ${expected}, not ${shown(value)}${didYouMean(meant)}`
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

/** `topics[0].settings["retention.ms"]`, or with the name of the whole `key in a record`. */
export function placeOf(at: JsonPath, whole?: string): string {
  const steps = at.map((key, index) => {
    if (typeof key === 'number') return `[${key}]`
    if (index === 0) return shownName(key)
    return /^\w+$/.test(key) ? `.${shortened(key)}` : `[${shown(key)}]`
  })
  if (steps.length === 0) return whole ?? 'it'
  return whole === undefined ? steps.join('') : `${steps.join('')} in ${whole}`
}

/** A value in a message. The contents of lists and objects are left out, because they may be secret. */
export function shown(value: unknown): string {
  if (typeof value === 'function') return 'a function'
  if (typeof value === 'string') return JSON.stringify(shortened(value))
  if (typeof value !== 'object' || value === null) return String(value)
  if (ArrayBuffer.isView(value)) return 'bytes'
  if (Array.isArray(value)) return value.length === 0 ? 'an empty list' : `a list of ${value.length}`
  const names = Object.keys(value).slice(0, 5).map(shownName)
  return names.length === 0 ? 'an empty object' : `an object with ${names.join(', ')}`
}

/** A name from the input. It has quotes if it contains anything that could be overlooked, such as a space. */
export function shownName(name: string): string {
  return /^[\w.-]+$/.test(name) ? shortened(name) : shown(name)
}

function shortened(whole: string): string {
  return whole.length > SHOWN_MAX ? `${whole.slice(0, SHOWN_MAX)}…` : whole
}
