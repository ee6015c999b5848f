import type { LogConfig } from '../../../broker/config/topic-settings.ts'
import { areSameBytes } from '../../../protocol/bytes.ts'
import { type BatchHeader, batchMaxTimestamp } from '../../../protocol/record-batch.ts'
import { sameBatch } from '../../facts/batch.ts'
import type { DiskView } from '../../facts/disk-view.ts'
import type { DiskSegment } from '../../facts/log-files.ts'
import type { AtReplica, FactOf } from '../../model/facts.ts'
import { hasPolicy } from '../../model/metadata/settings.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { NEEDLESS_BELOW, Waste } from '../../model/tolerance.ts'
import { checkEach, innerCheck, type Outcome, type Problem } from '../invariant.ts'
import { isAllowedBySettings } from '../replaced-settings.ts'
import {
  epochCheckpointProblem,
  INDEXES,
  indexFile,
  indexProblem,
  snapshotProblem,
  timeIndexEndProblem,
  timeIndexProblem,
} from './derived-files.ts'

export const storageRefinement = innerCheck<{ isDirty: boolean; isClosing: boolean }>('S20 storage refinement', {
  statement:
    'The segments hold exactly the appended batches, and the indexes, producer snapshots and epoch checkpoint agree with them.',
  source: 'KAFKA-10471; KAFKA-3968; KAFKA-1112',
  scope: 'node',
  initial: () => ({ isDirty: false, isClosing: false }),
  // A shutdown completes a restart of a log, with its first batch. `S20 checkpoints are true` checks that it is flushed.
  BatchAppended: (state) => void Object.assign(state, { isDirty: !state.isClosing }),
  LogsClosing: (state) => void Object.assign(state, { isDirty: false, isClosing: true }),
  BrokerStarting(state, { clean }) {
    state.isClosing = false
    if (!clean || !state.isDirty) return
    return 'the broker assumes a clean shutdown, although records were appended after the last one'
  },
  LogInspected(_, fact, model) {
    const problem = logProblem(fact, model)
    return problem === undefined || { ...problem, message: `${fact.replica.name}: ${problem.message}` }
  },
})

function logProblem(
  { replica, disk, fromOffset, segments }: FactOf<'LogInspected'>,
  model: Model,
): Problem | undefined {
  const problem = batchesProblem(segments, replica, Math.max(replica.startOffset, fromOffset), model)
  if (problem !== undefined) return { ...problem, about: 'records' }
  for (const segment of segments) {
    const offset = segment.baseOffset
    const index = indexProblem(disk, replica.name, segment)
    if (index !== undefined) return { message: index, offset, about: 'offset index' }
    const timeIndex = timeIndexProblem(disk, replica.name, segment)
    if (timeIndex !== undefined) return { message: timeIndex, offset, about: 'time index' }
  }
  const snapshots = snapshotProblem(disk, replica, fromOffset, model.isExcused)
  if (snapshots !== undefined) return { message: snapshots, about: 'producer snapshot' }
  const epochs = epochCheckpointProblem(disk, replica, segments)
  return epochs === undefined ? undefined : { message: epochs, about: 'epoch checkpoint' }
}

/** The compacted part of a log may lack batches or records, but not the last batch of a segment. S19 checks which ones. */
function batchesProblem(segments: readonly DiskSegment[], replica: Replica, first: number, { isExcused }: Model) {
  const mayBeCompacted = () => isExcused('compacted records and tombstones', offset < replica.cleanedEnd)
  const problem = (message: string): Problem => ({ message, offset })
  let offset = segments[0]?.baseOffset ?? 0
  if (offset > first)
    return { message: `the log on disk starts at ${offset}, but should have records from ${first} on`, offset: first }
  for (const segment of segments) {
    if (segment.baseOffset !== offset) {
      return problem(`a segment starts at ${segment.baseOffset}, but the previous one ends at ${offset}`)
    }
    for (const { header, bytes } of segment.batches) {
      if (header.baseOffset !== offset && !mayBeCompacted()) return problem(`offset ${offset} is missing`)
      if (header.baseOffset < offset) return problem(`offset ${header.baseOffset} is out of order after ${offset}`)
      offset = header.baseOffset
      const appended = replica.batchAt(offset)
      if (appended?.header.baseOffset !== offset) return problem(`offset ${offset} was never appended`)
      const isSame = areSameBytes(bytes, appended.bytes) || (sameBatch(bytes, appended.bytes) && mayBeCompacted())
      if (!isSame) return problem(`offset ${offset} differs from what was appended`)
      offset = header.lastOffset + 1
    }
    if (segment.garbageBytes > 0)
      return problem(`${segment.garbageBytes} bytes at offset ${offset} are not a valid batch`)
  }
  // A compacted log may have been truncated to an offset in a gap.
  const isComplete = offset >= replica.endOffset || (replica.batchesFrom(offset).length === 0 && mayBeCompacted())
  if (isComplete) return undefined
  return problem(`the log on disk ends at ${offset}, but records were appended up to ${replica.endOffset}`)
}

export const indexesAreComplete = innerCheck('S20 indexes are complete', {
  statement:
    "A segment's offset index has an entry every index.interval.bytes, and is not far denser. The time index of a finished segment ends with its highest timestamp. Each roll takes a producer snapshot, and no index or snapshot outlives its segment.",
  source: 'Kafka’s LogSegment.append and onBecomeInactiveSegment',
  scope: 'node',
  SegmentRolled(_, { replica: { name, node }, baseOffset: offset }) {
    if (node.disk().readNumbered(name, offset, 'snapshot') !== undefined) return true
    return { message: `${name} has no producer snapshot for its new segment ${offset}`, offset }
  },
  LogInspected(_, { replica, disk, segments }, { isExcused }) {
    const { name, node } = replica
    if (replica.log === undefined || replica.isTruncated) return
    const mayBeWrong = (baseOffset: number) =>
      isExcused('missing index entries, leftover files', replica.mayLackEntries(baseOffset))
    const firstBase = disk.numbered(name, 'log')[0]?.offset ?? 0
    const oldest = [...INDEXES, 'snapshot'].map((kind) => disk.numbered(name, kind)[0])
    const orphan = oldest.find((file) => file && file.offset < firstBase)
    if (orphan !== undefined && node.incarnation === 1 && !mayBeWrong(orphan.offset))
      return `${name} still has ${orphan.name}, but its first segment is ${firstBase}`
    const intervals = node.logConfigs(replica, 'all').map(({ indexIntervalBytes }) => indexIntervalBytes)
    return checkEach(segments, (segment) => {
      const wasHit = (index: 'index' | 'timeindex') =>
        isExcused('files with a flipped bit', node.rot.hasHitIndex(name, segment.baseOffset, index))
      const timeProblem = segment === segments.at(-1) ? undefined : timeIndexEndProblem(disk, name, segment)
      const problem =
        spacingProblem(disk, name, segment, intervals, () => wasHit('index')) ??
        (timeProblem === undefined || wasHit('timeindex') ? undefined : timeProblem)
      if (problem === undefined) return true
      return mayBeWrong(segment.baseOffset) ? undefined : { message: `${name}: ${problem}`, offset: segment.baseOffset }
    })
  },
})

function spacingProblem(
  disk: DiskView,
  name: string,
  { baseOffset, batches }: DiskSegment,
  intervals: number[],
  mayLackEntry: () => boolean,
) {
  const index = indexFile(disk, name, baseOffset, 'index')
  if (index === undefined) return `segment ${baseOffset} has no offset index`
  let at = 0
  let indexedPosition = 0
  const waste = new Waste()
  for (const { position, header } of batches) {
    const isIndexed = at + 8 <= index.byteLength && index.getInt32(at + 4) === position
    const distance = position - indexedPosition
    const isWrong = isIndexed
      ? waste.isExcessive('entries', distance < Math.min(...intervals) * NEEDLESS_BELOW)
      : distance > Math.max(...intervals) && !mayLackEntry()
    if (isWrong) {
      return `offset ${header.lastOffset} is ${isIndexed ? '' : 'not '}indexed, ${distance} bytes after the previous entry; index.interval.bytes is ${intervals.at(-1)}`
    }
    if (isIndexed) {
      at += 8
      indexedPosition = position
    }
  }
  return undefined
}

const OFFSET_ENTRY_BYTES = 8
const TIME_ENTRY_BYTES = 12

interface Segment {
  readonly baseOffset: number
  bytes: number
  /** The highest timestamp of its first batch. */
  firstMs: number | undefined
  /** Each segment hands it on to the next. */
  readonly waste: Waste
  /** The segment before it, and the event in which the log rolled. */
  rolled?: { readonly from: Segment | undefined; readonly inEvent: number }
}

const forget = (active: Map<Replica, Segment>, { replica }: AtReplica) => void active.delete(replica)

/** The state has the active segment of each replica. */
export const segmentsRollWhenFull = innerCheck<Map<Replica, Segment>>('S20 segments roll when full', {
  statement:
    'A batch starts a new segment if the active one would exceed segment.bytes or segment.ms. A log does not keep rolling long before those limits or segment.index.bytes, apart from segment.jitter.ms.',
  source: 'Kafka’s LogSegment.shouldRoll',
  scope: 'node',
  initial: () => new Map(),
  LogLoaded: forget,
  LogMissing: forget,
  LogTruncated: forget,
  LogBegunAnew: forget,
  SegmentRolled(active, { replica, baseOffset }, { eventNumber }) {
    const before = active.get(replica)
    const waste = before?.waste ?? new Waste()
    const from = before && { baseOffset: before.baseOffset, bytes: before.bytes, firstMs: before.firstMs, waste }
    active.set(replica, { baseOffset, bytes: 0, firstMs: undefined, waste, rolled: { from, inEvent: eventNumber } })
  },
  BatchAppended(active, { replica, batch: { header } }, model) {
    if (replica.log === undefined) return
    const segment = active.get(replica) ?? activeOnDisk(replica, header)
    const outcome = check(replica, segment, header, model)
    active.set(replica, segment)
    segment.bytes += header.sizeBytes
    segment.firstMs ??= header.maxTimestamp
    return outcome
  },
})

function check(replica: Replica, segment: Segment, next: BatchHeader, model: Model): Outcome {
  const { name, startOffset } = replica
  const { baseOffset: offset } = next
  if (segment.bytes > 0) {
    if (isAllowedBySettings(model, replica, (config) => exceededLimit(config, segment, next) === undefined)) return true
    return {
      message: `${name} appended offset ${offset} to segment ${segment.baseOffset}, beyond ${exceededLimit(replica.config, segment, next)}`,
      offset,
    }
  }
  // A log also rolls when all its records are deleted, and the append that caused an earlier roll may have failed.
  const { from, inEvent } = segment.rolled ?? {}
  if (
    from === undefined ||
    inEvent !== model.eventNumber ||
    startOffset >= segment.baseOffset ||
    (from.firstMs ?? -1) < 0
  )
    return undefined
  const sizeOf = (kind: string) => replica.node.disk().readNumbered(name, from.baseOffset, kind)?.length ?? 0
  // The time index keeps space for the entry that a roll adds.
  const indexBytes = Math.max(sizeOf('index') + OFFSET_ENTRY_BYTES, sizeOf('timeindex') + 2 * TIME_ENTRY_BYTES)
  const jitterMs = largestJitterMs(replica)
  const isWorthIt = (config: LogConfig) =>
    indexBytes > config.segmentIndexBytes * NEEDLESS_BELOW ||
    exceededLimit(config, from, next, { share: NEEDLESS_BELOW, jitterMs }) !== undefined
  if (!segment.waste.isExcessive('rolls', !isAllowedBySettings(model, replica, isWorthIt))) return true
  const message = `${name} started yet another segment at ${offset}, although segment ${from.baseOffset} has only ${from.bytes} bytes and is not too old`
  return { message, offset }
}

/** A segment keeps the jitter that it drew when it was opened, however long ago those settings were replaced. */
function largestJitterMs(replica: Replica): number {
  const configs = replica.node.logConfigs(replica, 'all')
  return Math.max(0, ...configs.map(({ segmentJitterMs, segmentMs }) => Math.min(segmentJitterMs, segmentMs) - 1))
}

function exceededLimit(
  config: LogConfig,
  { bytes, firstMs = -1 }: Segment,
  next: BatchHeader,
  { share = 1, jitterMs = 0 } = {},
): string | undefined {
  if (bytes + next.sizeBytes > config.segmentBytes * share) return `segment.bytes=${config.segmentBytes}`
  const ageMsMax = Math.min(config.segmentMs, hasPolicy(config, 'compact') ? config.maxCompactionLagMs : Infinity)
  return firstMs >= 0 && next.maxTimestamp - firstMs > (ageMsMax - jitterMs) * share
    ? `the age limit of ${ageMsMax} ms`
    : undefined
}

/** The active segment without the batch that was just written to it. */
function activeOnDisk({ name, node }: Replica, appended: BatchHeader): Segment {
  const disk = node.disk()
  const last = disk.numbered(name, 'log').at(-1)!
  const content = disk.read(name, last.name)!
  const bytes = content.length - appended.sizeBytes
  return {
    baseOffset: last.offset,
    bytes,
    firstMs: bytes > 0 ? batchMaxTimestamp(content, 0) : undefined,
    waste: new Waste(),
  }
}
