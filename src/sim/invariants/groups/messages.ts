/** What the invariants of groups share: how they name things, and how they compare a response or a record with the model. */

import { sameBytes } from '../../facts/batch.ts'
import type { Call } from '../../model/groups/call.ts'
import type { AtGroup } from '../../model/groups/facts.ts'
import type { Outcome } from '../invariant.ts'

/** `the SyncGroup of billing-0 for the group billing`. */
export function nameOf({ api, clientId, groupId }: Call): string {
  return `the ${api} of ${clientId} for the group ${groupId}`
}

/** Holds if there is no problem. Otherwise it says which group has it, and where that is stored. */
export function inGroup({ term, group }: Pick<AtGroup, 'term' | 'group'>, problem: string | undefined): Outcome {
  return (
    problem === undefined || {
      message: `in the group ${group.id} at ${term.node.name}, ${problem}`,
      partition: term.replica.name,
    }
  )
}

/** The description of the first condition that holds. */
export function firstProblem(...conditions: readonly (readonly [boolean, string])[]): string | undefined {
  return conditions.find(([holds]) => holds)?.[1]
}

export function findProblem<Item>(
  items: Iterable<Item>,
  problemOf: (item: Item) => string | undefined,
): string | undefined {
  for (const item of items) {
    const problem = problemOf(item)
    if (problem !== undefined) return problem
  }
  return undefined
}

/**
 * Describes the first field of `expected` that has another value in `actual`. Undefined fields are not compared. Lists of members
 * are compared in any order.
 */
export function differenceOf(expected: unknown, actual: unknown, path = ''): string | undefined {
  if (expected === undefined || expected === actual) return undefined
  if (expected instanceof Uint8Array) {
    return actual instanceof Uint8Array && sameBytes(expected, actual) ? undefined : `${path} has other bytes`
  }
  if (Array.isArray(expected) && Array.isArray(actual)) {
    if (expected.length !== actual.length) return `${path} has ${actual.length} entries instead of ${expected.length}`
    const others = byMemberId(actual)
    return findProblem(byMemberId(expected).entries(), ([at, item]) => differenceOf(item, others[at], `${path}[${at}]`))
  }
  if (typeof expected !== 'object' || expected === null || typeof actual !== 'object' || actual === null) {
    return `${path} is ${textOf(actual)} instead of ${textOf(expected)}`
  }
  return findProblem(Object.entries(expected), ([name, value]) =>
    differenceOf(value, (actual as Record<string, unknown>)[name], path === '' ? name : `${path}.${name}`),
  )
}

function byMemberId(items: readonly { readonly memberId?: string }[]): readonly unknown[] {
  return items.toSorted(({ memberId: one = '' }, { memberId: other = '' }) => Number(one > other) - Number(one < other))
}

function textOf(value: unknown): string {
  if (value === undefined) return 'missing'
  return typeof value === 'bigint' ? String(value) : JSON.stringify(value)
}
