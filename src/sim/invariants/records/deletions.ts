import { START_OFFSETS } from '../../../broker/log/directory/file-names.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { restoredStart } from '../../facts/log-files.ts'
import type { Model } from '../../model/model.ts'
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
  LogLoaded({ deleted, wasStopIncomplete }, { replica, startOffset: offset }, model) {
    if (replica.isMetadata) return
    const { name, startOffset: before, node } = replica
    const segment = deleted.get(replica) ?? -1
    if (offset <= segment) {
      if (model.isExcused('files with a flipped bit', node.rot.hidesStartOffsets)) return void deleted.delete(replica)
      const message = `${name} was loaded with log start offset ${offset}, although segment ${segment} was removed`
      return { message, offset }
    }
    if (node.lastEnd !== 'clean' || offset >= before) return
    if (model.isExcused('an unclean stop on a full disk', wasStopIncomplete)) return
    if (model.isExcused('files with a flipped bit', node.rot.hidesStartOffsets)) return
    const message = `${name} had log start offset ${before} before a clean shutdown and ${offset} after it`
    return { message, offset }
  },
})

/** The highest log start offset that was acknowledged, for each partition and for each replica that has responded. */
type Acknowledged = Map<Replica['log'] | Replica, number>

export const deletionsLast = guarantee('S1 deletions last', {
  statement:
    'An acknowledged DeleteRecords request has deleted all that it asked for. No replica that leads the partition, or could be elected cleanly, has those records afterwards, even if it crashes.',
  source: 'KIP-107; durability contract',
  initial: (): Acknowledged => new Map(),
  RecordsDeleted(acknowledged, { replica, errorCode: code, requestedOffset, lowWatermark: offset }, model) {
    if (code !== errorCode.NONE) return
    const { name, log, startOffset } = replica
    for (const key of [log, replica]) acknowledged.set(key, Math.max(acknowledged.get(key) ?? 0, offset))
    const returned = `DeleteRecords for ${name} returned the log start offset ${offset}`
    if (offset > startOffset) return { message: `${returned}, but the log starts at ${startOffset}`, offset }
    if (offset >= requestedOffset) return checkCandidates(acknowledged, replica, model) ?? true
    return { message: `${returned}, but the request was for offset ${requestedOffset}`, offset }
  },
  LogLoaded(acknowledged, { replica, startOffset: offset }, model) {
    for (const key of replica.node.rot.hidesStartOffsets ? [replica, replica.log] : [])
      if (model.isExcused('files with a flipped bit', offset < (acknowledged.get(key) ?? 0)))
        acknowledged.set(key, offset)
    const least = acknowledged.get(replica) ?? 0
    const message = `${replica.name} was loaded with log start offset ${offset}, although the deletion of records below ${least} was acknowledged`
    return offset < least ? { message, offset } : least > 0 || undefined
  },
  IsrChangeAsked(acknowledged, { replica, isr }, { leaderships }) {
    const least = acknowledged.get(replica.log)
    if (!least || replica.leaderEpoch !== replica.log?.partition?.leaderEpoch) return undefined
    const leadership = leaderships.of(replica)
    return checkEach(isr, ({ brokerId: id }) => {
      const offset = leadership?.fetches.get(id)?.logStartOffset
      if (offset === undefined || leadership?.isr.includes(id)) return undefined
      const message = `the deletion of ${replica.name} below ${least} was acknowledged, but node ${id} is proposed for the ISR with the log start offset ${offset}`
      return offset >= least || { message, offset }
    })
  },
  // Each new leader adopts an ISR too.
  IsrAdopted: (acknowledged, { replica }, model) => checkCandidates(acknowledged, replica, model),
})

function checkCandidates(acknowledged: Acknowledged, { log, name }: Replica, { isExcused }: Model): Outcome {
  const least = acknowledged.get(log)
  if (!least || log?.partition === undefined) return undefined
  const { isr, elr, leader } = log.partition
  return checkEach([...isr, ...elr], (id) => {
    const replica = log.replicaAt(id)
    if (replica === undefined) return undefined
    const { node } = replica
    const offset = Math.min(replica.startOffset, restoredStart(node.disk(), name, node.rot.isNewIn(START_OFFSETS)))
    if (offset >= least) return true
    const isUnreadable = replica.startOffset >= least && node.rot.hidesStartOffsets
    if (isExcused('files with a flipped bit', isUnreadable)) return undefined
    const starts =
      replica.startOffset < least ? `starts at ${replica.startOffset}` : `would start at ${offset} after a crash`
    const role = id === leader ? 'leads' : 'could be elected'
    const message = `the deletion of ${name} below ${least} was acknowledged, but node ${id} ${role}, and its log ${starts}`
    return { message, offset }
  })
}
