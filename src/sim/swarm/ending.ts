/** Draws how a run ends. Clients that wait for healing and restarts of a healthy cluster cost many events, so most plans limit them. */

import type { Chooser } from '../draws/chooser.ts'
import type { NodeRole, Plan } from '../plan/plan.ts'
import { type Draft, rotatingChooserOf } from './draft.ts'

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
  const kind = plan.services !== undefined ? 'services' : plan.nodes.length === 1 ? 'single' : 'cluster'
  const eventsMax = rotatingChooserOf(plan.seed, 'length').pick('length', lengths[kind])
  return eventsMax === undefined ? plan : { ...plan, eventsMax }
}
