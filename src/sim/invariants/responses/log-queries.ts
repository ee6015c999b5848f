/** What a replica's batches imply for the requests that read it. Nothing here uses the broker's indexes or caches. */

import { type BatchHeader, batchBytes, readBatchHeader } from '../../../protocol/record-batch.ts'
import type { Batch } from '../../facts/batch.ts'
import type { Replica } from '../../model/nodes/node.ts'
import type { ReplicaBefore } from './intervals.ts'

/** The batches that end at or above the offset, as compaction has left them. Undefined while segments are being swapped. */
export function storedBatches(replica: Replica, offset: number): readonly Batch[] | undefined {
  if (!replica.wasCleaned) return replica.batchesFrom(offset)
  return replica.isSwapping ? undefined : replica.batchesOnDisk(offset)
}

/**
 * The range of the last stable offset during a request. It is the first offset of a transaction whose marker is not committed, but
 * after a restart, a broker takes every ended transaction as stable. It stays within the log.
 */
export function stableOffsets(before: ReplicaBefore, highWatermark = before.replica.highWatermark): [number, number] {
  const { transactions, startOffset, endOffset } = before.replica
  const firstOpen = (end: number) => transactions.find((one) => one.markerOffset >= end)?.firstOffset ?? Infinity
  const least = Math.min(before.highWatermark, Math.max(firstOpen(before.highWatermark), before.startOffset))
  return [least, Math.min(highWatermark, Math.max(firstOpen(endOffset), startOffset))]
}

/**
 * What a leader may return as the end of an epoch that is not above its own. Compaction and epochs without records leave some
 * freedom. `mostEpoch` is below the requested epoch if the leader has never had that one.
 */
export function endOfEpoch(before: ReplicaBefore, epoch: number) {
  const { batches, startOffset, endOffset, epochsLed, epochsLost } = before.replica
  if (epoch === before.leaderEpoch)
    return { leastEpoch: epoch, mostEpoch: epoch, leastOffset: before.endOffset, mostOffset: endOffset }
  const last = batches.findLast(({ header }) => header.leaderEpoch <= epoch)?.header
  const next = batches.find(({ header }) => header.leaderEpoch > epoch)?.header
  const isInLog = last !== undefined && last.lastOffset >= startOffset
  const withoutBatches = [...epochsLed, ...epochsLost].filter((each) => each <= epoch)
  return {
    leastEpoch: isInLog ? last.leaderEpoch : 0,
    // An epoch that is older than all of the log is returned as it was asked for.
    mostEpoch: isInLog ? Math.max(last.leaderEpoch, ...withoutBatches) : epoch,
    leastOffset: Math.max((last?.lastOffset ?? -1) + 1, before.startOffset),
    mostOffset: Math.max(next?.baseOffset ?? endOffset, startOffset),
  }
}

/** Whether a batch of this size may be too large for the log. */
export function mayNotFit({ recentConfigs }: Replica, bytes: number): boolean {
  return recentConfigs.some(({ maxMessageBytes, segmentBytes }) => Math.min(maxMessageBytes, segmentBytes) < bytes)
}

export function headersIn(records: Uint8Array | null): readonly BatchHeader[] {
  return batchesIn(records).map((bytes) => readBatchHeader(bytes, 0))
}

export function batchesIn(records: Uint8Array | null | undefined): readonly Uint8Array[] {
  const batches: Uint8Array[] = []
  for (let at = 0; records && at < records.length; at += batchBytes(records, at))
    batches.push(records.subarray(at, at + batchBytes(records, at)))
  return batches
}
