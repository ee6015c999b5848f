import { batchMaxTimestamp } from '../../../protocol/record-batch.ts'
import { bytesOf } from '../../facts/batch.ts'
import type { DiskView } from '../../facts/disk-view.ts'
import { hasPolicy } from '../../model/metadata/settings.ts'
import type { Node, Replica } from '../../model/nodes/node.ts'
import { eachReplica, guarantee } from '../invariant.ts'
import { Waits } from './waits.ts'

/** Other logs may be dirtier, and one round may advance by a few keys only. */
const BACKOFFS = 4

/** `limitUs` is the highest limit since the last round ended. A log that has kept the cleaner busy may have been removed since. */
export const logsAreCompacted = guarantee('L7 logs are compacted', {
  statement:
    'The cleaner makes progress while a log is dirtier than min.cleanable.dirty.ratio, or has a dirty segment that is older than max.compaction.lag.ms. It never runs if it is disabled.',
  source: 'Kafka documentation, min.cleanable.dirty.ratio',
  scope: 'node',
  initial: () => ({ waits: new Waits(), cleanedTo: new Map<Replica, number>(), limitUs: 0 }),
  LogTruncated: ({ cleanedTo }, { replica, endOffset }) =>
    void cleanedTo.set(replica, Math.min(cleanedTo.get(replica) ?? 0, endOffset)),
  LogLoaded({ cleanedTo }, { replica, endOffset }) {
    // A crash may have interrupted the removal of a log, which then keeps its checkpoint.
    const known = cleanedTo.get(replica) ?? cleanedTo.get(replica.node.removed.get(replica.name) ?? replica)
    cleanedTo.set(replica, Math.min(known ?? 0, endOffset))
  },
  CleaningBegun: (_, { replica: { name, node } }) =>
    node.isEnabled('log.cleaner.enable') || `${name} is compacted, although the cleaner is disabled`,
  LogCleaned(state, { replica, endOffset }) {
    state.cleanedTo.set(replica, endOffset)
    state.waits.clear()
    state.limitUs = 0
    return true
  },
  NodeTick: eachReplica((state, replica, model) => {
    const { name, node, log, config } = replica
    if (!hasPolicy(config, 'compact') || !node.isEnabled('log.cleaner.enable')) return undefined
    const cleaned = state.cleanedTo.get(replica) ?? 0
    const offset = cleanableEnd(replica, node.disk(), cleaned)
    if (offset === undefined) return undefined
    state.limitUs = Math.max(state.limitUs, roundUsMax(node))
    // Retention may delete each dirty segment before the cleaner looks again, so a deletion starts a new wait. So does a repair,
    // because the cleaner stops at damage.
    const isDamaged = node.rot.isUnrepairedIn(name)
    const condition = `${log!.key}/${replica.startOffset}/${isDamaged}`
    if (!state.waits.isOverdue(model, node, condition, state.limitUs)) return undefined
    if (model.isExcused('files with a flipped bit', isDamaged)) return undefined
    return { message: `${name} is compacted only up to ${cleaned}, but could be compacted up to ${offset}`, offset }
  }),
})

/** A round reads its log twice and writes it once, and all logs share the rate. It yields to a timer after each slice that it reads. */
function roundUsMax(node: Node): number {
  let bytes = 0
  for (const replica of node.replicas.values()) if (replica.mayBeCompacted) bytes += bytesOf(replica.batches)
  const throttledUs = ((3 * bytes) / node.setting('log.cleaner.io.max.bytes.per.second')) * 1_000_000
  const yieldedUs = ((2 * bytes) / node.setting('internal.log.read.bytes')) * node.options.timersLateUs
  return BACKOFFS * node.setting('log.cleaner.backoff.ms') * 1000 + throttledUs + yieldedUs
}

/** The offset up to which the log must be cleaned now, or undefined if it need not be. */
function cleanableEnd(replica: Replica, disk: DiskView, cleanedTo: number): number | undefined {
  const { minCleanableDirtyRatio, minCompactionLagMs, maxCompactionLagMs } = replica.config
  const { name, highWatermark } = replica
  // A marker that is not committed may still be truncated.
  const open = replica.transactions.find(({ markerOffset }) => markerOffset >= highWatermark)?.firstOffset
  const stable = Math.min(highWatermark, replica.flushedEnd, open ?? Infinity)
  const cleanEnd = Math.max(cleanedTo, replica.startOffset)
  const segments = disk.numbered(name, 'log')
  const stableEnd = segments.findLast(({ offset }) => offset <= stable)?.offset ?? 0
  if (stableEnd <= cleanEnd) return undefined
  const youngMs = replica.node.wallMs - minCompactionLagMs
  let dirtyBytes = 0
  let bytes = 0
  let end = 0
  let isOverdue = false
  for (let index = 0; segments[index]!.offset < stableEnd; index++) {
    const { offset, name: file } = segments[index]!
    const next = segments[index + 1]!.offset
    const isDirty = next > cleanEnd
    if (isDirty) {
      // Producers have clocks of their own, so the newest record need not be the last.
      const held = replica.batchesBetween(offset, next)
      if (held.length === 0 || held.some(({ header }) => header.maxTimestamp > youngMs)) break
    }
    const content = disk.read(name, file)
    const size = content?.length ?? 0
    const firstMs = isDirty && size > 0 ? batchMaxTimestamp(content!, 0) : -1
    isOverdue ||= firstMs > 0 && firstMs < replica.node.wallMs - maxCompactionLagMs
    bytes += size
    if (isDirty) dirtyBytes += size
    end = next
  }
  return isOverdue || (dirtyBytes > 0 && dirtyBytes / bytes > minCleanableDirtyRatio) ? end : undefined
}
