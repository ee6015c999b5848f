/** `leader-epoch-checkpoint`: the leader epochs of one log. The file is replaced atomically. */

import type { Disk, DiskError } from '../../world/disk.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import { type EpochEntry, encodeEpochCheckpoint, parseEpochCheckpoint } from './checkpoint-text.ts'
import { joinPath, putInPlace, readWhole, replaceFile } from './files.ts'
import type { LeaderEpochs } from './leader-epochs.ts'

const FILE = 'leader-epoch-checkpoint'

/**
 * Reads the entries, or returns undefined if the checkpoint is missing or malformed. @throws {DiskError} on a read
 * error.
 */
export async function readEpochs(world: World, directory: string): Promise<EpochEntry[] | undefined> {
  const bytes = await readWhole(world, joinPath(directory, FILE))
  return bytes === undefined ? undefined : parseEpochCheckpoint(bytes)
}

/** Writes the entries, and calls `done` once they are durable. */
export function checkpointEpochs(
  disk: Disk,
  directory: string,
  epochs: LeaderEpochs,
  done: (error: DiskError | undefined) => void,
): void {
  replaceFile(disk, directory, FILE, encodeEpochCheckpoint(epochs.entries), done)
}

/** Like `checkpointEpochs`, as a promise. @throws {DiskError} */
export function writeEpochs(world: World, directory: string, epochs: LeaderEpochs): Promise<void> {
  return promised<void>(world.promises, (done) =>
    checkpointEpochs(world.disk, directory, epochs, (error) => done(error, undefined)),
  )
}

/** Like `writeEpochs`, but the caller must sync the directory. @throws {DiskError} */
export function putEpochs(world: World, directory: string, epochs: LeaderEpochs): Promise<void> {
  return promised<void>(world.promises, (done) =>
    putInPlace(world.disk, directory, FILE, encodeEpochCheckpoint(epochs.entries), (error) => done(error, undefined)),
  )
}
