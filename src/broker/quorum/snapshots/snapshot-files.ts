/** Lists and removes the snapshot files in the directory of the metadata log. */

import type { Disk } from '../../../world/disk.ts'
import { joinPath } from '../../log/files.ts'
import {
  compareSnapshots,
  isSnapshotLeftover,
  parseSnapshotFileName,
  type SnapshotId,
  snapshotFileName,
} from './snapshot-id.ts'

/** Lists the complete snapshots, oldest first. @throws {DiskError} */
export function listSnapshots(disk: Disk, directory: string): SnapshotId[] {
  return disk
    .list(directory)
    .map(({ name }) => parseSnapshotFileName(name))
    .filter((id) => id !== undefined)
    .sort(compareSnapshots)
}

/** The path of a snapshot's file. */
export function snapshotPath(directory: string, id: SnapshotId): string {
  return joinPath(directory, snapshotFileName(id))
}

/**
 * Removes a snapshot; a read in progress still completes. Never remove the newest snapshot, or the one at which the log
 * starts. @throws {DiskError}
 */
export function removeSnapshot(disk: Disk, directory: string, id: SnapshotId): void {
  disk.remove(snapshotPath(directory, id))
}

/** Removes snapshots that an earlier incarnation left partly written or partly deleted. @throws {DiskError} */
export function removeSnapshotLeftovers(disk: Disk, directory: string): void {
  for (const { name } of disk.list(directory)) {
    if (isSnapshotLeftover(name)) disk.remove(joinPath(directory, name))
  }
}
