import { batchDeleteHorizon } from '../../../protocol/record-batch.ts'
import { abortedBatches } from '../../facts/last-records.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { checkEach, innerCheck } from '../invariant.ts'

/** The state has the wall time at which the last cleaning of each replica began, if no other replica could hold tombstones back. */
export const compactionRemoves = innerCheck<Map<Replica, number>>('S19 compaction removes what is obsolete', {
  statement:
    'Below the offset up to which a log is cleaned, each key has one record, no aborted record remains, and each tombstone has a delete horizon that has not passed.',
  source: 'Kafka documentation, Log Compaction; KIP-534',
  scope: 'node',
  initial: () => new Map(),
  on: {
    CleaningBegun(begunMs, { replica, removesTombstones }, model) {
      begunMs.set(replica, removesTombstones ? replica.node.wallMs : -Infinity)
      if (removesTombstones || !areAllInSync(model, replica)) return undefined
      return `the cleaner keeps the expired tombstones of ${replica.name}, although every replica is in sync`
    },
    LogCleaned(begunMs, { replica, endOffset }) {
      const { name, startOffset } = replica
      const aborted = abortedBatches(replica.batches)
      const offsets = new Map<string | undefined, number>()
      const left = replica.batchesOnDisk().flatMap(({ records }) => records)
      return checkEach(left, ({ offset, key, isTombstone, batch }) => {
        if (batch.header.isControl || offset < startOffset || offset >= endOffset) return undefined
        const kept = (what: string, at = offset) => ({
          message: `${name} is cleaned up to ${endOffset}, but still has ${what}`,
          offset: at,
        })
        const earlier = offsets.get(key)
        offsets.set(key, offset)
        if (key === undefined) return kept(`the record without a key at ${offset}`)
        if (aborted.has(batch.header.baseOffset)) return kept(`the aborted record at ${offset}`)
        if (earlier !== undefined) return kept(`offset ${earlier}, which offset ${offset} replaces`, earlier)
        if (!isTombstone) return true
        const horizonMs = batchDeleteHorizon(batch.bytes, 0)
        if (horizonMs === undefined) return kept(`the tombstone at ${offset} without a delete horizon`)
        // A horizon that this round has set may equal the time at which it began.
        return (
          horizonMs >= (begunMs.get(replica) ?? -Infinity) ||
          kept(`the tombstone at ${offset}, whose delete horizon has passed`)
        )
      })
    },
  },
})

/** Whether the node must know that all replicas are in the ISR. Its image may be ahead of what it has reported. */
function areAllInSync({ metadataHistory, leaderships }: Model, replica: Replica): boolean {
  const { log, node, role } = replica
  if (log === undefined || role === 'none') return false
  return metadataHistory.since(node.imageEnd).every(({ partitions }) => {
    const partition = partitions.get(log.key)
    const adopted = role === 'leader' ? (leaderships.of(replica)?.isr ?? []) : partition?.isr
    return partition?.replicas.every((id) => partition.isr.includes(id) && adopted?.includes(id)) === true
  })
}
