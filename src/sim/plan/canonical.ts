/** Plans that mean the same must run the same. In particular, the order of keys in JSON has no meaning. */

import { isObject } from '../../world/checks.ts'
import type { Plan } from './plan.ts'

/** Returns a copy of a valid plan with the keys of every object sorted, without undefined fields, and with one seed. */
export function canonicalPlan({ seedOffset = 0, ...plan }: Plan): Plan {
  return sorted({ ...plan, seed: (plan.seed + seedOffset) % 2 ** 53 }) as Plan
}

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted)
  if (!isObject(value)) return value
  const names = Object.keys(value).filter((name) => value[name] !== undefined)
  return Object.fromEntries(names.sort().map((name) => [name, sorted(value[name])]))
}
