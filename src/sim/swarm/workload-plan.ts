/**
 * Generates the plan of a workload on given nodes, in this order: topics and operations, settings, devices, faults. Each
 * step sees what the earlier ones have drawn.
 */

import { transactionProtocol } from '../../workloads/transactions/transaction-protocol/transaction-protocol.ts'
import type { PlannedOperation, Workload } from '../../workloads/workload.ts'
import type { Chooser } from '../draws/chooser.ts'
import { PLAN_VERSION, type Plan, type PlannedNode } from '../plan/plan.ts'
import { nodesIn } from '../plan/topology.ts'
import { drawClients } from './clients.ts'
import { type DeviceUse, drawDevices, drawPacketLoss } from './devices.ts'
import { membersOf, type PlanHead } from './draft.ts'
import { drawEnding } from './ending.ts'
import { numberChains } from './faults/chain.ts'
import { drawChains } from './faults/draw-chains.ts'
import { drawInspections } from './inspections.ts'
import { drawProducers, withSmallBatches } from './producers.ts'
import { withSettings } from './settings/table.ts'
import type { Theme } from './themes.ts'

/** The bounds of the number of operations. Starting and checking a cluster costs the same however busy it is. */
const OPERATIONS_MIN = 30
const OPERATIONS_MAX = 90

/** How long faults are injected if there are no operations, in milliseconds. */
const IDLE_MS = 15_000

/** A theme spreads the operations over at most this multiple of their time, so that bursts remain bursts. */
const STRETCH_MAX = 5

export interface Outline {
  readonly nodes: readonly PlannedNode[]
  readonly workload: Workload
  /** Default: none. */
  readonly theme?: Theme | undefined
}

export function generateWorkloadPlan(choose: Chooser, head: PlanHead, { nodes, workload, theme }: Outline): Plan {
  const producers = drawProducers(choose.within('producers'))
  const brokers = nodesIn({ nodes }, 'broker').length
  const hasBrokers = brokers > 0
  const usualSize = theme === undefined ? choose.between('size', OPERATIONS_MIN, OPERATIONS_MAX) : OPERATIONS_MAX
  // One transaction of an application takes several appends, and every follower fetches each of them.
  const isCostly = brokers > 1 && workload.needsDurableCluster === true && workload !== transactionProtocol
  const size = isCostly ? Math.max(OPERATIONS_MIN, usualSize >> 1) : usualSize
  const drawn = hasBrokers ? workload.generate(choose.within('workload').draw, size) : { topics: [], operations: [] }
  const operations = theme === undefined ? drawn.operations : stretched(drawn.operations, theme.spanMs)
  const topics = producers.batchBytes === undefined ? drawn.topics : drawn.topics.map(withSmallBatches)
  const lastMs = hasBrokers ? Math.max(0, ...operations.map(({ atMs }) => atMs)) : IDLE_MS
  const { network, disk, clock } = drawDevices(choose.within('devices'), deviceUseOf(workload))
  const free = withSettings(choose.within('settings'), {
    ...head,
    nodes,
    workload,
    topics,
    operations,
    lastMs,
    disk,
    needsReplicas: theme?.isAboutReplicas ?? false,
    settings: {},
  })
  const draft = { ...free, settings: { ...free.settings, ...theme?.settings(choose.within('theme'), free) } }
  const hasProducers = workload.writesRecords && workload !== transactionProtocol
  return {
    version: PLAN_VERSION,
    ...head,
    nodes,
    settings: draft.settings,
    network:
      nodes.length === 1
        ? { ...network, ...drawPacketLoss(choose.within('packet-loss'), hasProducers ? producers : {}) }
        : network,
    disk,
    clock,
    workload: workload.name,
    ...(Object.keys(producers).length === 0 ? {} : { producers }),
    ...drawClients(choose.within('clients'), draft),
    topics,
    operations: [...operations, ...drawInspections(choose.within('inspections'), draft)],
    faults: numberChains(drawChains(choose.within('faults'), draft, { tour: theme?.tour })),
    ...drawEnding(choose.within('ending'), draft),
  }
}

function deviceUseOf(workload: Workload): DeviceUse {
  if (workload === transactionProtocol) return 'impatient-writes'
  return workload.needsDurableCluster === true ? 'durable-writes' : 'any-client'
}

/** Members of groups keep their times, which are matched to their timeouts. */
function stretched(operations: readonly PlannedOperation[], spanMs: number): readonly PlannedOperation[] {
  const lastMs = Math.max(1, ...operations.map(({ atMs }) => atMs))
  if (lastMs >= spanMs || membersOf({ operations }).length > 0) return operations
  const endMs = Math.min(spanMs, lastMs * STRETCH_MAX)
  return operations.map((operation) => ({ ...operation, atMs: Math.floor((operation.atMs * endMs) / lastMs) }))
}
