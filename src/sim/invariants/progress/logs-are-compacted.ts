import type { DiskView } from '../../facts/disk-view.ts'
import { firstOpenOffset } from '../../facts/transactions-in.ts'
import { hasPolicy } from '../../model/metadata/settings.ts'
import type { Node } from '../../model/nodes/node.ts'
import type { Replica } from '../../model/nodes/replica.ts'
import { checkEach, type Invariant } from '../invariant.ts'
import { Waits } from './waits.ts'

/** Other logs may be dirtier, and one round may advance by a few keys only. */
const BACKOFFS = 4

export const logsAreCompacted: Invariant<{ readonly waits: Waits; readonly cleanedTo: Map<Replica, number> }> = {
  name: 'L7 logs are compacted',
  statement: 'The cleaner makes progress while a log is dirtier than min.cleanable.dirty.ratio.',
  source: 'Kafka documentation, min.cleanable.dirty.ratio',
  kind: 'liveness',
  scope: 'node',
  initial: () => ({ waits: new Waits(), cleanedTo: new Map() }),
  on: {
    LogTruncated: ({ cleanedTo }, { replica, endOffset }) =>
      void cleanedTo.set(replica, Math.min(cleanedTo.get(replica) ?? 0, endOffset)),
    LogLoaded: ({ cleanedTo }, { replica, endOffset }) =>
      void cleanedTo.set(replica, Math.min(cleanedTo.get(replica) ?? 0, endOffset)),
    LogCleaned({ waits, cleanedTo }, { replica, endOffset }) {
      cleanedTo.set(replica, endOffset)
      waits.clear()
      return true
    },
    NodeTick({ waits, cleanedTo }, fact, model) {
      const node = model.node(fact.node)
      const disk = node.disk()
      return checkEach(node.replicas.values(), (replica) => {
        const { name: partition, log } = replica
        if (log === undefined) return undefined
        const cleaned = cleanedTo.get(replica) ?? 0
        const offset = hasPolicy(replica.config, 'compact') ? cleanableEnd(replica, disk, cleaned) : undefined
        const waitedUs = waits.measure(model, node, log.key, offset !== undefined)
        if (offset === undefined || waitedUs <= roundUsMax(node)) return undefined
        return {
          message: `${partition} is compacted only up to ${cleaned}, but could be compacted up to ${offset}`,
          partition,
          offset,
        }
      })
    },
  },
}

/** A throttled round reads its log twice and writes it once, and all logs share the rate. */
function roundUsMax(node: Node): number {
  const batches = [...node.replicas.values()].flatMap((replica) => (replica.mayBeCompacted ? replica.batches : []))
  const ioBytes = 3 * batches.reduce((sum, { bytes }) => sum + bytes.length, 0)
  const throttledUs = (ioBytes / node.setting('log.cleaner.io.max.bytes.per.second')) * 1_000_000
  return BACKOFFS * node.setting('log.cleaner.backoff.ms') * 1000 + throttledUs + node.slackUs
}

/** The offset up to which the log must be cleaned now, or undefined if it need not be. */
function cleanableEnd(replica: Replica, disk: DiskView, cleanedTo: number): number | undefined {
  const { minCleanableDirtyRatio, minCompactionLagMs } = replica.config
  // A marker that is not committed may still be truncated.
  const committed = replica.batches.filter(({ header }) => header.lastOffset < replica.highWatermark)
  const stable = Math.min(replica.highWatermark, replica.flushedEnd, firstOpenOffset(committed) ?? Infinity)
  const segments = disk.numbered(replica.name, 'log')
  let [dirtyBytes, bytes, end] = [0, 0, 0]
  for (const [index, { offset, name }] of segments.entries()) {
    const next = segments[index + 1]?.offset ?? Infinity
    if (next > stable) break
    const isDirty = next > Math.max(cleanedTo, replica.startOffset)
    if (isDirty) {
      // Producers have clocks of their own, so the newest record need not be the last.
      const held = replica.batches.filter(({ header }) => header.baseOffset < next && header.baseOffset >= offset)
      if (
        held.length === 0 ||
        held.some(({ header }) => header.maxTimestamp > replica.node.wallMs - minCompactionLagMs)
      )
        break
    }
    const size = disk.read(replica.name, name)?.length ?? 0
    bytes += size
    if (isDirty) dirtyBytes += size
    end = next
  }
  return dirtyBytes > 0 && dirtyBytes / bytes > minCleanableDirtyRatio ? end : undefined
}
