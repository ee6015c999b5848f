/**
 * What retention deletes, and which anomalies that excuses.
 *
 * When the log start offset advances, everything below it is gone, and a history cannot show when. But the log start
 * never moves back, so the earliest offset in the last look-up bounds everything that was ever deleted. Records below
 * it need not be read, and consumers may have skipped them. Records at or above it must exist.
 *
 * There is one exception: a new log start may not be persisted yet when the broker crashes. The log then starts where
 * it did before, although consumers may have seen the later start and moved there. The simulator's ghost state knows
 * these cases and passes them in.
 */

import type { Key, Operation } from '../history/operation.ts'

/** The records `[fromOffset, endOffset)` of a partition had been deleted, and a crash undid it. */
export interface RestoredPrefix {
  readonly key: Key
  /** The log start offset after the crash. */
  readonly fromOffset: number
  /** The log start offset before the crash. */
  readonly endOffset: number
}

/** The log start offset of each partition, according to the last look-up in the history. */
export function lastEarliestOffsets(operations: readonly Operation[]): ReadonlyMap<Key, number> {
  const earliest = new Map<Key, number>()
  for (const operation of operations) {
    if (operation.f !== 'earliest-offsets' || operation.type !== 'ok') continue
    for (const { key, offset } of operation.value) earliest.set(key, offset)
  }
  return earliest
}

/** For each partition, the offset below which retention may have deleted records. This is `CheckOptions.deletedBelow`. */
export function deletedBelow(
  operations: readonly Operation[],
  restored: readonly RestoredPrefix[],
): ReadonlyMap<Key, number> {
  const floors = new Map(lastEarliestOffsets(operations))
  for (const { key, endOffset } of restored) floors.set(key, Math.max(floors.get(key) ?? 0, endOffset))
  return floors
}
