/** Draws how a run ends. Clients that wait for healing and restarts of a healthy cluster cost many events, so most plans limit them. */

import type { Chooser } from '../draws/chooser.ts'
import type { NodeRole, Plan } from '../plan/plan.ts'
import type { Draft } from './draft.ts'

const overtimesMs = [3000, 3000, 3000, 3000, 3000, 6000, 6000, 20_000]

/** A single node always restarts, because that is cheap and covers the same code of the logs. */
const clusterRestarts: readonly (readonly NodeRole[])[] = [[], [], [], ['broker'], ['broker'], ['controller']]

export function drawEnding(choose: Chooser, { nodes }: Draft): Pick<Plan, 'overtimeMs' | 'finalRestarts'> {
  return {
    overtimeMs: choose.pick('overtime', overtimesMs),
    ...(nodes.length === 1 ? {} : { finalRestarts: choose.pick('restarts', clusterRestarts) }),
  }
}
