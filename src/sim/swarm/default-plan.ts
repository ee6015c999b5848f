/**
 * The plan of a seed where nobody asks for a topology: three of four are clusters with whatever is drawn, one is a broker
 * alone. A mutant that names no topology is one of a broker alone.
 */

import type { Plan } from '../plan/plan.ts'
import { generateClusterPlan } from './cluster-plan.ts'
import { type GenerateOptions, generatePlan } from './single-broker-plan.ts'

/** `seed` is a safe integer ≥ 0. */
export function defaultPlan(seed: number, options: GenerateOptions = {}): Plan {
  const isAlone = seed % 4 === 0 || typeof options.mutant === 'string'
  return isAlone ? generatePlan(seed, options) : generateClusterPlan(seed, {}, options)
}
