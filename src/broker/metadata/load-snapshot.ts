/** Loads a snapshot into an image, in slices. The image does not change until the whole snapshot has been read. */

import { caught } from '../../world/caught.ts'
import type { DiskError } from '../../world/disk.ts'
import type { World } from '../../world/world.ts'
import type { SnapshotError } from '../quorum/snapshots/snapshot-error.ts'
import { snapshotPath } from '../quorum/snapshots/snapshot-files.ts'
import type { SnapshotId } from '../quorum/snapshots/snapshot-id.ts'
import { readSnapshot } from '../quorum/snapshots/snapshot-reader.ts'
import { type MetadataImage, SnapshotState } from './image.ts'
import { MetadataError } from './metadata-error.ts'

/** The location of a snapshot. */
export interface SnapshotPlace {
  readonly world: World
  readonly directory: string
  readonly id: SnapshotId
}

/** Loads a snapshot and calls `done` after the subscribers were notified. After an error, the image is unchanged. */
export function loadSnapshot(
  { world, directory, id }: SnapshotPlace,
  image: MetadataImage,
  done: (error: SnapshotError | MetadataError | DiskError | undefined) => void,
): void {
  const snapshot = new SnapshotState()
  let contradiction: MetadataError | undefined
  const visitor = {
    records: (records: Parameters<SnapshotState['apply']>[0]) => {
      contradiction ??= caught(MetadataError, () => void snapshot.apply(records))
    },
  }
  readSnapshot(world, snapshotPath(directory, id), visitor, (error) => {
    const failed = error ?? contradiction
    if (failed === undefined) image.reset(snapshot.state, id)
    done(failed)
  })
}
