/** The implementation of `Simulator` that runs the real broker code. */

import type { Plan } from '../sim/plan/plan.ts'
import { simulate } from '../sim/run/simulate.ts'
import { generateApplicationPlan } from '../sim/swarm/application/application-plan.ts'
import { generateClusterPlan } from '../sim/swarm/cluster-plan.ts'
import { defaultPlan, mixedClusterPlan } from '../sim/swarm/default-plan.ts'
import { nodeHost } from './node-host.ts'
import type { PlanChoice, Simulator } from './simulator.ts'

/** Returns a simulator for this process or worker thread. Its runs must not overlap. */
export function realSimulator(): Simulator {
  const host = nodeHost()
  return {
    plan: planOf,
    async run(plan, options = {}) {
      if (plan.extension !== undefined) return await (await import('./extensions.ts')).runExtended(plan, host, options)
      if (plan.application === undefined) return await simulate(plan, host, options)
      return await (await import('./applications.ts')).runApplication(plan, host, options)
    },
  }
}

function planOf(seed: number, mutant: string | null, topology?: PlanChoice): Plan {
  if (topology === 'default') return { ...defaultPlan(seed), mutant }
  if (topology === undefined) return defaultPlan(seed, { mutant })
  if ('application' in topology) return generateApplicationPlan(seed, topology.application, mutant)
  if ('extension' in topology) {
    // A user's invariant may wait for the end of the run.
    const { eventsMax: _, ...whole } = planOf(seed, mutant, topology.plans)
    return { ...whole, extension: topology.extension }
  }
  // A mutant's topology names the features that it needs, and further ones would only lengthen its story.
  return mutant === null ? mixedClusterPlan(seed, topology) : generateClusterPlan(seed, topology, { mutant })
}
