/** The implementation of `Simulator` that runs the real broker code. */

import { simulate } from '../sim/run/simulate.ts'
import { generateApplicationPlan } from '../sim/swarm/application/application-plan.ts'
import { generateClusterPlan } from '../sim/swarm/cluster-plan.ts'
import { defaultPlan } from '../sim/swarm/default-plan.ts'
import { nodeHost } from './node-host.ts'
import type { Simulator } from './simulator.ts'

/** Returns a simulator for this process or worker thread. Its runs must not overlap. */
export function realSimulator(): Simulator {
  const host = nodeHost()
  return {
    plan(seed, mutant, topology) {
      if (topology === 'default') return { ...defaultPlan(seed), mutant }
      if (topology === undefined) return defaultPlan(seed, { mutant })
      if ('application' in topology) return generateApplicationPlan(seed, topology.application, mutant)
      return generateClusterPlan(seed, topology, { mutant })
    },
    async run(plan, options = {}) {
      if (plan.application === undefined) return await simulate(plan, host, options)
      return await (await import('./applications.ts')).runApplication(plan, host, options)
    },
  }
}
