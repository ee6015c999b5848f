/** The order of keys in JSON has no meaning, so it must not influence a run. */

import { isObject } from '../checks/checks.ts'
import type { Plan } from './plan.ts'

/** Returns a copy of a valid plan with the keys of every object sorted, and without undefined fields. */
export function canonicalPlan(plan: Plan): Plan {
  return sorted(plan) as Plan
}

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted)
  if (!isObject(value)) return value
  const names = Object.keys(value).filter((name) => value[name] !== undefined)
  return Object.fromEntries(names.sort().map((name) => [name, sorted(value[name])]))
}
