import { CLEAN_SHUTDOWN_MARKER } from '../../../broker/log/directory/file-names.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { guarantee } from '../invariant.ts'

interface State {
  /** The base offset of each replica's last deleted segment. */
  readonly deleted: Map<Replica, number>
  /** Whether a full disk kept the last shutdown from completing. */
  wasStopIncomplete: boolean
}

/** S22 covers the metadata log. */
export const retention = guarantee<State>('S1 retention deletes what it may', {
  statement:
    'A log deletes only committed records, and only if its retention limits or a DeleteRecords request allow it. Only an unclean shutdown can undo that, and only while the files exist.',
  source: 'Kafka documentation, retention.ms and retention.bytes',
  scope: 'node',
  initial: () => ({ deleted: new Map(), wasStopIncomplete: false }),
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
    SegmentDeleted: ({ deleted }, { replica, baseOffset }) => void deleted.set(replica, baseOffset),
    BrokerStopped(state, fact, model) {
      const node = model.node(fact.node)
      state.wasStopIncomplete = node.hadFullDisk && node.disk().read('', CLEAN_SHUTDOWN_MARKER) === undefined
      return undefined
    },
    LogLoaded({ deleted, wasStopIncomplete }, { replica, startOffset: offset }) {
      if (replica.isMetadata) return
      const { name, startOffset: before, node } = replica
      const segment = deleted.get(replica) ?? -1
      if (offset <= segment) {
        return {
          message: `${name} was loaded with log start offset ${offset}, although segment ${segment} was removed`,
          offset,
        }
      }
      if (node.lastEnd !== 'clean' || wasStopIncomplete || offset >= before) return
      return {
        message: `${name} had log start offset ${before} before a clean shutdown and ${offset} after it`,
        offset,
      }
    },
  },
})
