import type { Replica } from '../../model/nodes/replica.ts'
import type { Invariant } from '../invariant.ts'

/** The state has the base offset of each replica's last deleted segment. S22 covers the metadata log. */
export const retention: Invariant<Map<Replica, number>> = {
  name: 'S1 retention deletes what it may',
  statement:
    'A log deletes only committed records, and only if its retention limits or a DeleteRecords request allow it. Only a crash can undo that, and only while the files exist.',
  source: 'Kafka documentation, retention.ms and retention.bytes',
  scope: 'node',
  initial: () => new Map(),
  on: {
    LogStartMoved(_, { replica, startOffset: offset }, model) {
      if (replica.isMetadata) return
      const deleted = `${replica.name} deleted records up to ${offset}`
      if (offset > replica.highWatermark) return { message: `${deleted}, above the high watermark`, offset }
      // Another replica has released these records already.
      if (offset <= (replica.log?.startOffset ?? 0)) return true
      return (
        model.deletionReasons.of(replica, offset) !== undefined || { message: `${deleted} that it must keep`, offset }
      )
    },
    SegmentDeleted: (deleted, { replica, baseOffset }) => void deleted.set(replica, baseOffset),
    LogLoaded(deleted, { replica, startOffset: offset }) {
      if (replica.isMetadata) return
      const { name, startOffset: before, node } = replica
      const segment = deleted.get(replica) ?? -1
      if (offset <= segment) {
        return {
          message: `${name} was loaded with log start offset ${offset}, although segment ${segment} was removed`,
          offset,
        }
      }
      if (node.lastEnd !== 'clean' || offset >= before) return
      return {
        message: `${name} had log start offset ${before} before a clean shutdown and ${offset} after it`,
        offset,
      }
    },
  },
}
