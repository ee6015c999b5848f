import { errorCode } from '../../../protocol/errors.ts'
import { batchRecordCount } from '../../../protocol/record-batch.ts'
import { guarantee } from '../invariant.ts'

const ACKS_ALL = -1

export const acknowledgedByEnough = guarantee('S4 acknowledged by enough replicas', {
  statement:
    'A batch that is acknowledged with acks=all is committed, and at least min.insync.replicas replicas have received it.',
  source: 'Kafka documentation, min.insync.replicas; KIP-966',
  on: {
    Produced(_, { replica, acks, errorCode: code, baseOffset: offset, sent }, model) {
      const { log, node } = replica
      if (log === undefined || acks !== ACKS_ALL || code !== errorCode.NONE || offset < 0) return
      const acknowledged = `${node.name} acknowledged offset ${offset} of ${log.name} with acks=all`
      if (offset + batchRecordCount(sent, 0) > log.endOffset) {
        return { message: `${acknowledged}, but only offsets below ${log.endOffset} are committed`, offset }
      }
      const batch = log.batchAt(offset)
      // A retry is acknowledged even if its batch has been released, and replicas that joined since never had it.
      if (batch === undefined || log.partition === undefined || log.fateOf(batch) !== 'committed') return
      const holders = log.partition.replicas.filter((id) => {
        const held = log.replicaAt(id)?.batchAt(offset)
        return held !== undefined && log.holds(held)
      })
      const hadIt = (id: number) => holders.includes(id) || model.lossWindows.mayHaveLost(log, id, offset)
      // A follower that a reassignment has removed counts until the leader learns of that. Its log may be deleted already.
      const { isr = [], fetches } = model.leaderships.of(replica) ?? {}
      const removed = isr.filter((id) => !log.isAssignedTo(id) && (fetches?.get(id)?.offset ?? -1) > offset)
      const counted = [...log.partition.replicas.filter(hadIt), ...removed]
      if (counted.length >= log.replicationFactor || counted.length >= log.minInSync) return true
      const message = `${acknowledged}; min.insync.replicas requires ${log.minInSync} replicas, but only ${counted.length} have it (${counted.join(', ') || 'none'})`
      return { message, offset }
    },
  },
})
