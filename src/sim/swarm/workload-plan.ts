/**
 * Generates the plan of a workload on given nodes, in this order: topics and operations, settings, devices, faults. Each
 * step sees what the earlier ones have drawn.
 */

import type { Workload } from '../../workloads/workload.ts'
import type { Chooser } from '../draws/chooser.ts'
import { PLAN_VERSION, type Plan, type PlannedNode } from '../plan/plan.ts'
import { nodesIn } from '../plan/topology.ts'
import { drawClients } from './clients.ts'
import { drawDevices, drawPacketLoss } from './devices.ts'
import type { PlanHead } from './draft.ts'
import { drawEnding } from './ending.ts'
import { numberChains } from './faults/chain.ts'
import { drawChains } from './faults/draw-chains.ts'
import { drawInspections } from './inspections.ts'
import { drawProducers, withSmallBatches } from './producers.ts'
import { withSettings } from './settings/table.ts'

/** The bounds of the number of operations. Starting and checking a cluster costs the same however busy it is. */
const OPERATIONS_MIN = 30
const OPERATIONS_MAX = 90

/** How long faults are injected if there are no operations, in milliseconds. */
const IDLE_MS = 15_000

export function generateWorkloadPlan(
  choose: Chooser,
  head: PlanHead,
  nodes: readonly PlannedNode[],
  workload: Workload,
): Plan {
  const producers = drawProducers(choose.within('producers'))
  const size = choose.between('size', OPERATIONS_MIN, OPERATIONS_MAX)
  const hasBrokers = nodesIn({ nodes }, 'broker').length > 0
  const drawn = hasBrokers ? workload.generate(choose.within('workload').draw, size) : { topics: [], operations: [] }
  const { operations } = drawn
  const topics = producers.batchBytes === undefined ? drawn.topics : drawn.topics.map(withSmallBatches)
  const lastMs = hasBrokers ? Math.max(0, ...operations.map(({ atMs }) => atMs)) : IDLE_MS
  const { network, disk, clock } = drawDevices(choose.within('devices'))
  const draft = withSettings(choose.within('settings'), {
    ...head,
    nodes,
    workload,
    topics,
    operations,
    lastMs,
    disk,
    settings: {},
  })
  return {
    version: PLAN_VERSION,
    ...head,
    nodes,
    settings: draft.settings,
    network: nodes.length === 1 ? { ...network, ...drawPacketLoss(choose.within('packet-loss'), producers) } : network,
    disk,
    clock,
    workload: workload.name,
    ...(Object.keys(producers).length === 0 ? {} : { producers }),
    ...drawClients(choose.within('clients'), draft),
    topics,
    operations: [...operations, ...drawInspections(choose.within('inspections'), draft)],
    faults: numberChains(drawChains(choose.within('faults'), draft)),
    ...drawEnding(choose.within('ending'), draft),
  }
}
