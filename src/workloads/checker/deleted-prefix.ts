/**
 * What retention deletes, and which anomalies that excuses.
 *
 * When the log start offset advances, everything below it is gone, and a history cannot show when. But the log start
 * never moves back, so the earliest offset in the last look-up bounds everything that was ever deleted. Records below
 * it need not be read, and consumers may have skipped them. Records at or above it must exist.
 *
 * There is one exception: each replica deletes on its own, and a crash may undo a deletion that was not persisted yet. A leader
 * may then serve records that consumers have seen deleted. The simulator's releases say when.
 */

import type { Key, Operation } from '../history/operation.ts'
import { type Release, releasedBy } from './releases.ts'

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
export function deletedBelow(operations: readonly Operation[], releases: readonly Release[]): ReadonlyMap<Key, number> {
  const floors = new Map(lastEarliestOffsets(operations))
  for (const { key, endOffset } of releasedBy(releases, 'retention', 'delete-records'))
    floors.set(key, Math.max(floors.get(key) ?? 0, endOffset))
  return floors
}

/** Whether a leader served this deleted offset at some time in `[fromUs, toUs]`. */
export function wasServed(
  releases: readonly Release[],
  key: Key,
  offset: number,
  [fromUs, toUs]: readonly [number, number],
): boolean {
  return releasedBy(releases, 'retention', 'delete-records')
    .filter((deletion) => deletion.key === key && deletion.fromOffset <= offset && offset < deletion.endOffset)
    .some(({ servedDuring }) =>
      servedDuring.some((one) => one.fromOffset <= offset && one.fromUs <= toUs && fromUs <= one.untilUs),
    )
}
