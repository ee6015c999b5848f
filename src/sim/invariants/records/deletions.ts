import { errorCode } from '../../../protocol/errors.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { isShareStatePartition } from '../../model/queues/state-log.ts'
import { guarantee } from '../invariant.ts'

/** `deleted` has the base offset of each replica's last deleted segment. S22 covers the metadata log. */
export const retention = guarantee('S1 retention deletes what it may', {
  statement:
    'A log deletes only committed records, and only if its retention limits or a DeleteRecords request allow it. Only an unclean shutdown can undo that, and only while the files exist.',
  source: 'Kafka documentation, retention.ms and retention.bytes',
  scope: 'node',
  initial: () => ({ deleted: new Map<Replica, number>(), wasStopIncomplete: false }),
  LogStartMoved(_, { replica, startOffset: offset }, model) {
    if (replica.isMetadata) return
    const deleted = `${replica.name} deleted records up to ${offset}`
    if (offset > replica.highWatermark) return { message: `${deleted}, above the high watermark`, offset }
    // Another replica has released these records already.
    if (offset <= (replica.log?.startOffset ?? 0)) return true
    const excuse = isShareStatePartition(replica.name) ? 'pruned share state' : 'deleted records'
    if (model.isExcused(excuse, model.deletionReasons.of(replica, offset) !== undefined)) return true
    return { message: `${deleted} that it must keep`, offset }
  },
  SegmentDeleted: ({ deleted }, { replica, baseOffset }) => void deleted.set(replica, baseOffset),
  BrokerStopped(state, { node: id }, model) {
    const node = model.node(id)
    state.wasStopIncomplete = node.wasFullSince(node.previousEndUs) && !node.hasCleanMarker
  },
  LogLoaded({ deleted, wasStopIncomplete }, { replica, startOffset: offset }, { isExcused }) {
    if (replica.isMetadata) return
    const { name, startOffset: before, node } = replica
    const segment = deleted.get(replica) ?? -1
    if (offset <= segment) {
      const message = `${name} was loaded with log start offset ${offset}, although segment ${segment} was removed`
      return { message, offset }
    }
    if (node.lastEnd !== 'clean' || offset >= before) return
    if (isExcused('an unclean stop on a full disk', wasStopIncomplete)) return
    const message = `${name} had log start offset ${before} before a clean shutdown and ${offset} after it`
    return { message, offset }
  },
})

/** The state has the highest log start offset that the replica has acknowledged. */
export const deletionsLast = guarantee('S1 deletions last', {
  statement:
    'An acknowledged DeleteRecords request has deleted all that it asked for, and no crash brings those records back.',
  source: 'KIP-107; durability contract',
  scope: 'replica',
  initial: () => ({ least: 0 }),
  RecordsDeleted(state, { replica: { name, startOffset }, errorCode: code, requestedOffset, lowWatermark: offset }) {
    if (code !== errorCode.NONE) return
    state.least = Math.max(state.least, offset)
    const returned = `DeleteRecords for ${name} returned the log start offset ${offset}`
    if (offset > startOffset) return { message: `${returned}, but the log starts at ${startOffset}`, offset }
    if (offset >= requestedOffset) return true
    return { message: `${returned}, but the request was for offset ${requestedOffset}`, offset }
  },
  LogLoaded({ least }, { replica, startOffset: offset }) {
    const message = `${replica.name} was loaded with log start offset ${offset}, although the deletion of records below ${least} was acknowledged`
    if (offset < least) return { message, offset }
    return least > 0 || undefined
  },
})
