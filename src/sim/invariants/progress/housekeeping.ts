import { RECOVERY_POINTS } from '../../../broker/log/directory/file-names.ts'
import { bytesOf, firstBatchFrom } from '../../facts/batch.ts'
import { type FileName, firstFileFrom } from '../../facts/listing.ts'
import { offsetCheckpointOn } from '../../facts/log-files.ts'
import { hasPolicy } from '../../model/metadata/settings.ts'
import type { Model } from '../../model/model.ts'
import type { Node, Replica } from '../../model/nodes/node.ts'
import { checkEach, eachReplica, guarantee, innerCheck, type Outcome } from '../invariant.ts'
import { Waits } from './waits.ts'

export const recordsAreFlushed = innerCheck<Waits>('L7 records are flushed', {
  statement:
    'A log is flushed when its records have waited for flush.ms, or when flush.messages of them are waiting. Its recovery point is checkpointed periodically.',
  source: 'Kafka documentation, flush.ms, flush.messages and log.flush.offset.checkpoint.interval.ms',
  scope: 'node',
  initial: () => new Waits(),
  LogTruncated: (waits) => waits.clear(),
  NodeTick: eachReplica((waits, replica, model) => {
    const { name, node, log, endOffset, flushedEnd: offset } = replica
    const late = checkRecoveryPoint(waits, model, replica, log!.key)
    if (late !== undefined || endOffset <= offset) return late
    const { flushMs, flushMessages } = replica.config
    const isMany = endOffset - offset >= flushMessages
    if (!isMany && flushMs === Number.MAX_SAFE_INTEGER) return undefined
    const limit = isMany ? `flush.messages is ${flushMessages}` : `flush.ms is ${flushMs}`
    // A flush of some records starts a new wait, and so does a change of the limits.
    if (!waits.isOverdue(model, node, `${log!.key}/${offset}/${limit}`, isMany ? 0 : flushMs * 1000)) return true
    return { message: `${name} is flushed only up to ${offset} and ends at ${endOffset}, although ${limit}`, offset }
  }),
})

/** A flush that reaches into the active segment has synced all earlier ones, so a restart need not recover those. */
function checkRecoveryPoint(waits: Waits, model: Model, replica: Replica, key: string): Outcome {
  const { name: partition, node, role, activeBase, flushedEnd } = replica
  if (role === 'none' || activeBase === 0 || flushedEnd <= activeBase) return undefined
  const offset = offsetCheckpointOn(node.disk(), RECOVERY_POINTS).get(partition) ?? 0
  if (offset >= activeBase) return undefined
  const intervalUs = node.setting('log.flush.offset.checkpoint.interval.ms') * 1000
  if (!waits.isOverdue(model, node, `${key}/checkpoint/${offset}`, intervalUs)) return undefined
  const message = `${partition} is flushed up to ${flushedEnd}, but its checkpointed recovery point is still ${offset}`
  return { message, offset }
}

/** One check may only flush a segment, a later one moves the log start offset, and a third removes the files. */
const CHECKS = 4

export const expiredRecordsGo = guarantee<Waits>('L7 expired records go', {
  statement:
    'Segments beyond the retention limits are deleted within a few retention checks, also on a full disk as long as the reserve lasts.',
  source: 'Kafka documentation, retention.ms and retention.bytes',
  readsFiles: true,
  scope: 'node',
  initial: () => new Waits(['process', 'disk']),
  NodeTick: eachReplica((waits, replica, model) => {
    const { name, node, log, startOffset: offset } = replica
    if (replica.endOffset === 0 || node.isOutOfSpace) return undefined
    const allowedUs = CHECKS * node.setting('log.retention.check.interval.ms') * 1000
    const segments = node.disk().numbered(name, 'log')
    const due = expiredEnd(replica, segments)
    // Each move of the start is progress: a follower may copy expired records as fast as it deletes them.
    if (due !== undefined && waits.isOverdue(model, node, `${log!.key}/${offset}`, allowedUs)) {
      const message = `${name} still starts at ${offset}, although its records below ${due} exceed the retention limits`
      return { message, offset }
    }
    const left = (segments[1]?.offset ?? Infinity) <= offset ? segments[0]!.offset : undefined
    if (left !== undefined && waits.isOverdue(model, node, `${log!.key}/${left}/files`, allowedUs))
      return { message: `${name} starts at ${offset}, but its segment ${left} is still on disk`, offset }
    return due !== undefined || undefined
  }),
})

/** The end of the first segment with visible records, if it must be deleted. */
function expiredEnd(replica: Replica, segments: readonly FileName[]): number | undefined {
  const { config, startOffset, node } = replica
  const { retentionMs, retentionBytes } = config
  const next = firstFileFrom(segments, startOffset + 1)
  const first = next > 0 ? segments[next - 1]!.offset : undefined
  const end = segments[next]?.offset ?? replica.endOffset
  if (!hasPolicy(config, 'delete') || first === undefined || end > replica.highWatermark || end <= startOffset)
    return undefined
  const { batches } = replica
  const from = firstBatchFrom(batches, first)
  let at = from
  let newestMs = -1
  for (; at < batches.length && batches[at]!.header.baseOffset < end; at++) {
    newestMs = Math.max(newestMs, batches[at]!.header.maxTimestamp)
  }
  // Records without a timestamp expire by the time of their file, and the size of compacted segments is unknown here.
  if (retentionMs >= 0 && newestMs >= 0 && newestMs < node.wallMs - retentionMs) return end
  if (retentionBytes < 0 || at === from || end < replica.cleanedEnd) return undefined
  return bytesOf(batches.slice(at)) >= retentionBytes ? end : undefined
}

export const leftoversGo = innerCheck<Waits>('L7 leftovers go', {
  statement:
    'The directory of a removed replica, and the segments that the cleaner has replaced, are deleted after file.delete.delay.ms. The producer snapshots of earlier shutdowns are deleted at the next start.',
  source: 'Kafka documentation, file.delete.delay.ms',
  scope: 'node',
  initial: () => new Waits(['process', 'disk']),
  // The next cleaning may give other files the same names.
  SegmentsCleaned: (waits) => waits.clear(),
  LogLoaded: (_, { replica }) => checkSnapshots(replica),
  NodeTick(waits, fact, model) {
    const node = model.node(fact.node)
    return checkEach(leftoversOf(node), ({ path, partition, failsFromUs }) => {
      if (waits.measure(model, node, path) <= node.slackUs) return true
      const delayMs = longestDelayMs(model, node, partition)
      if (!waits.isOverdue(model, node, path, delayMs * 1000)) return true
      if (model.isExcused('missing index entries, leftover files', node.hadDiskTroubleSince(failsFromUs)))
        return undefined
      return { message: `${path} is still on disk, but should have been deleted after ${delayMs} ms`, partition }
    })
  },
})

/** Only the newest snapshot may be elsewhere than at the base offset of a segment. */
function checkSnapshots({ name, node }: Replica): Outcome {
  const disk = node.disk()
  const bases = new Set(disk.numbered(name, 'log').map(({ offset }) => offset))
  return checkEach(
    disk.numbered(name, 'snapshot').slice(0, -1),
    ({ offset }) => bases.has(offset) || `${name} is loaded, but keeps the outdated producer snapshot at ${offset}`,
  )
}

interface Leftover {
  readonly path: string
  readonly partition: string
  /** Trouble with the disk from this time on may have left it behind. */
  readonly failsFromUs: number
}

function leftoversOf(node: Node): readonly Leftover[] {
  const disk = node.disk()
  const leftovers = []
  for (const path of disk.directories()) {
    const removed = node.replicas.has(path) ? undefined : node.removed.get(path)
    if (path.endsWith('-delete')) {
      // Without its files, it stays until the checkpoints are written, which a full disk prevents.
      const failsFromUs = disk.isEmpty(path) ? node.previousEndUs : Infinity
      leftovers.push({ path, partition: path.slice(0, path.lastIndexOf('.')), failsFromUs })
    }
    // A log that could not be created on a full disk leaves a directory too.
    else if (removed !== undefined) leftovers.push({ path, partition: path, failsFromUs: removed.createdUs })
  }
  for (const { name: partition, log } of node.replicas.values()) {
    if (!log?.wasCompacted) continue
    // If a removal fails, the next start repeats it.
    for (const { name } of disk.withExtension(partition, 'deleted'))
      leftovers.push({ path: `${partition}/${name}`, partition, failsFromUs: node.previousEndUs })
  }
  return leftovers
}

/** The files may belong to any topic that had this name, under any of its configurations. */
function longestDelayMs({ logs, settings }: Model, node: Node, partition: string): number {
  const topicIds = [...logs.values()].filter(({ name }) => name === partition).map(({ topicId }) => topicId)
  const configs = [undefined, ...topicIds].flatMap((topicId) => settings.logConfigs(node.id, topicId, 0, Infinity))
  return Math.max(...configs.map(({ fileDeleteDelayMs }) => fileDeleteDelayMs))
}

export const roomIsNoticed = innerCheck('L7 room is noticed', {
  statement: 'A broker that refuses records because its disk is full accepts them again soon after there is space.',
  source: 'docs/internals/decisions/0018-room-in-reserve.md',
  scope: 'process',
  initial: () => ({ waits: new Waits(), isFull: false }),
  DiskFilled: (state) => void Object.assign(state, { isFull: true }),
  DiskHasRoom(state) {
    state.isFull = false
    return true
  },
  NodeTick({ waits, isFull }, fact, model) {
    if (!isFull) return
    const node = model.node(fact.node)
    const waitedUs = waits.measure(model, node, 'full')
    if (waitedUs <= node.slackUs) return
    return `records are still rejected, although the disk has had free space for ${Math.round(waitedUs / 1000)} ms`
  },
})
