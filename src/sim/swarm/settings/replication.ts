/**
 * How the partitions of a cluster's plan are replicated: how many replicas, how many of them must be in sync, and how soon
 * a follower counts as lagging. Times are short, so that ISRs shrink and grow while there is traffic.
 *
 * All topics have the same factor, for it is the brokers' default: those that the plan begins with as those that are
 * created on the way.
 */

import { oneOf, type PlanDraw } from '../../draws/plan-draw.ts'
import type { PlannedNode } from '../../plan/plan.ts'
import { nodesIn } from '../../plan/topology.ts'
import type { ReplicaTimes } from '../chains/replica-chains.ts'

const FACTOR_MAX = 3

/** Settings of every node; none where partitions have one replica, as in one of four plans that could have more. */
export function drawReplication(draw: PlanDraw, nodes: readonly PlannedNode[]): Readonly<Record<string, string>> {
  const brokers = nodesIn({ nodes }, 'broker').length
  if (brokers < 2 || draw('replicas', 0, 4) === 0) return {}
  const factor = 2 + draw('replicas.factor', 0, Math.min(brokers, FACTOR_MAX) - 1)
  // Two in sync of three: what people who count on their records have.
  const inSync = factor === 3 ? oneOf(draw, 'replicas.in-sync', [2, 2, 2, 1, 3]) : 1 + draw('replicas.in-sync', 0, 2)
  const pick = (purpose: string, values: readonly number[]): string =>
    String(oneOf(draw, `replicas.${purpose}`, values))
  return {
    'default.replication.factor': String(factor),
    'min.insync.replicas': String(inSync),
    'replica.lag.time.max.ms': pick('lag', [200, 600, 2000, 10_000]),
    // An append wakes who waits: a short wait costs events and finds nothing.
    'replica.fetch.wait.max.ms': pick('wait', [100, 500, 500]),
    'replica.fetch.backoff.ms': pick('backoff', [20, 200, 1000]),
    'replica.socket.timeout.ms': pick('timeout', [500, 3000]),
    'replica.fetch.max.bytes': pick('bytes', [1, 700, 1_048_576]),
    // With small slices a broker skips states of its partitions, as it does with thousands of them.
    'internal.metadata.slice.partitions': pick('slice', [1, 1, 3, 40]),
    // Where nothing is answered before it is flushed, the power may fail anywhere.
    ...(draw('replicas.flushed', 0, 2) === 0 ? { 'log.flush.interval.messages': '1' } : {}),
    // A session that ends between two heartbeats moves leaderships about for ever.
    'broker.heartbeat.interval.ms': pick('heartbeat', [100, 300, 500]),
    'broker.session.timeout.ms': pick('session', [1500, 2000, 4000]),
  }
}

/** Of what was drawn; undefined where partitions have one replica. */
export function replicaTimesOf(drawn: Readonly<Record<string, string>>): ReplicaTimes | undefined {
  const [session, lag] = [drawn['broker.session.timeout.ms'], drawn['replica.lag.time.max.ms']]
  return session === undefined || lag === undefined ? undefined : { sessionMs: Number(session), lagMs: Number(lag) }
}
