/**
 * L7: what retention no longer keeps is deleted: within a few checks the log begins behind every segment that is too old, or
 * too much, and soon after that the files of what lies below the start are gone. Sources: Kafka documentation, retention.ms,
 * retention.bytes and log.retention.check.interval.ms.
 */

import type { NumberedFile } from '../../facts/disk-view.ts'
import { firstBatchFrom, type GhostPartition } from '../ghost.ts'
import type { Obligation, Obliged } from './obligation.ts'
import { WaitingTimes } from './waiting-time.ts'

/** What is not durable yet is flushed in one check, and goes in a later one; its files in the one after. */
const CHECKS = 4

export function expiredRecordsGo(): Obligation {
  const waiting = new WaitingTimes()
  return {
    name: 'L7 expired records go',
    source: 'Kafka documentation, retention.ms and retention.bytes',
    needsNoRoom: true,
    check(obliged) {
      const boundUs = CHECKS * obliged.setting('log.retention.check.interval.ms') * 1000 + obliged.slackUs
      const disk = obliged.disk()
      for (const ghost of obliged.ghost.partitions.values()) {
        const { retentionMs, retentionBytes } = obliged.configOf(ghost.name)
        if (ghost.topicId === undefined || (retentionMs < 0 && retentionBytes < 0)) continue
        const segments = disk.numbered(ghost.name, 'log', 0)
        const due = segmentThatMustGo(obliged, ghost, segments)
        // Where the log begins names the wait: a replica may copy records that expired long ago, as fast as it deletes others.
        const name = `${ghost.topicId}/${ghost.name}/${ghost.startOffset}`
        const where = { partition: ghost.name, offset: ghost.startOffset }
        if (waiting.of(`${name}/start`, due !== undefined, obliged) > boundUs) {
          return obliged.broken(
            `${ghost.name} still starts at ${ghost.startOffset}, although its records below ${due} exceed the retention limits`,
            where,
          )
        }
        const isLeft = (segments[1]?.offset ?? Number.MAX_SAFE_INTEGER) <= ghost.startOffset
        if (waiting.of(`${name}/files`, isLeft, obliged) <= boundUs) continue
        return obliged.broken(
          `${ghost.name} starts at ${ghost.startOffset}, but its segment ${segments[0]!.offset} is still on disk`,
          where,
        )
      }
    },
  }
}

/** Where the first segment ends that holds what is shown and must not be kept; undefined where it may stay. */
function segmentThatMustGo(
  { configOf, wallMs }: Obliged,
  ghost: GhostPartition,
  segments: readonly NumberedFile[],
): number | undefined {
  const { retentionMs, retentionBytes, cleanupPolicy } = configOf(ghost.name)
  const first = segments.findLast(({ offset }) => offset <= ghost.startOffset)
  const end = segments.find(({ offset }) => offset > ghost.startOffset)?.offset ?? ghost.endOffset
  const isDeleting = cleanupPolicy.split(',').includes('delete')
  if (!isDeleting || first === undefined || end > ghost.highWatermark || end <= ghost.startOffset) return undefined
  const { batches } = ghost
  const from = firstBatchFrom(batches, first.offset)
  let [bytes, rest, newestMs] = [0, 0, -1]
  for (let at = from; at < batches.length; at++) {
    const { header, bytes: appended } = batches[at]!
    if (header.baseOffset >= end) rest += appended.length
    else {
      bytes += appended.length
      newestMs = Math.max(newestMs, header.maxTimestamp)
    }
  }
  // Records without a time go by when their file was written, which is not known here.
  const isOld = retentionMs >= 0 && newestMs >= 0 && newestMs < wallMs() - retentionMs
  return isOld || (retentionBytes >= 0 && bytes > 0 && rest >= retentionBytes) ? end : undefined
}
