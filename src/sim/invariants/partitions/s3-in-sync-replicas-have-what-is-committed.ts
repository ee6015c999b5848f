/**
 * S3 and S23: who may lead has everything that is committed: every replica in the committed ISR, and every eligible leader
 * replica. That is to say of an election to come what the judge of leaders would say once it was held. The same holds for a follower
 * from the moment at which its leader asks for it to join: the controller may agree and elect it before it fetches again.
 * That lasts as long as a copy of the request is in flight that the controller could accept.
 *
 * Excused is who lost it with its power, within the loss budget, until the controller registers its next life: from then on
 * it must be out, whatever it says of itself. Sources: KAFKA-7128 (an ISR joined at a high watermark that lags), KIP-903 (a
 * fetch from before a restart), KIP-966 (the last replica standing).
 */

import { sameBatch } from '../../facts/batch.ts'
import type { PartitionInvariant, PartitionJudged } from './partition-invariant.ts'
import type { ReplicatedLog } from './replicated-log.ts'

export function inSyncReplicasHaveWhatIsCommitted(): PartitionInvariant {
  return {
    name: 'S3 in-sync replicas have what is committed',
    source: 'KAFKA-7128; KIP-903; KIP-966',
    onEvent(judged, { log }, event) {
      if (event.type !== 'IsrChangeAsked' || log.endOffset === 0) return
      const { partitions, brokers } = judged.state
      const partition = partitions.get(log.key)
      // The controller refuses what names an older state of the partition, or an earlier life of a broker.
      if (partition?.partitionEpoch !== event.partitionEpoch) return
      for (const { brokerId, brokerEpoch } of event.isr) {
        const joins = !partition.isr.includes(brokerId) && brokers.get(brokerId)?.brokerEpoch === brokerEpoch
        if (joins) checkMember(judged, log, brokerId, 'proposed for the ISR')
      }
    },
    onSettled(judged, log, { replicas, isr, elr }) {
      if (replicas.length === 1 || log.endOffset === 0) return
      for (const node of isr) checkMember(judged, log, node, 'in sync')
      for (const node of elr) checkMember(judged, log, node, 'eligible to lead')
      for (const node of judged.proposedFor(log)) checkMember(judged, log, node, 'still proposed for the ISR')
    },
  }
}

function checkMember(judged: PartitionJudged, log: ReplicatedLog, node: number, as: string): void {
  const { endOffset, name, topicId } = log
  if (judged.isExcused(log, node)) return
  const ghost = judged.ghostOf(node)
  const held = ghost.partitions.get(name)
  const end = held?.topicId === topicId ? held.endOffset : 0
  const isLong = end >= endOffset
  const [last, own] = [log.batchAt(endOffset - 1), isLong ? ghost.batchAt(name, endOffset - 1) : undefined]
  // What retention has deleted at one of them cannot be compared.
  if (isLong && (last === undefined || own === undefined || own === last || sameBatch(own.bytes, last.bytes))) return
  const seen = isLong ? `has a different record at ${endOffset - 1}` : `has records only up to ${end}`
  judged.broken(
    `${judged.nameOf(node)} is ${as} in ${name} but ${seen}; offsets below ${endOffset} are committed, and it could become the leader`,
    { partition: name, offset: isLong ? endOffset - 1 : end },
  )
}
