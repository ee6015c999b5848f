/** Generates plans of clusters. */

import type { Chooser } from '../draws/chooser.ts'
import type { LeftBroken, Plan, PlannedNode } from '../plan/plan.ts'
import { nodesIn, type Topology } from '../plan/topology.ts'
import { chooserOf, replicationFactorOf } from './draft.ts'
import { drawFeatures } from './features.ts'
import { drawNodes } from './nodes.ts'
import { withSecurity } from './security.ts'
import { generateServicePlan } from './service-plan.ts'
import type { GenerateOptions } from './single-broker-plan.ts'
import { themeOf } from './themes.ts'
import { drawWorkload } from './workload-mix.ts'
import { generateWorkloadPlan } from './workload-plan.ts'

/** The plan of a seed, a safe integer ≥ 0. What `topology` does not fix is drawn. */
export function generateClusterPlan(seed: number, topology: Topology, options: GenerateOptions = {}): Plan {
  const { profile = 'default', mutant = null } = options
  const head = { profile, seed, mutant }
  const choose = chooserOf(seed)
  if (topology.services !== undefined) return generateServicePlan(choose, head, topology)
  const theme = themeOf(seed)
  const themed = theme?.topology(choose.within('theme')) ?? {}
  const nodes = drawNodes(choose.within('nodes'), { ...themed, ...definedIn(topology) }, theme?.isAboutReplicas)
  const brokers = nodesIn({ nodes }, 'broker').length
  const workload = drawWorkload(seed, brokers, topology.workloads ?? themed.workloads)
  const features = { ...drawFeatures(seed), ...topology.features }
  const plan = generateWorkloadPlan(choose, head, {
    nodes,
    workload,
    features,
    theme,
    changesVoters: topology.changesVoters,
  })
  const lacksEligibleLeaders = replicationFactorOf(plan) > 1 && choose.oneIn('eligible-leaders', 8)
  return {
    ...(topology.isSecured === true ? withSecurity(plan) : plan),
    ...(lacksEligibleLeaders ? { eligibleLeaders: false } : {}),
    leftBroken: drawLeftBroken(choose.within('left-broken'), nodes),
  }
}

function definedIn(topology: Topology): Topology {
  return Object.fromEntries(Object.entries(topology).filter(([, value]) => value !== undefined))
}

/** In half of the plans with at least three nodes, up to a minority stays broken when everything else is healed. */
function drawLeftBroken(choose: Chooser, nodes: readonly PlannedNode[]): readonly LeftBroken[] {
  if (nodes.length < 3 || choose.oneIn('none', 2)) return []
  const order = choose.shuffled('order', nodes)
  return choose.several('count', 1, (nodes.length - 1) >> 1, (each, index) => ({
    node: order[index]!.id,
    how: each.pick('how', ['down', 'deaf', 'mute', 'cut-off']),
  }))
}
