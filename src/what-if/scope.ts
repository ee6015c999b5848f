/** The kinds of incidents, and which of the incidents a search tries. */

import type { Question } from '../sim/plan/what-if.ts'
import { isWithin, type Level } from './levels.ts'

export const incidentKinds = [
  'load',
  'leader-move',
  'rolling-restart',
  'deployment',
  'lost-message',
  'client-failure',
  'kill',
  'power-loss',
  'lost-disk',
  'pause',
  'network-loss',
  'partial-cut',
  'rack-outage',
  'total-outage',
] as const

/**
 * - `load`: no fault, with a steady load or a backlog.
 * - `leader-move`: the leadership moves to another broker.
 * - `rolling-restart`: the nodes are restarted cleanly in turn, or one stays down for its restart.
 * - `deployment`: a consumer is restarted, and killed if it does not stop in time.
 * - `lost-message`: a request or a response is lost with its connection.
 * - `client-failure`: a producer or a consumer is killed, is paused, or loses its network.
 * - `kill`, `power-loss`, `lost-disk`, `pause`, `network-loss`: that happens to one broker or controller.
 * - `partial-cut`: a broker still reaches its clients, but not its followers, or none of the other nodes.
 * - `rack-outage`: all nodes of a rack or zone lose their power or their network.
 * - `total-outage`: all nodes lose their power.
 */
export type IncidentKind = (typeof incidentKinds)[number]

/** Which incidents are tried. Default: all. The steady load is always tried. */
export interface Scope {
  /** Only incidents of these kinds. Two failures count if the kinds of both do. */
  readonly kinds?: readonly IncidentKind[]
  /** No incident that has one of these kinds. */
  readonly without?: readonly IncidentKind[]
  /** No incident above this level. */
  readonly upTo?: Level
  /** Only the incident with this id, such as `kill:leader`. The result's `tried` has the ids. */
  readonly incident?: string
  /** These questions are decided for every pair of failures, even if a milder incident has their harm. Default: none. */
  readonly decides?: readonly Question[]
}

export function includesKind({ kinds = incidentKinds, without = [] }: Scope, kind: IncidentKind): boolean {
  return kinds.includes(kind) && !without.includes(kind)
}

/** Whether an incident has the scope's level and kinds. It does not look at the scope's `incident`. */
export function includesIncident(
  scope: Scope,
  { level, kinds }: { readonly level: Level; readonly kinds: readonly IncidentKind[] },
): boolean {
  return isWithin(level, scope.upTo ?? 'disaster') && kinds.every((kind) => includesKind(scope, kind))
}
