/** Compares the records of a restored log with those of its original. */

import { areSameBytes } from '../../../../protocol/bytes.ts'
import { batchDeleteHorizon } from '../../../../protocol/record-batch.ts'
import { Batch, batchAt, sameBatch } from '../../../facts/batch.ts'
import { abortedBatches, lastRecords } from '../../../facts/last-records.ts'
import type { DiskSegment } from '../../../facts/log-files.ts'
import type { RestoredLog } from '../../../faults/backup/log-restorer.ts'
import type { StoredTransactions } from '../transaction-indexes.ts'

export function recordsProblem(restored: RestoredLog, segments: readonly DiskSegment[], stored: StoredTransactions) {
  const { original, lostFrom = Infinity, step, wasInterrupted, state } = restored
  const originals = original.batches.map((bytes) => new Batch(bytes))
  const { startOffset } = original
  const loadedEnd = Math.max(startOffset, Math.min(original.endOffset, lostFrom))
  // A truncation inside a batch removes all of it.
  const cutAt =
    step.kind === 'truncation' ? (batchAt(originals, step.offset)?.header.baseOffset ?? step.offset) : Infinity
  const leastEnd = Math.max(startOffset, Math.min(loadedEnd, cutAt))
  const kept = originals.filter(({ header }) => header.lastOffset < Math.max(leastEnd, state.endOffset))
  // A load ends at the last batch, even if a truncation ended in the gap after it.
  const isEndRight = wasInterrupted ? state.endOffset <= loadedEnd : state.endOffset === leastEnd
  if (state.startOffset !== startOffset || !isEndRight)
    return `it holds [${state.startOffset}, ${state.endOffset}), but should hold [${startOffset}, ${leastEnd})`
  if (segments.some(({ garbageBytes }) => garbageBytes > 0)) return 'a segment has bytes that are no batch'
  const found = segments.flatMap(({ batches }) => batches)
  if (step.kind === 'compaction')
    return compactionProblem(restored, kept, segments) ?? markerProblem(kept, found, stored)
  const [expected, actual] = [kept, found].map((some) => some.filter(({ header }) => header.lastOffset >= startOffset))
  const isSame =
    actual!.length === expected!.length && actual!.every(({ bytes }, at) => areSameBytes(bytes, expected![at]!.bytes))
  return isSame ? undefined : 'its segments have other batches than before'
}

/** The last committed record of each key must stay, and after a complete cleaning nothing else. */
function compactionProblem(restored: RestoredLog, before: readonly Batch[], segments: readonly DiskSegment[]) {
  const { state, wasInterrupted } = restored
  const { startOffset, cleanedTo, producers } = state
  const after = segments.flatMap(({ batches }) => batches)
  const changed = after.find(
    ({ header, bytes }) => !sameBatch(bytes, batchAt(before, header.baseOffset)?.bytes ?? after[0]!.bytes),
  )
  if (changed !== undefined) return `the batch at ${changed.header.baseOffset} has changed`
  const openFrom = producers.map(({ currentTransactionFirstOffset: first }) => (first < 0 ? Infinity : first))
  const cleanableEnd = segments.findLast(({ baseOffset }) => baseOffset <= Math.min(...openFrom))?.baseOffset ?? 0
  const isDirty = before.some(({ header }) => header.lastOffset >= startOffset && header.baseOffset < cleanableEnd)
  if (!wasInterrupted && isDirty && cleanedTo !== cleanableEnd)
    return `it is cleaned up to ${cleanedTo}, not ${cleanableEnd}`
  const { below, above } = lastRecords(before, abortedBatches(before), cleanableEnd)
  const left = new Set(after.flatMap((one) => (one.header.isControl ? [] : one.records.map(({ offset }) => offset))))
  // The horizon of a tombstone from an earlier cleaning may have passed.
  const needed = [...below.values()].flatMap((one) => (one.isTombstone && hasHorizon(one.batch) ? [] : one.offset))
  const lost = [...needed, ...above].find((offset) => offset >= startOffset && !left.has(offset))
  if (lost !== undefined) return `it has lost the record at ${lost}`
  const lasts = new Set([...below.values()].map(({ offset }) => offset))
  const obsolete = [...left].find((offset) => offset >= startOffset && offset < cleanableEnd && !lasts.has(offset))
  return wasInterrupted || obsolete === undefined ? undefined : `it keeps the obsolete record at ${obsolete}`
}

/** A marker must outlive the batches of its transaction. */
function markerProblem(before: readonly Batch[], after: readonly Batch[], { producers }: StoredTransactions) {
  const markers = before.filter(({ header }) => header.isControl && header.recordCount > 0)
  for (const { producerId, firstOffset, markerOffset } of producers.transactions) {
    const marker = markers.find(({ header }) => header.producerId === producerId && header.baseOffset > firstOffset)
    if (marker === undefined) continue
    const offset = marker.header.baseOffset
    if (markerOffset !== offset || (hasHorizon(batchAt(after, offset)) && !hasHorizon(marker)))
      return `the marker at ${offset} is removed or may be, although the batch at ${firstOffset} remains`
  }
  return undefined
}

function hasHorizon(batch: Batch | undefined): boolean {
  return batch === undefined || batchDeleteHorizon(batch.bytes, 0) !== undefined
}
