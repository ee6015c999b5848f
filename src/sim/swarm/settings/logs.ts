/** Draws the settings of logs, fetches and the cleaner. Sizes and periods are so small that a short run reaches them. */

import { RACK_AWARE_SELECTOR } from '../../../broker/config/replication-settings.ts'
import { changingTopics } from '../../../workloads/changing-topics/changing-topics.ts'
import { cleanupOf } from '../../../workloads/cleanup/topic-cleanup.ts'
import { expiringEvents } from '../../../workloads/expiring-events/expiring-events.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { Draft, Settings } from '../draft.ts'
import { byCost, sometimes } from './values.ts'

export function drawLogSettings(choose: Chooser, draft: Draft): Settings {
  const { deletes, compacts } = cleanupOf(draft)
  return {
    ...sometimes(choose, 2, {
      'log.index.interval.bytes': [0, 100, 700],
      'num.partitions': [1, 2, 3],
      'max.incremental.fetch.session.cache.slots': [0, 1, 3],
      'internal.log.slice.logs': [1, 2],
      'log.segment.delete.delay.ms': [0, 200, 3000],
      'internal.disk.reserve.bytes': [4096, 65_536],
      'internal.produce.background.bytes': [1, 1, 100],
    }),
    ...byCost(choose, 2, {
      'log.segment.bytes': [600, 1500, 4096],
      // The smallest index is full after one entry, so that nearly every batch starts a segment.
      'log.index.size.max.bytes': [16, 96, 160],
      'log.flush.offset.checkpoint.interval.ms': [200, 1000, 2500],
      'replica.high.watermark.checkpoint.interval.ms': [100, 400, 1500],
      'internal.fetch.piece.bytes': [200, 1000, 2500],
      'internal.log.read.bytes': [256, 700, 3000],
    }),
    // A connection is idle while its fetch waits, so this must exceed every value of `replica.fetch.wait.max.ms`.
    ...byCost(choose, 4, { 'connections.max.idle.ms': [1800, 4000] }),
    ...sometimes(choose, 4, {
      // These are rare, because a power loss has little to destroy if everything is flushed at once.
      'log.flush.interval.messages': [1, 3, 20],
      'log.flush.interval.ms': [5, 100, 1000],
      'fetch.max.bytes': [1024, 8192],
      'log.roll.ms': [300, 2000],
      'log.roll.jitter.ms': [200, 2500],
    }),
    ...(draft.nodes.some(({ rack }) => rack !== undefined)
      ? sometimes(choose, 2, { 'replica.selector.class': [RACK_AWARE_SELECTOR] })
      : {}),
    ...(deletes ? byCost(choose, 1, { 'log.retention.check.interval.ms': [50, 200, 500] }) : {}),
    // The oracles of the other workloads count records, so they cannot accept the duplicate of an expired producer.
    ...([expiringEvents, changingTopics].includes(draft.workload)
      ? sometimes(choose, 3, {
          'producer.id.expiration.ms': [1000, 3000],
          'producer.id.expiration.check.interval.ms': [100, 400],
        })
      : {}),
    ...(compacts ? drawCleanerSettings(choose) : {}),
    // Only the internal topics of such a plan would be compacted.
    ...(compacts ? {} : sometimes(choose, 12, { 'log.cleaner.enable': ['false'] })),
    // The clocks of machines differ by more than the default allows.
    'log.message.timestamp.after.max.ms': '9000000000',
  }
}

function drawCleanerSettings(choose: Chooser): Settings {
  return {
    ...byCost(choose, 1, { 'log.cleaner.backoff.ms': [30, 150, 500] }),
    ...byCost(choose, 2, {
      'log.cleaner.dedupe.buffer.size': [96, 240, 480],
      'log.cleaner.io.buffer.size': [400, 3000],
    }),
    ...sometimes(choose, 2, { 'log.cleaner.threads': [2, 4] }),
    ...sometimes(choose, 3, {
      'log.cleaner.io.buffer.load.factor': [0.5, 1],
      // A throttled round lasts long enough to meet a truncation, a deletion or a change of the settings.
      'log.cleaner.io.max.bytes.per.second': [20_000, 100_000],
    }),
  }
}
