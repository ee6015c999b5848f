/** Which records a fetch must acquire from consecutive batches. Sources: KIP-932, KIP-1206; Kafka's `SharePartition.acquire`. */

import type { DeliveredRange } from '../../../broker/observe/queue-events.ts'
import type { Batch } from '../../facts/batch.ts'
import type { LoadedQueue } from './loaded-queue.ts'

interface Demand {
  /** What is left of the request's limit. */
  readonly maxRecords: number
  readonly batchSize: number
  /** Whether limits are exact. Otherwise they are rounded up to the end of a batch. */
  readonly isStrict: boolean
}

/** The ranges of a fetch that takes nothing below `fromOffset`. */
export function selectionOf(
  loaded: LoadedQueue,
  batches: readonly Batch[],
  fromOffset: number,
  demand: Demand,
): readonly DeliveredRange[] {
  const { startOffset, endOffset, settings } = loaded
  // If nothing is in flight, the start offset will pass the offsets that are skipped first.
  const offsetLimit = Math.max(endOffset, (startOffset === endOffset ? fromOffset : startOffset) + settings.inFlightMax)
  const ranges: DeliveredRange[] = []
  let count = 0
  let countMax = demand.isStrict ? demand.maxRecords : Infinity
  let isPortioned = false
  for (const batch of batches) {
    const { baseOffset, lastOffset } = batch.header
    if (Math.max(baseOffset, startOffset) >= offsetLimit || count >= demand.maxRecords) break
    if (settings.readsCommitted && loaded.transactionOf(batch) === 'aborted') continue
    const last = demand.isStrict ? Math.min(lastOffset, offsetLimit - 1) : lastOffset
    for (let offset = Math.max(baseOffset, fromOffset); offset <= last; offset++) {
      if (loaded.stateAt(offset) !== 'available') continue
      const { count: deliveries = 0, portion = 0 } = loaded.records.get(offset) ?? {}
      const portionMax = portionFor(deliveries, portion, settings.deliveryLimit)
      if (count === 0 && portionMax !== undefined) {
        isPortioned = true
        countMax = Math.min(countMax, Math.max(1, portionMax))
      } else if (count >= countMax || portionMax === 0 || isPortioned !== (portionMax !== undefined)) return ranges
      count++
      const previous = ranges.at(-1)
      const continues = previous?.lastOffset === offset - 1 && previous.deliveryCount === deliveries + 1
      const isFull =
        continues && !demand.isStrict && offset === baseOffset && offset - previous.firstOffset >= demand.batchSize
      ranges.push({
        firstOffset: continues && !isFull ? ranges.pop()!.firstOffset : offset,
        lastOffset: offset,
        deliveryCount: deliveries + 1,
      })
    }
  }
  return ranges
}

/** Records that have used half of their deliveries go out in portions that halve each time. 0 means alone, for the last delivery. */
function portionFor(deliveries: number, firstPortion: number, limit: number): number | undefined {
  const halvings = deliveries - Math.max(2, Math.ceil(limit / 2)) + 1
  if (halvings <= 0) return undefined
  return deliveries >= limit - 1 ? 0 : Math.max(1, firstPortion >> halvings)
}
