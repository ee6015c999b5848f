/** A finding describes what is wrong with a thing. The invariant says which thing that is, but only if there is a problem. */

import { areSameBytes } from '../../protocol/bytes.ts'
import type { Outcome, Problem } from './invariant.ts'

/** `false`: nothing is wrong. `undefined`: nothing was checked. So `condition && text` is one, and `||` gives the first of several. */
export type Finding = string | false | undefined

/** `describe` turns the finding into a violation. */
export function outcomeOf(finding: Finding, describe: (problem: string) => string | Problem): Outcome {
  return finding ? describe(finding) : finding === false || undefined
}

export function findProblem<Item>(items: Iterable<Item>, problemOf: (item: Item) => Finding): Finding {
  let result: Finding
  for (const item of items) {
    result = problemOf(item) ?? result
    if (result) break
  }
  return result
}

/**
 * Describes the first field of `expected` that has another value in `actual`. Undefined fields are not compared. Lists of members
 * are compared in any order.
 */
export function differenceOf(expected: unknown, actual: unknown, path = ''): Finding {
  if (expected === undefined || expected === actual) return false
  if (expected instanceof Uint8Array)
    return !(actual instanceof Uint8Array && areSameBytes(expected, actual)) && `${path} has other bytes`
  if (Array.isArray(expected) && Array.isArray(actual)) {
    if (expected.length !== actual.length) return `${path} has ${actual.length} entries instead of ${expected.length}`
    const others = byMemberId(actual)
    return findProblem(byMemberId(expected).entries(), ([at, item]) => differenceOf(item, others[at], `${path}[${at}]`))
  }
  if (typeof expected !== 'object' || expected === null || typeof actual !== 'object' || actual === null)
    return `${path} is ${showValue(actual)} instead of ${showValue(expected)}`
  return findProblem(Object.entries(expected), ([name, value]) =>
    differenceOf(value, (actual as Record<string, unknown>)[name], path === '' ? name : `${path}.${name}`),
  )
}

function byMemberId(items: readonly { readonly memberId?: string }[]): readonly unknown[] {
  return items.toSorted(({ memberId: one = '' }, { memberId: other = '' }) => Number(one > other) - Number(one < other))
}

function showValue(value: unknown): string {
  return typeof value === 'bigint' ? String(value) : (JSON.stringify(value) ?? 'missing')
}
