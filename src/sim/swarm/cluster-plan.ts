/** Generates plans of clusters. */

import type { Chooser } from '../draws/chooser.ts'
import type { LeftBroken, Plan, PlannedNode } from '../plan/plan.ts'
import { nodesIn, type Topology } from '../plan/topology.ts'
import { chooserOf, replicationFactorOf } from './draft.ts'
import { withLastingFullDisk } from './ending.ts'
import { featuresIn } from './features.ts'
import { drawNodes } from './nodes.ts'
import { withSecurity } from './security.ts'
import { generateServicePlan } from './service-plan.ts'
import { drawNodeSettings } from './settings/nodes.ts'
import type { DrawOptions } from './single-broker-plan.ts'
import { themeOf } from './themes.ts'
import { drawWorkload } from './workload-mix.ts'
import { generateWorkloadPlan } from './workload-plan.ts'

/** The plan of a seed, a safe integer ≥ 0. What `topology` does not fix is drawn. */
export function generateClusterPlan(seed: number, topology: Topology, options: DrawOptions = {}): Plan {
  const { profile = 'default', mutant = null, settings: givenSettings } = options
  const head = { profile, seed, mutant }
  const choose = chooserOf(seed)
  if (topology.services !== undefined) return generateServicePlan(choose, head, topology, givenSettings)
  const theme = themeOf(seed)
  const themed = theme?.topology(choose.within('theme')) ?? {}
  const features = featuresIn(seed, topology)
  const voters = features.quorum === 'any' ? {} : drawVoters(choose, themed)
  const wanted = { ...themed, ...voters, ...definedIn(topology) }
  const nodes = drawNodes(choose.within('nodes'), wanted, {
    separatesRoles: theme?.isAboutReplicas,
    givenSettings,
  })
  const brokers = nodesIn({ nodes }, 'broker').length
  const workload = drawWorkload(seed, brokers, topology.workloads ?? themed.workloads)
  const changesVoters = topology.changesVoters ?? (features.quorum === 'dynamic' && profile === 'default')
  const plan = generateWorkloadPlan(choose, head, {
    nodes,
    workload,
    features,
    theme,
    changesVoters,
    givenSettings,
  })
  const lacksEligibleLeaders = replicationFactorOf(plan) > 1 && choose.oneIn('eligible-leaders', 8)
  return withLastingFullDisk(choose.within('full-disk'), {
    ...withSecurity({ ...plan, nodes: drawNodeSettings(choose.within('node-settings'), plan) }, features),
    ...(lacksEligibleLeaders ? { eligibleLeaders: false } : {}),
    leftBroken: drawLeftBroken(choose.within('left-broken'), nodes),
  })
}

/** Several voters. A theme about brokers gets the fewest, because each costs events. */
function drawVoters(choose: Chooser, { controllers }: Topology): Topology {
  if (controllers !== undefined && controllers > 1) return {}
  return { controllers: choose.pick('voters', controllers === undefined ? [2, 3, 3, 3, 3, 4, 5] : [2, 3, 3]) }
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
