/** What a replica's batches imply for the requests that read it. Nothing here uses the broker's indexes or caches. */

import type { Batch } from '../../../facts/batch.ts'
import type { Replica } from '../../../model/nodes/node.ts'

/** The batches that end at or above the offset, as compaction has left them. Undefined while segments are being swapped. */
export function storedBatches(replica: Replica, offset: number): readonly Batch[] | undefined {
  if (!replica.wasCleaned) return replica.batchesFrom(offset)
  return replica.isSwapping ? undefined : replica.batchesOnDisk(offset)
}

/**
 * The last stable offset for a high watermark: the first offset of a transaction whose marker is not below `markersEnd`.
 * It stays within the log.
 */
export function lastStableOffset(
  replica: Replica,
  startOffset: number,
  highWatermark: number,
  markersEnd = highWatermark,
): number {
  const first =
    replica.transactions.find(({ markerOffset }) => markerOffset >= markersEnd)?.firstOffset ?? highWatermark
  return Math.min(highWatermark, Math.max(first, startOffset))
}

/** What a leader may return as the end of an epoch. Compaction and epochs without records leave some freedom. */
export interface EpochEnd {
  readonly leastEpoch: number
  /** Below the requested epoch if the leader has never had that one. */
  readonly mostEpoch: number
  readonly leastOffset: number
  readonly mostOffset: number
}

/** `before` is the leader at the beginning of the request. `epoch` must not be above its own. */
export function endOfEpoch(
  replica: Replica,
  epoch: number,
  before: Pick<Replica, 'endOffset' | 'leaderEpoch'>,
): EpochEnd {
  const { batches, startOffset, endOffset } = replica
  if (epoch === before.leaderEpoch)
    return { leastEpoch: epoch, mostEpoch: epoch, leastOffset: before.endOffset, mostOffset: endOffset }
  const last = batches.findLast(({ header }) => header.leaderEpoch <= epoch)?.header
  const next = batches.find(({ header }) => header.leaderEpoch > epoch)?.header
  const isInLog = last !== undefined && last.lastOffset >= startOffset
  const withoutBatches = [...replica.epochsLed, ...replica.epochsLost].filter((each) => each <= epoch)
  return {
    leastEpoch: isInLog ? last.leaderEpoch : 0,
    // An epoch that is older than all of the log is returned as it was asked for.
    mostEpoch: isInLog ? Math.max(last.leaderEpoch, ...withoutBatches) : epoch,
    leastOffset: (last?.lastOffset ?? -1) + 1,
    mostOffset: Math.max(next?.baseOffset ?? endOffset, startOffset),
  }
}

/** Whether a batch of this size may be too large for the log. */
export function mayNotFit({ recentConfigs }: Replica, bytes: number): boolean {
  return recentConfigs.some(({ maxMessageBytes, segmentBytes }) => Math.min(maxMessageBytes, segmentBytes) < bytes)
}
