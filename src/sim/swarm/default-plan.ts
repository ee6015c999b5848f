/** The plan of a seed if no topology is given. */

import type { Plan } from '../plan/plan.ts'
import { serviceKinds } from '../programs/table.ts'
import { generateClusterPlan } from './cluster-plan.ts'
import { type GenerateOptions, generatePlan } from './single-broker-plan.ts'

/**
 * Consecutive seeds take these in turn. A single broker costs a third of a cluster, and has the same logs and coordinators. Each
 * row is one turn of the themes (`themes.ts`), so the column of a cluster decides its theme.
 */
const rotation = [
  ...(['single', 'cluster', 'services', 'cluster', 'single', 'cluster', 'single'] as const),
  ...(['services', 'cluster', 'cluster', 'single', 'single', 'services', 'cluster'] as const),
  ...(['single', 'cluster', 'cluster', 'cluster', 'services', 'single', 'cluster'] as const),
]

/** `seed` is a safe integer ≥ 0. A mutant that names no topology is one of a single broker. */
export function defaultPlan(seed: number, options: GenerateOptions = {}): Plan {
  const turn = typeof options.mutant === 'string' ? 'single' : rotation[seed % rotation.length]
  if (turn === 'single') return generatePlan(seed, options)
  return generateClusterPlan(
    seed,
    turn === 'services' ? { services: serviceKinds.map(({ name }) => name) } : {},
    options,
  )
}
