/** Draws the settings of share groups. Locks and sessions expire, and the state is snapshotted and pruned, while there is traffic. */

import type { Chooser } from '../../draws/chooser.ts'
import { type Draft, replicationFactorOf, type Settings, shareOperationsOf } from '../draft.ts'
import { always, sometimes } from './values.ts'

export function drawQueueSettings(choose: Chooser, draft: Draft): Settings {
  if (shareOperationsOf(draft).length === 0) return {}
  return {
    ...always(choose, {
      'group.share.min.heartbeat.interval.ms': [100],
      'group.share.heartbeat.interval.ms': [400, 800],
      'group.share.min.session.timeout.ms': [1000],
      'group.share.session.timeout.ms': [1500, 3000],
      'group.share.min.record.lock.duration.ms': [1000],
      'group.share.record.lock.duration.ms': [1000, 1000, 2000],
      'group.share.delivery.count.limit': [2, 3, 5, 5, 8],
      'group.share.partition.max.record.locks': [100, 2000],
      'share.coordinator.state.topic.num.partitions': [1, 2],
      'share.coordinator.state.topic.replication.factor': [replicationFactorOf(draft)],
      'share.coordinator.state.topic.min.isr': [draft.settings['min.insync.replicas'] ?? 1],
      'share.coordinator.state.topic.segment.bytes': [8192, 1_048_576],
      'share.coordinator.state.topic.prune.interval.ms': [200, 200, 700, 300_000],
      'share.coordinator.cold.partition.snapshot.interval.ms': [300, 1500, 300_000],
      'share.coordinator.snapshot.update.records.per.snapshot': [0, 3, 10, 500],
      'share.coordinator.write.timeout.ms': [500, 5000],
    }),
    // A batch of this size holds only a few ranges of offsets, so states are written in parts.
    ...sometimes(choose.within('small-batches'), 3, { 'share.coordinator.state.topic.segment.bytes': [260, 500] }),
    ...sometimes(choose.within('size'), 4, { 'group.share.max.size': [3, 4] }),
    ...sometimes(choose.within('sessions'), 6, { 'group.share.max.share.sessions': [5] }),
    ...sometimes(choose, 2, {
      'internal.coordinator.load.bytes': [300, 2000],
      'internal.coordinator.slice.records': [1, 5, 50],
    }),
  }
}
