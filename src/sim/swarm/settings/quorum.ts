/** Draws the settings of the quorum, the metadata log and broker sessions, for plans with several nodes. */

import type { Chooser } from '../../draws/chooser.ts'
import type { Draft, Settings } from '../draft.ts'
import { always, byCost, sometimes } from './values.ts'

export function drawQuorumSettings(choose: Chooser, { nodes, disk, features }: Draft): Settings {
  if (nodes.length === 1) return {}
  // Each new segment takes several syncs. On a slow disk they would delay commits until sessions expire.
  const hasFastDisks = (disk?.syncMeanUs ?? Infinity) < 2000 && nodes.every((node) => node.disk === undefined)
  return {
    ...(hasFastDisks ? sometimes(choose, 2, { 'internal.metadata.log.segment.bytes': [700, 2000] }) : {}),
    // Snapshots have the voters too, and a new voter starts with one.
    ...(features?.quorum === 'dynamic' && { 'metadata.log.max.record.bytes.between.snapshots': '2000' }),
    // The default of 500 ms is rare, because its records cost many events.
    ...always(choose, {
      'metadata.max.idle.interval.ms': [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2000, 2000, 5000, 5000, 5000, 500],
    }),
    // Most failovers must fit into a short run.
    ...always(choose, {
      'controller.quorum.election.timeout.ms': [500, 500, 500, 1000, 2000],
      // An idle leader holds a fetch for 500 ms.
      'controller.quorum.fetch.timeout.ms': [1200, 1200, 1200, 1200, 1200, 2000, 2000, 4000],
    }),
    ...sometimes(choose, 2, {
      'controller.quorum.election.backoff.max.ms': [100, 300],
      'controller.quorum.request.timeout.ms': [1000, 1500, 5000, 5000],
      'metadata.log.max.record.bytes.between.snapshots': [300, 2000, 2000],
      'metadata.max.retention.bytes': [1000, 10_000],
      // With small batches, creating a topic of a few partitions takes a transaction.
      'internal.metadata.batch.records': [1, 1, 3],
      'internal.controller.slice.partitions': [1, 3],
      'internal.metadata.slice.records': [1, 5],
      'internal.metadata.cache.bytes': [0, 400],
      'internal.snapshot.batch.records': [7, 20],
      'internal.snapshot.piece.bytes': [300, 1000],
      'metadata.max.retention.ms': [2000],
      'unclean.leader.election.interval.ms': [700, 3000],
    }),
    ...byCost(choose, 1, { 'controller.quorum.retry.backoff.ms': [5, 20, 100] }),
    ...byCost(choose, 2, { 'metadata.log.max.snapshot.interval.ms': [500, 5000] }),
    ...(choose.oneIn('long-sessions', 5) ? {} : drawBrokerSession(choose, [2000, 2000, 4000])),
  }
}

/** A session lasts for at least three heartbeats, or leaders would change forever. */
export function drawBrokerSession(choose: Chooser, sessionsMs: readonly number[]): Settings {
  const sessionMs = choose.pick('broker.session.timeout.ms', sessionsMs)
  const intervalsMs = [15, 5, 3].map((heartbeats) => Math.floor(sessionMs / heartbeats))
  return {
    'broker.session.timeout.ms': String(sessionMs),
    ...byCost(choose, 1, { 'broker.heartbeat.interval.ms': intervalsMs }),
  }
}
