/** Reads one piece of a snapshot file, to serve FetchSnapshot. */

import { DiskError } from '../../../world/disk.ts'
import type { World } from '../../../world/world.ts'
import { asDiskError } from '../../log/files.ts'
import { snapshotPath } from './snapshot-files.ts'
import type { SnapshotId } from './snapshot-id.ts'

export type PieceOutcome = { readonly bytes: Uint8Array; readonly size: number } | 'out-of-range' | 'gone' | DiskError

/** Reads at most `maxBytes` at `position`, which must be inside the file. `done` is called asynchronously. */
export function readPiece(
  world: World,
  directory: string,
  id: SnapshotId,
  { position, maxBytes }: { readonly position: number; readonly maxBytes: number },
  done: (outcome: PieceOutcome) => void,
): void {
  const later = (outcome: PieceOutcome): unknown => world.clock.setTimer(0, () => done(outcome))
  try {
    const file = world.disk.open(snapshotPath(directory, id), { create: false })
    const { size } = file
    if (position < 0 || position >= size) {
      file.close()
      later('out-of-range')
      return
    }
    const bytes = new Uint8Array(Math.min(maxBytes, size - position))
    file.read(position, bytes, (error, count) => done(error ?? { bytes: bytes.subarray(0, count), size }))
    // The read still completes. A broker that stops does not wait for it, so its callback may never run.
    file.close()
  } catch (error) {
    if (error instanceof DiskError && error.code === 'NOT_FOUND') later('gone')
    else later(asDiskError(error))
  }
}
