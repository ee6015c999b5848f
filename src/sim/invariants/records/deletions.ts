import { errorCode } from '../../../protocol/errors.ts'
import { restoredStart } from '../../facts/log-files.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { isShareStatePartition } from '../../model/queues/state-log.ts'
import { checkEach, guarantee, type Outcome } from '../invariant.ts'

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

/** For each partition, the highest log start offset that was acknowledged. */
type Acknowledged = Map<Replica['log'], number>

export const deletionsLast = guarantee('S1 deletions last', {
  statement:
    'An acknowledged DeleteRecords request has deleted all that it asked for. No replica that leads the partition, or could be elected cleanly, has those records afterwards, even if it crashes.',
  source: 'KIP-107; durability contract',
  initial: (): Acknowledged => new Map(),
  RecordsDeleted(acknowledged, { replica, errorCode: code, requestedOffset, lowWatermark: offset }) {
    if (code !== errorCode.NONE) return
    const { name, log, startOffset } = replica
    acknowledged.set(log, Math.max(acknowledged.get(log) ?? 0, offset))
    const returned = `DeleteRecords for ${name} returned the log start offset ${offset}`
    if (offset > startOffset) return { message: `${returned}, but the log starts at ${startOffset}`, offset }
    if (offset >= requestedOffset) return checkCandidates(acknowledged, replica) ?? true
    return { message: `${returned}, but the request was for offset ${requestedOffset}`, offset }
  },
  // Each new leader adopts an ISR too.
  IsrAdopted: (acknowledged, { replica }) => checkCandidates(acknowledged, replica),
})

function checkCandidates(acknowledged: Acknowledged, { log, name }: Replica): Outcome {
  const least = acknowledged.get(log)
  if (!least || log?.partition === undefined) return undefined
  const { isr, elr, leader } = log.partition
  return checkEach([...isr, ...elr], (id) => {
    const replica = log.replicaAt(id)
    if (replica === undefined) return undefined
    const offset = Math.min(replica.startOffset, restoredStart(replica.node.disk(), name))
    if (offset >= least) return true
    const starts =
      replica.startOffset < least ? `starts at ${replica.startOffset}` : `would start at ${offset} after a crash`
    const role = id === leader ? 'leads' : 'could be elected'
    const message = `the deletion of ${name} below ${least} was acknowledged, but node ${id} ${role}, and its log ${starts}`
    return { message, offset }
  })
}
