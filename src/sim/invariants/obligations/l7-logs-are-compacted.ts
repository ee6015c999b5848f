/**
 * L7: the cleaner advances: a log of which more is new than `min.cleanable.dirty.ratio` is cleaned within a few pauses of the
 * cleaner, as far as it may be. Source: Kafka documentation, min.cleanable.dirty.ratio and log.cleaner.backoff.ms.
 */

import { isCompacted } from '../../../broker/config/topic-settings.ts'
import type { DiskView } from '../../facts/disk-view.ts'
import { firstOpenOffset } from '../../facts/transactions-in.ts'
import type { GhostPartition } from '../ghost.ts'
import type { Obligation, Obliged } from './obligation.ts'
import { WaitingTimes } from './waiting-time.ts'

/** Other logs may be dirtier, and a round may bring one forward by a few keys only. */
const PAUSES = 4

export function logsAreCompacted(): Obligation {
  const waiting = new WaitingTimes()
  /** Up to where each log was cleaned. */
  const cleaned = new Map<string, number>()
  return {
    name: 'L7 logs are compacted',
    source: 'Kafka documentation, min.cleanable.dirty.ratio',
    onEvent({ ghost }, event) {
      if (event.type === 'LogTruncated' || event.type === 'LogLoaded') {
        const log = nameOf(ghost.partition(event.partition))
        cleaned.set(log, Math.min(cleaned.get(log) ?? 0, event.endOffset))
      }
      if (event.type !== 'LogCleaned') return
      const name = nameOf(ghost.partition(event.partition))
      cleaned.set(name, event.endOffset)
      // That is progress, wherever it leads.
      for (const log of cleaned.keys()) waiting.forget(log)
    },
    check(obliged) {
      const boundUs = PAUSES * obliged.setting('log.cleaner.backoff.ms') * 1000 + obliged.slackUs
      const disk = obliged.disk()
      for (const ghost of obliged.ghost.partitions.values()) {
        if (ghost.topicId === undefined || !isCompacted(obliged.configOf(ghost.name))) continue
        const name = nameOf(ghost)
        const due = cleanableEnd(obliged, disk, ghost, cleaned.get(name) ?? 0)
        if (waiting.of(name, due !== undefined, obliged) <= boundUs) continue
        return obliged.broken(
          `${ghost.name} is compacted only up to ${cleaned.get(name) ?? 0}, but could be compacted up to ${due}`,
          {
            partition: ghost.name,
            offset: due!,
          },
        )
      }
    },
  }
}

function nameOf({ topicId, name }: GhostPartition): string {
  return `${topicId}/${name}`
}

/** Up to where the log must be cleaned now; undefined where it need not be. */
function cleanableEnd(
  { configOf, wallMs }: Obliged,
  disk: DiskView,
  ghost: GhostPartition,
  cleanedTo: number,
): number | undefined {
  const { minCleanableDirtyRatio, minCompactionLagMs } = configOf(ghost.name)
  // A marker that is not committed may yet be cut.
  const committed = ghost.batches.filter(({ header }) => header.lastOffset < ghost.highWatermark)
  const stable = Math.min(ghost.highWatermark, ghost.flushedEnd, firstOpenOffset(committed) ?? Infinity)
  const segments = disk.numbered(ghost.name, 'log', 0)
  let [dirtyBytes, bytes, end] = [0, 0, 0]
  for (const [index, { offset, name }] of segments.entries()) {
    const next = segments[index + 1]?.offset ?? Infinity
    if (next > stable) break
    const isDirty = next > Math.max(cleanedTo, ghost.startOffset)
    if (isDirty) {
      // Producers have clocks of their own, so the newest record need not be the last.
      const held = ghost.batches.filter(({ header }) => header.baseOffset < next && header.baseOffset >= offset)
      if (held.length === 0 || held.some(({ header }) => header.maxTimestamp > wallMs() - minCompactionLagMs)) break
    }
    const size = disk.read(ghost.name, name)?.length ?? 0
    bytes += size
    if (isDirty) dirtyBytes += size
    end = next
  }
  return dirtyBytes > 0 && dirtyBytes / bytes > minCleanableDirtyRatio ? end : undefined
}
