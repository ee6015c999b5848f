import { batchDeleteHorizon } from '../../../protocol/record-batch.ts'
import { abortedBatches, lastRecords } from '../../facts/last-records.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { checkEach, innerCheck } from '../invariant.ts'

/** The state has the offsets of the tombstones and markers that the current cleaning of each replica must keep. */
export const tombstonesWaitForReplicas = innerCheck('S19 tombstones wait for replicas', {
  statement:
    'A cleaning that begins while a replica is out of sync keeps every marker, and every tombstone that no cleaned record of its key follows.',
  source: 'docs/internals/decisions/0022-tombstones-wait-for-replicas.md',
  scope: 'node',
  initial: () => new Map<Replica, readonly number[]>(),
  on: {
    CleaningBegun(kept, { replica, endOffset, removesTombstones }, model) {
      kept.delete(replica)
      if (model.mayRemoveDeletions(replica)) return undefined
      kept.set(replica, expiringDeletions(replica, endOffset))
      return (
        !removesTombstones ||
        `the cleaner starts to remove tombstones from ${replica.name}, although a replica is out of sync`
      )
    },
    LogTruncated: (kept, { replica }) => void kept.delete(replica),
    LogBegunAnew: (kept, { replica }) => void kept.delete(replica),
    LogCleaned(kept, { replica }) {
      const offsets = kept.get(replica)?.filter((offset) => offset >= replica.startOffset) ?? []
      if (offsets.length === 0) return undefined
      const left = new Set(replica.batchesOnDisk().flatMap(({ records }) => records.map(({ offset }) => offset)))
      return checkEach(offsets, (offset) => {
        const message = `the tombstone or marker at ${offset} of ${replica.name} was removed while a replica was out of sync`
        return left.has(offset) || { message, offset }
      })
    },
  },
})

/** Only a batch that has a delete horizon can lose its tombstones or its marker. */
function expiringDeletions(replica: Replica, endOffset: number): readonly number[] {
  const batches = replica.batchesOnDisk()
  const expiring = batches.filter(({ bytes }) => batchDeleteHorizon(bytes, 0) !== undefined)
  if (expiring.length === 0) return []
  const tombstones = [...lastRecords(batches, abortedBatches(replica.batches), endOffset).below.values()].filter(
    ({ isTombstone, batch }) => isTombstone && expiring.includes(batch),
  )
  const markers = expiring.flatMap(({ header, records }) => (header.isControl ? records : []))
  return [...markers, ...tombstones].map(({ offset }) => offset)
}
