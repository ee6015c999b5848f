/** Scans the batches of a log to rebuild in-memory state, such as producers and leader epochs. */

import { type EndTxnMarker, readEndTxnMarker } from '../../../protocol/control-records.ts'
import { type BatchHeader, readBatchHeader } from '../../../protocol/record-batch.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import { scanSegment } from './batch-chain.ts'
import type { Segment } from './segment.ts'

/** Visits one batch. `marker` is set if the batch ends a transaction. */
type BatchVisit<Result> = (header: BatchHeader, marker: EndTxnMarker | undefined) => Result

/** Visits every batch that holds or follows `offset`, in order. @throws {DiskError} on a read error. */
export async function walkBatches(
  world: World,
  segments: readonly Segment[],
  offset: number,
  visit: BatchVisit<void>,
): Promise<void> {
  for (const segment of segments) {
    if (segment.endOffset <= offset) continue
    await walkSegment(world, segment, Math.max(offset, segment.baseOffset), (header, marker) => {
      if (header.lastOffset >= offset) visit(header, marker)
      return true
    })
  }
}

/**
 * Visits a segment's batches, starting at the index entry at or before `offset`, until `visit` returns false. Returns
 * the position of the first batch that was rejected or not visited.
 *
 * A damaged batch ends the walk and is only noted in the segment, so that one log cannot keep a broker from starting.
 * @throws {DiskError} on a read error.
 */
export function walkSegment(
  world: World,
  segment: Segment,
  offset: number,
  visit: BatchVisit<boolean>,
): Promise<number> {
  return promised<number>(world.promises, (done) =>
    scanSegment(
      segment,
      segment.positionOf(offset).from,
      (bytes, at) => {
        const header = readBatchHeader(bytes, at)
        return visit(header, markerIn(bytes, at, header))
      },
      (error, position) => done(error?.code === 'CORRUPT' ? undefined : error, position),
    ),
  )
}

/** The transaction marker in the batch, or undefined if it has none. */
export function markerIn(bytes: Uint8Array, at: number, header: BatchHeader): EndTxnMarker | undefined {
  return header.isControl && header.producerId >= 0 ? readEndTxnMarker(bytes, at) : undefined
}
