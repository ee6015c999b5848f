/** How long incidents last, which follows from the setup's timeouts. */

import { planLimits } from '../../sim/checks/limits.ts'
import { FETCH_WAIT_MS } from '../../sim/programs/what-if/kafkajs/member.ts'
import type { Setup } from '../setup.ts'
import type { Incident } from './plan-of.ts'

/** The time for an election or a rebalance after a timeout. */
const MARGIN_MS = 8000
/** No timeout is waited for longer than this, so that two fit into a plan. */
export const WAIT_MS_MAX = 280_000
const EAGER = { refreshes: 5, ageMs: 2000 }

/** How long it takes until everyone has reacted to a machine that is down, to one that is silent, and to a missing consumer. */
export function waitsOf({ cluster: { broker }, producer, consumer, sessionMs }: Setup) {
  const after = (...timeoutsMs: readonly number[]) => Math.min(WAIT_MS_MAX, Math.max(...timeoutsMs) + MARGIN_MS)
  const fencedMs = broker.value('broker.session.timeout.ms')
  // A leader looks for lagging followers twice in this time.
  const shrunkMs = 1.5 * broker.value('replica.lag.time.max.ms')
  const requestsMs = [producer, consumer].map(({ connection }) => connection.timeouts.requestTimeoutMs)
  const retriesMs = retriesMsOf(consumer)
  return {
    downMs: after(2 * fencedMs, retriesMs),
    shrunkMs: Math.ceil(after(shrunkMs - MARGIN_MS / 2)),
    silentMs: Math.ceil(after(2 * fencedMs, shrunkMs, sessionMs, retriesMs, ...requestsMs)),
    absentMs: after(sessionMs),
  }
}

/** How long a consumer of kafkajs goes on before it crashes. Each of its attempts waits for its idle fetch loops. */
function retriesMsOf({ planned: { retries }, connection: { timeouts } }: Setup['consumer']): number {
  if (retries === undefined) return 0
  const { retryBackoffMs = 0, retryBackoffMaxMs = 0 } = timeouts
  const pausesMs = Array.from({ length: Math.min(retries, 20) }, (_, at) =>
    Math.min(retryBackoffMs * (1 << at), retryBackoffMaxMs),
  )
  return pausesMs.reduce((sum, ms) => sum + ms + FETCH_WAIT_MS, FETCH_WAIT_MS)
}

/** A form of the incident in which the clients refresh their metadata many times, unless they never do. */
export function withEagerClients(incident: Incident, setup: Setup): Incident {
  const forMs = 2 * Math.max(incident.forMs, waitsOf(setup).silentMs) + EAGER.refreshes * EAGER.ageMs
  return { ...incident, forMs, metadataAgeMsMax: EAGER.ageMs }
}

/** A form of the incident that lasts until every client has refreshed its metadata. */
export function prolonged(incident: Incident, setup: Setup): Incident {
  const agesMs = [setup.producer, setup.consumer].map(({ connection }) => connection.timeouts.metadataMaxAgeMs)
  const longestMs = Math.min(planLimits.timeMs, Math.max(...agesMs) + waitsOf(setup).silentMs)
  return { ...incident, forMs: Math.max(incident.forMs, longestMs), isProlonged: true }
}
