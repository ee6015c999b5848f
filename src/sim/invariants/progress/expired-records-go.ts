import { hasPolicy } from '../../model/metadata/settings.ts'
import type { Replica } from '../../model/nodes/replica.ts'
import { checkEach, type Invariant } from '../invariant.ts'
import { Waits } from './waits.ts'

/** One check may only flush a segment, a later one moves the log start offset, and a third removes the files. */
const CHECKS = 4

export const expiredRecordsGo: Invariant<Waits> = {
  name: 'L7 expired records go',
  statement: 'Segments beyond the retention limits are deleted within a few retention checks, also on a full disk.',
  source: 'Kafka documentation, retention.ms and retention.bytes',
  kind: 'liveness',
  scope: 'node',
  initial: () => new Waits(['process', 'disk']),
  on: {
    NodeTick(waits, fact, model) {
      const node = model.node(fact.node)
      const boundUs = CHECKS * node.setting('log.retention.check.interval.ms') * 1000 + node.slackUs
      const disk = node.disk()
      return checkEach(node.replicas.values(), (replica) => {
        const { name: partition, log, startOffset: offset } = replica
        if (log === undefined || replica.endOffset === 0) return undefined
        const segments = disk.numbered(partition, 'log').map((file) => file.offset)
        const due = expiredEnd(replica, segments)
        // Each move of the start is progress: a follower may copy expired records as fast as it deletes them.
        if (waits.measure(model, node, `${log.key}/${offset}`, due !== undefined) > boundUs) {
          return {
            message: `${partition} still starts at ${offset}, although its records below ${due} exceed the retention limits`,
            partition,
            offset,
          }
        }
        const isLeft = (segments[1] ?? Infinity) <= offset
        if (waits.measure(model, node, `${log.key}/${segments[0]}/files`, isLeft) <= boundUs)
          return due !== undefined || undefined
        return {
          message: `${partition} starts at ${offset}, but its segment ${segments[0]} is still on disk`,
          partition,
          offset,
        }
      })
    },
  },
}

/** The end of the first segment with visible records, if it must be deleted. */
function expiredEnd(replica: Replica, segments: readonly number[]): number | undefined {
  const { config, startOffset, node } = replica
  const { retentionMs, retentionBytes } = config
  const first = segments.findLast((offset) => offset <= startOffset)
  const end = segments.find((offset) => offset > startOffset) ?? replica.endOffset
  if (!hasPolicy(config, 'delete') || first === undefined || end > replica.highWatermark || end <= startOffset)
    return undefined
  let [bytesAfter, newestMs, isEmpty] = [0, -1, true]
  for (const { header, bytes } of replica.batchesFrom(first)) {
    if (header.baseOffset >= end) bytesAfter += bytes.length
    else [newestMs, isEmpty] = [Math.max(newestMs, header.maxTimestamp), false]
  }
  // Records without a timestamp expire by the time of their file, and the size of a compacted log is unknown here.
  const isOld = retentionMs >= 0 && newestMs >= 0 && newestMs < node.wallMs - retentionMs
  const isSurplus = retentionBytes >= 0 && !isEmpty && bytesAfter >= retentionBytes && !replica.mayBeCompacted
  return isOld || isSurplus ? end : undefined
}
