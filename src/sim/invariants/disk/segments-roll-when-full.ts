import type { LogConfig } from '../../../broker/config/topic-settings.ts'
import { type BatchHeader, batchMaxTimestamp } from '../../../protocol/record-batch.ts'
import type { AtReplica } from '../../model/facts.ts'
import { hasPolicy } from '../../model/metadata/settings.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { innerCheck, type Outcome } from '../invariant.ts'

const OFFSET_ENTRY_BYTES = 8
const TIME_ENTRY_BYTES = 12

interface Segment {
  readonly baseOffset: number
  bytes: number
  /** The highest timestamp of its first batch. */
  firstMs: number | undefined
  /** The segment before it, and the event in which the log rolled. */
  rolled?: { readonly from: Segment | undefined; readonly inEvent: number }
}

const forget = (active: Map<Replica, Segment>, { replica }: AtReplica) => void active.delete(replica)

/** The state has the active segment of each replica. */
export const segmentsRollWhenFull = innerCheck<Map<Replica, Segment>>('S20 segments roll when full', {
  statement:
    'A batch starts a new segment exactly if the active one would exceed segment.bytes, segment.ms or segment.index.bytes.',
  source: 'Kafka’s LogSegment.shouldRoll',
  scope: 'node',
  initial: () => new Map(),
  on: {
    ...{ LogLoaded: forget, LogMissing: forget, LogTruncated: forget, LogBegunAnew: forget },
    SegmentRolled(active, { replica, baseOffset }, { eventNumber }) {
      const before = active.get(replica)
      const from = before && { baseOffset: before.baseOffset, bytes: before.bytes, firstMs: before.firstMs }
      active.set(replica, { baseOffset, bytes: 0, firstMs: undefined, rolled: { from, inEvent: eventNumber } })
    },
    BatchAppended(active, { replica, batch: { header } }, { eventNumber }) {
      if (replica.log === undefined) return
      const segment = active.get(replica) ?? activeOnDisk(replica, header)
      const outcome = check(replica, segment, header, eventNumber)
      active.set(replica, segment)
      segment.bytes += header.sizeBytes
      segment.firstMs ??= header.maxTimestamp
      return outcome
    },
  },
})

function check(replica: Replica, segment: Segment, next: BatchHeader, eventNumber: number): Outcome {
  const { name, recentConfigs, startOffset } = replica
  const { baseOffset: offset } = next
  if (segment.bytes > 0) {
    const limits = recentConfigs.map((config) => exceededLimit(config, segment, next))
    return (
      limits.includes(undefined) || {
        message: `${name} appended offset ${offset} to segment ${segment.baseOffset}, beyond ${limits[0]}`,
        offset,
      }
    )
  }
  // A log also rolls when all its records are deleted, and the append that caused an earlier roll may have failed.
  const { from, inEvent } = segment.rolled ?? {}
  if (from === undefined || inEvent !== eventNumber || startOffset >= segment.baseOffset || (from.firstMs ?? -1) < 0)
    return undefined
  const disk = replica.node.disk()
  const [index, timeIndex] = ['index', 'timeindex'].map(
    (kind) => disk.readNumbered(name, from.baseOffset, kind)?.length ?? 0,
  )
  // The time index keeps space for the entry that a roll adds.
  const indexBytes = Math.max(index! + OFFSET_ENTRY_BYTES, timeIndex! + 2 * TIME_ENTRY_BYTES)
  if (recentConfigs.some((config) => indexBytes > config.segmentIndexBytes || exceededLimit(config, from, next)))
    return true
  return {
    message: `${name} started a new segment at ${offset}, although segment ${from.baseOffset} has only ${from.bytes} bytes and is not too old`,
    offset,
  }
}

function exceededLimit(config: LogConfig, { bytes, firstMs = -1 }: Segment, next: BatchHeader): string | undefined {
  if (bytes + next.sizeBytes > config.segmentBytes) return `segment.bytes=${config.segmentBytes}`
  const ageMsMax = Math.min(config.segmentMs, hasPolicy(config, 'compact') ? config.maxCompactionLagMs : Infinity)
  return firstMs >= 0 && next.maxTimestamp - firstMs > ageMsMax ? `the age limit of ${ageMsMax} ms` : undefined
}

/** The active segment without the batch that was just written to it. */
function activeOnDisk({ name, node }: Replica, appended: BatchHeader): Segment {
  const disk = node.disk()
  const last = disk.numbered(name, 'log').at(-1)!
  const content = disk.read(name, last.name)!
  const bytes = content.length - appended.sizeBytes
  return { baseOffset: last.offset, bytes, firstMs: bytes > 0 ? batchMaxTimestamp(content, 0) : undefined }
}
