/** Resolves `share.auto.offset.reset` for a share partition that has no start offset yet. */

import { errorCode } from '../../protocol/errors.ts'
import type { QueueSettings } from '../config/queue-settings.ts'
import type { Partition } from '../replication/partition.ts'
import { type Outcome, outcomeOf } from './outcome.ts'

/** If no record is recent enough for a duration, the group starts at the high watermark. */
export function findFirstOffset(
  partition: Partition,
  reset: QueueSettings['reset'],
  nowMs: number,
  done: (found: number | Outcome) => void,
): void {
  const { log, highWatermark } = partition
  if (reset === 'earliest') return done(log.startOffset)
  if (partition.asLeader.isHighWatermarkLagging) return done(outcomeOf(errorCode.OFFSET_NOT_AVAILABLE))
  if (reset === 'latest') return done(highWatermark)
  log.offsetForTimestamp(Math.max(nowMs - reset.durationMs, 0), (error, record) =>
    done(
      error === undefined
        ? Math.min(record?.offset ?? Infinity, highWatermark)
        : outcomeOf(partition.codeOfFailedRead(error)),
    ),
  )
}
