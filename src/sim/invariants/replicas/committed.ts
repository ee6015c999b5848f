import { ACKS, SPECIAL_TIMESTAMP } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { batchBaseOffset, batchBytes, batchLastOffset, batchRecordCount } from '../../../protocol/record-batch.ts'
import { firstBatchFrom, sameBatch } from '../../facts/batch.ts'
import type { AtReplica } from '../../model/facts.ts'
import { isWithdrawn } from '../../model/metadata/cluster-state.ts'
import { listed } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import type { Node, PartitionLog, Replica } from '../../model/nodes/node.ts'
import { checkEach, guarantee, type Outcome, type Problem, protocolRule } from '../invariant.ts'
import { isBeingRepaired } from './damage.ts'

export const leadersHaveWhatIsCommitted = guarantee('S1 leaders have what is committed', {
  statement: 'A new leader has every record that was committed in earlier epochs.',
  source: 'KIP-101; KIP-966',
  ReplicaRoleChanged(_, { replica: { log, node, endOffset: offset }, role, leaderEpoch }) {
    const committed = role === 'leader' ? (log?.committedBefore(leaderEpoch) ?? 0) : 0
    if (offset >= committed) return committed > 0 || undefined
    const message = `${node.name} leads ${log!.name} in epoch ${leaderEpoch} with a log that ends at ${offset}, but offsets below ${committed} are committed`
    return { message, offset }
  },
})

/** The state has the offset up to which each replica has been compared with the committed log. */
export const committedRecordsStay = guarantee<Map<Replica, number>>('S2 committed records stay', {
  statement:
    "Below its high watermark, every replica has exactly the committed records. No replica truncates a committed record, unless compaction has removed it before its leader's first batch, a later leader has committed it without that replica, or that replica is damaged and cannot be elected.",
  source: 'KIP-101; KIP-279',
  initial: () => new Map(),
  HighWatermarkMoved: checkCovered,
  ReplicaRoleChanged: (compared, fact) => (fact.role === 'none' ? undefined : checkCovered(compared, fact)),
  LogLoaded: shorten,
  LogMissing: shorten,
  LogTruncated(compared, fact, model) {
    const { replica, endOffset } = fact
    const { log, node } = replica
    shorten(compared, fact)
    if (log === undefined || isBeingRepaired(replica)) return
    // The leader that asked for the truncation may have been replaced since.
    const leaders = log.replicas.filter((other) => other !== replica && other.epochsLed.has(replica.leaderEpoch))
    const lost = replica
      .batchesFrom(endOffset)
      .find((batch) => log.fateOf(batch) === 'committed' && !leaders.some((one) => log.isCompactedAway(batch, one)))
    if (lost === undefined || isCommittedWithout(replica, log, lost.header.baseOffset, model)) return true
    const { baseOffset: offset, leaderEpoch } = lost.header
    const message = `${node.name} truncated ${log.name} to ${endOffset} and removed the record of epoch ${leaderEpoch} at ${offset}, but offsets below ${log.endOffset} are committed`
    return { message, offset }
  },
})

/** A follower outside the ISR and the ELR may still obey a deposed leader, while a later one commits what that leader lacks. Under a design, any follower may. */
function isCommittedWithout({ node, leaderEpoch }: Replica, log: PartitionLog, offset: number, model: Model): boolean {
  const { isr = [], elr = [] } = log.partition ?? {}
  const isAwaited = !model.isOfDesign && (isr.includes(node.id) || elr.includes(node.id))
  return offset >= log.committedBefore(leaderEpoch + 1) && !isAwaited
}

function shorten(compared: Map<Replica, number>, { replica, endOffset = 0 }: AtReplica & { endOffset?: number }): void {
  compared.set(replica, Math.min(compared.get(replica) ?? 0, endOffset))
}

function checkCovered(compared: Map<Replica, number>, fact: AtReplica & { readonly highWatermark: number }): Outcome {
  const { replica, highWatermark } = fact
  const { log, node, batches } = replica
  if (log === undefined) return undefined
  const from = compared.get(replica) ?? 0
  const to = Math.min(highWatermark, log.endOffset)
  compared.set(replica, Math.max(from, to))
  return checkEach(batches.slice(firstBatchFrom(batches, from), firstBatchFrom(batches, to)), (batch) => {
    const { baseOffset: offset, leaderEpoch } = batch.header
    const committed = log.batchAt(offset)
    if (committed === undefined || log.holds(batch)) return true
    const message = `${node.name} has a record of epoch ${leaderEpoch} at offset ${offset} of ${log.name}, below its high watermark ${highWatermark}, but a different record is committed there, of epoch ${committed.header.leaderEpoch}`
    return { message, offset }
  })
}

export const inSyncReplicasHaveWhatIsCommitted = protocolRule('S3 in-sync replicas have what is committed', {
  statement:
    'Every replica that could be elected has all committed records: those in the ISR, the eligible ones, and those that a request in flight would add.',
  source: 'KAFKA-7128; KIP-903; KIP-966',
  IsrChangeAsked: (_, { replica: { log }, partitionEpoch, isr }, model) =>
    log && checkAll(model, log, model.isrProposals.addedBy(log, partitionEpoch, isr), 'proposed for the ISR'),
  PartitionSettled(_, { log, partition: { replicas, isr, elr } }, model) {
    if (replicas.length === 1) return
    const candidates = [
      [isr, 'in sync'],
      [elr, 'eligible to lead'],
      [model.isrProposals.joining(log), 'still proposed for the ISR'],
    ] as const
    return checkEach(candidates, ([nodes, as]) => checkAll(model, log, nodes, as))
  },
})

/** The controller refuses to add a withdrawn replica. */
function checkAll(model: Model, log: PartitionLog, named: readonly number[], as: string): Outcome {
  const { partition } = log
  const nodes = named.filter((id) => partition === undefined || !isWithdrawn(partition, id))
  const { endOffset, name } = log
  return checkEach(nodes, (node) => {
    if (endOffset === 0) return undefined
    const replica = log.replicaAt(node)
    const end = replica?.endOffset ?? 0
    // A batch that retention deleted before the replica or the leader had it cannot be compared.
    const last = log.batchAt(endOffset - 1) && replica?.batchAt(endOffset - 1)
    if (end >= endOffset && (last === undefined || log.holds(last))) return true
    if (model.isExcused('an in-sync replica without some records', model.lossWindows.isUndetected(log, node)))
      return undefined
    const seen = end >= endOffset ? `has a different record at ${endOffset - 1}` : `has records only up to ${end}`
    const message = `${model.node(node).name} is ${as} in ${name} but ${seen}; offsets below ${endOffset} are committed, and it could become the leader`
    return { message, offset: Math.min(end, endOffset - 1) }
  })
}

export const acknowledgedByEnough = guarantee('S4 acknowledged by enough replicas', {
  statement:
    'A batch that is acknowledged with acks=all is committed, and at least min.insync.replicas replicas have received it.',
  source: 'Kafka documentation, min.insync.replicas; KIP-966',
  Produced(_, { replica, acks, errorCode: code, baseOffset: offset, sent }, model) {
    const { log, node } = replica
    if (log === undefined || acks !== ACKS.all || code !== errorCode.NONE || offset < 0) return
    const acknowledged = `${node.name} acknowledged offset ${offset} of ${log.name} with acks=all`
    if (offset + batchRecordCount(sent, 0) > log.endOffset) {
      return { message: `${acknowledged}, but only offsets below ${log.endOffset} are committed`, offset }
    }
    const batch = log.batchAt(offset)
    // A retry is acknowledged even if its batch has been released, and replicas that joined since never had it.
    if (batch === undefined || log.partition === undefined || log.fateOf(batch) !== 'committed') return
    const hadIt = (id: number) => {
      const held = log.replicaAt(id)?.batchAt(offset)
      return (held !== undefined && log.holds(held)) || model.lossWindows.mayHaveLost(log, id, offset)
    }
    // A follower that a reassignment has removed counts until the leader learns of that. Its log may be deleted already.
    const { isr = [], fetches } = model.leaderships.of(replica) ?? {}
    const removed = isr.filter((id) => !log.isAssignedTo(id) && (fetches?.get(id)?.offset ?? -1) > offset)
    const counted = [...log.partition.replicas.filter(hadIt), ...removed]
    if (counted.length >= log.minInSync) return true
    const message = `${acknowledged}; min.insync.replicas requires ${log.minInSync} replicas, but only ${counted.length} have it (${listed(counted)})`
    return { message, offset }
  },
})

export const shownIsCommitted = guarantee('S9 shown is committed', {
  statement:
    "Leaders and followers show consumers only committed records and offsets. A follower's high watermark never passes its leader's.",
  source: 'KIP-392; KAFKA-14704; KIP-207',
  HighWatermarkMoved(_, { replica: { log, node, role }, highWatermark: offset }) {
    if (log === undefined || role === 'leader' || offset <= log.endOffset) return
    const message = `${node.name}, a follower of ${log.name}, has the high watermark ${offset}, but no leader has committed more than ${log.endOffset}`
    return { message, offset }
  },
  Fetched(_, { replica, highWatermark, records }) {
    const { log, node } = replica
    if (log === undefined) return
    if (highWatermark > log.endOffset) return uncommitted(node, log, `reported ${highWatermark} as its high watermark`)
    for (let at = 0; at < records.length; at += batchBytes(records, at)) {
      const offset = batchBaseOffset(records, at)
      const lastOffset = batchLastOffset(records, at)
      if (lastOffset >= log.endOffset) return uncommitted(node, log, `showed a consumer the record at ${lastOffset}`)
      const committed = log.batchAt(offset)
      // S5 has compared the served bytes with the replica's batch.
      if (committed === undefined || committed === replica.batchAt(offset)) continue
      if (sameBatch(committed.bytes, records.subarray(at, at + batchBytes(records, at)))) continue
      const message = `${node.name} showed a consumer a record at offset ${offset} of ${log.name}, but a different record is committed there, of epoch ${committed.header.leaderEpoch}`
      return { message, offset }
    }
    return records.length > 0 || undefined
  },
  OffsetListed(_, { replica: { log, node }, errorCode: code, requestedTimestamp, offset }) {
    if (log === undefined || code !== errorCode.NONE || requestedTimestamp !== SPECIAL_TIMESTAMP.latest) return
    return offset <= log.endOffset || uncommitted(node, log, `reported ${offset} as its latest offset`)
  },
})

function uncommitted(node: Node, { name, endOffset }: PartitionLog, what: string): Problem {
  const message = `${node.name} ${what} in ${name}, but only offsets below ${endOffset} are committed`
  return { message, offset: endOffset }
}
