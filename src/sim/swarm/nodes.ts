/** The nodes of a cluster's plan: how many, in which roles, racks, with which clocks and disks. */

import { oneOf, type PlanDraw } from '../draws/plan-draw.ts'
import type { PlannedNode } from '../plan/plan.ts'
import { NODE_ID_MAX } from '../plan/topology.ts'

/** What is fixed in the plans of a cluster; the rest is drawn. */
export interface Topology {
  /** 1 to 5. Default: any of these, mostly an odd number. */
  readonly controllers?: number
  /** 0 to 5. Default: any of these. */
  readonly brokers?: number
  /** Names of workloads, of which each plan draws one. Default: the usual mix. */
  readonly workloads?: readonly string[]
  /** Names of services that run beside the cluster, in place of a workload. Default: none. */
  readonly services?: readonly string[]
}

export const CONTROLLERS_MAX = 5
export const BROKERS_MAX = 5

/** Controllers come first. Brokers are nodes of their own, or controllers too as far as there are any. */
export function drawNodes(draw: PlanDraw, topology: Topology): readonly PlannedNode[] {
  const controllers = topology.controllers ?? drawControllerCount(draw)
  const brokers = topology.brokers ?? drawBrokerCount(draw, topology)
  const isCombined = draw('topology.combined', 0, 2) === 0 || controllers + brokers > NODE_ID_MAX
  const combined = isCombined ? Math.min(controllers, brokers) : 0
  const count = controllers + brokers - combined
  const racks = oneOf(draw, 'topology.racks', [0, 0, 2, 3])
  return Array.from({ length: count }, (_, index) => {
    const isController = index < controllers
    const isBroker = !isController || index < combined
    const roles = [...(isController ? (['controller'] as const) : []), ...(isBroker ? (['broker'] as const) : [])]
    return {
      id: index + 1,
      roles,
      ...(racks === 0 ? {} : { rack: `rack-${index % racks}` }),
      ...drawMachine(draw, index),
    }
  })
}

/** In one plan of ten the voters are even in number, so that they can split into halves without a majority. */
function drawControllerCount(draw: PlanDraw): number {
  return oneOf(draw, 'topology.controllers', draw('topology.even', 0, 10) === 0 ? [2, 4] : [3, 3, 5, 1])
}

/** The largest clusters cost the most events: four and five brokers share one place in the draw. */
function drawBrokerCount(draw: PlanDraw, { workloads }: Topology): number {
  const most = BROKERS_MAX - draw('topology.most-brokers', 0, 2)
  return oneOf(draw, 'topology.brokers', workloads === undefined ? [0, 1, 2, 3, most] : [1, 2, 3, most])
}

/** Half of the clusters have clocks that differ; in one of four one node's disk is slow. */
function drawMachine(draw: PlanDraw, index: number): Pick<PlannedNode, 'clock' | 'disk'> {
  const clocksDiffer = draw('topology.clocks', 0, 2) === 0
  const slow = draw('topology.slow-disk', 0, 4) === 0 ? draw('topology.slow-node', 0, 3) : -1
  const clock = {
    skewMs: oneOf(draw, 'topology.skew', [0, -3000, 250, 60_000], index),
    driftPpm: oneOf(draw, 'topology.drift', [0, 50, -200, 1000], index),
  }
  return { ...(clocksDiffer ? { clock } : {}), ...(slow === index ? { disk: { syncMeanUs: 60_000 } } : {}) }
}
