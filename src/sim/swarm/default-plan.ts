/** The plan of a seed if no topology is given. The first seeds take the plans of the corpus, and all others draw their own. */

import type { Plan } from '../plan/plan.ts'
import { serviceKinds } from '../programs/table.ts'
import { generateClusterPlan } from './cluster-plan.ts'
import { corpus } from './corpus.ts'
import { withSecurity } from './security.ts'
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

/** One seed in this many is secured. It shares no factor with the length of the rotation, so all kinds of plans are. */
const SECURED_EVERY = 5
/** The same for a dynamic quorum, in the plans with several controllers and without damage. */
const DYNAMIC_EVERY = 4

/** `seed` is a safe integer ≥ 0. A mutant that names no topology is one of a single broker. */
export function defaultPlan(seed: number, options: GenerateOptions = {}): Plan {
  if (typeof options.mutant === 'string') return generatePlan(seed, options)
  const chosen = corpus[seed - 1]
  if (chosen === undefined) return drawnPlan(seed, options)
  return { ...drawnPlan(chosen, options), seed, seedOffset: chosen - seed }
}

/** The plan that a seed draws, whether or not the corpus replaces it. */
export function drawnPlan(seed: number, options: GenerateOptions = {}): Plan {
  const plan = openPlan(seed, options)
  return seed % SECURED_EVERY === SECURED_EVERY - 1 ? withSecurity(plan) : plan
}

function openPlan(seed: number, options: GenerateOptions): Plan {
  const turn = rotation[seed % rotation.length]
  const changesVoters = seed % DYNAMIC_EVERY === 0 && options.profile !== 'beyond-the-promise'
  if (turn === 'services') return generateClusterPlan(seed, { services: serviceKinds.map(({ name }) => name) }, options)
  return turn === 'single' ? generatePlan(seed, options) : generateClusterPlan(seed, { changesVoters }, options)
}
