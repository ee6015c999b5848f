import { bytesOf, firstBatchFrom } from '../../facts/batch.ts'
import { type FileName, firstFileFrom } from '../../facts/listing.ts'
import { hasPolicy } from '../../model/metadata/settings.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { checkEach, guarantee } from '../invariant.ts'
import { Waits } from './waits.ts'

/** One check may only flush a segment, a later one moves the log start offset, and a third removes the files. */
const CHECKS = 4

export const expiredRecordsGo = guarantee<Waits>('L7 expired records go', {
  statement:
    'Segments beyond the retention limits are deleted within a few retention checks, also on a full disk as long as the reserve lasts.',
  source: 'Kafka documentation, retention.ms and retention.bytes',
  scope: 'node',
  initial: () => new Waits(['process', 'disk']),
  on: {
    NodeTick(waits, fact, model) {
      const node = model.node(fact.node)
      if (node.isOutOfSpace) return undefined
      const boundUs = CHECKS * node.setting('log.retention.check.interval.ms') * 1000 + node.slackUs
      const disk = node.disk()
      return checkEach(node.replicas.values(), (replica) => {
        const { name: partition, log, startOffset: offset } = replica
        if (log === undefined || replica.endOffset === 0) return undefined
        const segments = disk.numbered(partition, 'log')
        const due = expiredEnd(replica, segments)
        // Each move of the start is progress: a follower may copy expired records as fast as it deletes them.
        if (due !== undefined && waits.measure(model, node, `${log.key}/${offset}`) > boundUs) {
          return {
            message: `${partition} still starts at ${offset}, although its records below ${due} exceed the retention limits`,
            partition,
            offset,
          }
        }
        const isLeft = (segments[1]?.offset ?? Infinity) <= offset
        if (!isLeft || waits.measure(model, node, `${log.key}/${segments[0]!.offset}/files`) <= boundUs)
          return due !== undefined || undefined
        return {
          message: `${partition} starts at ${offset}, but its segment ${segments[0]!.offset} is still on disk`,
          partition,
          offset,
        }
      })
    },
  },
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
  // Records without a timestamp expire by the time of their file, and the size of a compacted log is unknown here.
  if (retentionMs >= 0 && newestMs >= 0 && newestMs < node.wallMs - retentionMs) return end
  if (retentionBytes < 0 || at === from || replica.mayBeCompacted) return undefined
  return bytesOf(batches.slice(at)) >= retentionBytes ? end : undefined
}
