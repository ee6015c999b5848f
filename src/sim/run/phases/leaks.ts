/** L8: after all clients have closed, the brokers release everything that they held for them. */

import { isCluster, nodesIn } from '../../plan/topology.ts'
import { CheckFailed } from '../../programs/check-failed.ts'
import type { Run } from '../run.ts'
import type { Server } from '../server.ts'
import { poll, SECOND_US } from './deadlines.ts'

export const NOTHING_LEAKS = 'L8 nothing leaks'

const RELEASE_US = 5 * SECOND_US
/** Fetch sessions outlive connections, up to the number of their slots. */
const FETCH_SESSIONS_MAX = 1000

/** Waits until each resource of each server has been within its bound. @throws {CheckFailed} */
export async function checkLeaks(run: Run, servers: readonly Server[]): Promise<void> {
  const bounds = boundsOf(run)
  for (const { process, name } of servers) {
    const load = (): ReadonlyMap<string, number> => new Map(Object.entries(process.load ?? {}))
    for (const what of load().keys()) {
      const count = (): number => load().get(what) ?? 0
      if (await poll(run.machines.loop, RELEASE_US, () => count() <= (bounds[what] ?? 0))) continue
      const message = `${count()} ${what} are left${name === 'broker' ? '' : ` at ${name}`} after all clients have closed`
      throw new CheckFailed(NOTHING_LEAKS, message, { kind: 'liveness' })
    }
  }
}

/** The nodes of a cluster stay connected, and each other broker has one long and one short fetch at a leader. */
function boundsOf({ plan }: Run): Readonly<Record<string, number>> {
  const delayedFetches = 2 * Math.max(0, nodesIn(plan, 'broker').length - 1)
  const unbounded = isCluster(plan) ? Number.POSITIVE_INFINITY : 0
  return { fetchSessions: FETCH_SESSIONS_MAX, delayedFetches, connections: unbounded, requestBytes: unbounded }
}
