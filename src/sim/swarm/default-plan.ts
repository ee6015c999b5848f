/** The plan of a seed if no topology is given. Every fourth seed gives a single broker, and the others give clusters. */

import type { Plan } from '../plan/plan.ts'
import { generateClusterPlan } from './cluster-plan.ts'
import { type GenerateOptions, generatePlan } from './single-broker-plan.ts'

/** `seed` is a safe integer ≥ 0. A mutant that names no topology is one of a single broker. */
export function defaultPlan(seed: number, options: GenerateOptions = {}): Plan {
  const isSingle = seed % 4 === 0 || typeof options.mutant === 'string'
  return isSingle ? generatePlan(seed, options) : generateClusterPlan(seed, {}, options)
}
