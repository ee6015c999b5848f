/** The implementation of `Simulator` that runs the real broker code. */

import { simulate } from '../sim/run/simulate.ts'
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
      return topology === undefined ? defaultPlan(seed, { mutant }) : generateClusterPlan(seed, topology, { mutant })
    },
    run: (plan, options = {}) => simulate(plan, host, options),
  }
}
