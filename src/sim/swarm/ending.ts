/** Draws how a run ends. Clients that wait for healing and restarts of a healthy cluster cost many events, so most plans limit them. */

import type { Chooser } from '../draws/chooser.ts'
import type { Fault, NodeRole, Plan } from '../plan/plan.ts'
import { nodesIn } from '../plan/topology.ts'
import { type Draft, replicationFactorOf, rotatingChooserOf } from './draft.ts'

const overtimesMs = [3000, 3000, 3000, 3000, 3000, 6000, 6000, 20_000]

/** A single node always restarts, because that is cheap and covers the same code of the logs. */
const clusterRestarts: readonly (readonly NodeRole[])[] = [[], [], [], ['broker'], ['broker'], ['controller']]

export function drawEnding(choose: Chooser, { nodes }: Draft): Pick<Plan, 'overtimeMs' | 'finalRestarts'> {
  return {
    overtimeMs: choose.pick('overtime', overtimesMs),
    ...(nodes.length === 1 ? {} : { finalRestarts: choose.pick('restarts', clusterRestarts) }),
  }
}

/**
 * The limits of events, of which undefined is a whole run. A run's first events find the most, but only a whole run checks the
 * recovery and the histories. A cluster needs more events for the same work, and services check most of their results at the end.
 */
const lengths = {
  single: [undefined, 2500, 2500, 4000, 4000, 6000],
  cluster: [undefined, 2500, 4000, 4000, 6000, 9000, 12_000],
  services: [undefined, 4000],
}

export function withDrawnLength(plan: Plan): Plan {
  const eventsMax = drawEventsMax(plan)
  return eventsMax === undefined ? plan : { ...plan, eventsMax }
}

function drawEventsMax({ seed, services, nodes }: Plan): number | undefined {
  const kind = services !== undefined ? 'services' : nodes.length === 1 ? 'single' : 'cluster'
  return rotatingChooserOf(seed, 'length').pick('length', lengths[kind])
}

/** Longer than any safety phase. */
const LASTING_MS = 600_000

/** A broker's disk fills up while the clients write, and stays full after the healing. Only a whole run gets that far. */
export function withLastingFullDisk(choose: Chooser, plan: Plan): Plan {
  const { faults, operations } = plan
  const isSuitable = faults.length > 1 && replicationFactorOf(plan) > 1 && drawEventsMax(plan) === undefined
  if (!isSuitable || choose.oneIn('none', 3)) return plan
  const lastMs = Math.max(0, ...operations.map(({ atMs }) => atMs))
  const fault: Fault = {
    id: Math.max(...faults.map(({ id }) => id)) + 1,
    node: choose.pick('node', nodesIn(plan, 'broker')),
    trigger: { on: 'time', atMs: choose.between('start', lastMs >> 2, lastMs - (lastMs >> 2)) },
    strike: { kind: 'full-disk', leftBytes: 0, forMs: LASTING_MS, outlastsHealing: true },
  }
  return { ...plan, faults: [...faults, fault] }
}
