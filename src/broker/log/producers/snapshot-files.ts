/**
 * The producer snapshot files of a partition directory.
 *
 * A snapshot is written directly under its final name. A torn one fails its checksum, and an older one is used instead.
 */

import { type Disk, DiskError, type DiskFile } from '../../../world/disk.ts'
import type { World } from '../../../world/world.ts'
import { joinPath, offsetFileName, parseOffsetFileName, readWhole, syncNamed, writeFile } from '../files.ts'
import type { LogRules } from '../rules.ts'
import type { ProducerEntry } from './producer-entry.ts'
import { encodeProducerSnapshot, parseProducerSnapshot } from './producer-snapshot.ts'

type Place = { readonly world: World; readonly rules: LogRules; readonly directory: string }

/** Like `writeSnapshot`, for one that only saves time. Returns undefined if the disk is full. */
export function tryWriteSnapshot(
  place: Place,
  offset: number,
  entries: readonly ProducerEntry[],
): DiskFile | undefined {
  try {
    return writeSnapshot(place, offset, entries)
  } catch (error) {
    if (error instanceof DiskError && error.code === 'FULL') return undefined
    throw error
  }
}

/** Writes the snapshot at `offset` to the page cache and returns it open, for the next flush to sync and close. @throws {DiskError} */
export function writeSnapshot(
  { world, rules, directory }: Place,
  offset: number,
  entries: readonly ProducerEntry[],
): DiskFile {
  const bytes = encodeProducerSnapshot(entries, world.codecs, rules.snapshotBatchesMax)
  const path = joinPath(directory, offsetFileName(offset, 'snapshot'))
  try {
    return writeFile(world.disk, path, bytes)
  } catch (error) {
    // Remove the empty file, which would only be rejected later.
    if (listSnapshots(world.disk, directory).includes(offset)) removeSnapshot(world.disk, directory, offset)
    throw error
  }
}

/** The offsets of all snapshot files, valid or not, ascending. */
export function listSnapshots(disk: Disk, directory: string): number[] {
  return disk
    .list(directory)
    .filter(({ name }) => name.endsWith('.snapshot'))
    .map(({ name }) => parseOffsetFileName(name)?.offset)
    .filter((offset) => offset !== undefined)
}

export function removeSnapshot(disk: Disk, directory: string, offset: number): void {
  disk.remove(joinPath(directory, offsetFileName(offset, 'snapshot')))
}

/** Removes the snapshots at offsets below `offset`. */
export function removeSnapshotsBelow(disk: Disk, directory: string, offset: number): void {
  for (const snapshot of listSnapshots(disk, directory)) {
    if (snapshot < offset) removeSnapshot(disk, directory, snapshot)
  }
}

/**
 * Removes the snapshots before `newest` that are not at a segment's base offset. They are left from earlier shutdowns
 * and loads. Kafka's `removeStraySnapshots`.
 */
export function removeStraySnapshots(disk: Disk, directory: string, bases: ReadonlySet<number>, newest: number): void {
  for (const snapshot of listSnapshots(disk, directory)) {
    if (snapshot < newest && !bases.has(snapshot)) removeSnapshot(disk, directory, snapshot)
  }
}

/** Reads the snapshot at `offset`. Returns undefined if it is missing or damaged. */
export async function readSnapshot(
  world: World,
  rules: LogRules,
  directory: string,
  offset: number,
): Promise<ProducerEntry[] | undefined> {
  const bytes = await readWhole(world, joinPath(directory, offsetFileName(offset, 'snapshot')))
  return bytes === undefined ? undefined : parseProducerSnapshot(bytes, world.codecs, rules.isSnapshotWhole)
}

/** Makes the snapshot at `offset` durable. @throws {DiskError} */
export function syncSnapshot(world: World, directory: string, offset: number): Promise<void> {
  return syncNamed(world, joinPath(directory, offsetFileName(offset, 'snapshot')))
}
