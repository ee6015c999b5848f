import { firstBatchFrom } from '../../facts/batch.ts'
import type { FactOf } from '../../model/facts.ts'
import type { PartitionLog, Replica } from '../../model/nodes/node.ts'
import { checkEach, guarantee, type Outcome } from '../invariant.ts'

/** The state has the offset up to which each replica has been compared with the committed log. */
export const committedRecordsStay = guarantee<Map<Replica, number>>('S2 committed records stay', {
  statement:
    "Below its high watermark, every replica has exactly the committed records. No replica truncates a committed record, unless compaction has removed it before its leader's first batch, or a later leader has committed it without that replica.",
  source: 'KIP-101; KIP-279',
  initial: () => new Map(),
  on: {
    HighWatermarkMoved: checkCovered,
    ReplicaRoleChanged: (compared, fact) => (fact.role === 'none' ? undefined : checkCovered(compared, fact)),
    LogLoaded: (compared, { replica, endOffset }) => shorten(compared, replica, endOffset),
    LogMissing: (compared, { replica }) => shorten(compared, replica, 0),
    LogTruncated(compared, { replica, endOffset }) {
      const { log, node } = replica
      shorten(compared, replica, endOffset)
      if (log === undefined) return
      // The leader that asked for the truncation may have been replaced since.
      const leaders = log.replicas.filter((other) => other !== replica && other.epochsLed.has(replica.leaderEpoch))
      const lost = replica
        .batchesFrom(endOffset)
        .find((batch) => log.fateOf(batch) === 'committed' && !leaders.some((one) => log.isCompactedAway(batch, one)))
      if (lost === undefined || isCommittedWithout(replica, log, lost.header.baseOffset)) return true
      const { baseOffset: offset, leaderEpoch } = lost.header
      const message = `${node.name} truncated ${log.name} to ${endOffset} and removed the record of epoch ${leaderEpoch} at ${offset}, but offsets below ${log.endOffset} are committed`
      return { message, offset }
    },
  },
})

/** A follower outside the ISR and the ELR may still obey a deposed leader, while a later one commits what that leader lacks. */
function isCommittedWithout({ node, leaderEpoch }: Replica, log: PartitionLog, offset: number): boolean {
  const { isr = [], elr = [] } = log.partition ?? {}
  return offset >= log.committedBefore(leaderEpoch + 1) && !isr.includes(node.id) && !elr.includes(node.id)
}

function shorten(compared: Map<Replica, number>, replica: Replica, endOffset: number): void {
  compared.set(replica, Math.min(compared.get(replica) ?? 0, endOffset))
}

function checkCovered(
  compared: Map<Replica, number>,
  { replica, highWatermark }: FactOf<'HighWatermarkMoved' | 'ReplicaRoleChanged'>,
): Outcome {
  const { log, node, batches } = replica
  if (log === undefined) return undefined
  const [from, to] = [compared.get(replica) ?? 0, Math.min(highWatermark, log.endOffset)]
  compared.set(replica, Math.max(from, to))
  return checkEach(batches.slice(firstBatchFrom(batches, from), firstBatchFrom(batches, to)), (batch) => {
    const { baseOffset: offset, leaderEpoch } = batch.header
    const committed = log.batchAt(offset)
    if (committed === undefined || log.holds(batch)) return true
    const message = `${node.name} has a record of epoch ${leaderEpoch} at offset ${offset} of ${log.name}, below its high watermark ${highWatermark}, but a different record is committed there, of epoch ${committed.header.leaderEpoch}`
    return { message, offset }
  })
}
