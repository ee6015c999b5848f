/**
 * Completes a restart of a log at its own end, which a crash has interrupted.
 *
 * A restart removes many files, and a crash may bring back any of them. Loaded as they are, they would give a log with an earlier end,
 * which would assign the offsets of committed records again if it became the leader.
 */

import { readEpochs, writeEpochs } from '../epoch-checkpoint.ts'
import { joinPath, parseOffsetFileName, whenThereIsRoom } from '../files.ts'
import { LeaderEpochs } from '../leader-epochs.ts'
import type { LoadOptions } from './load-options.ts'

/**
 * Removes the segments, producer snapshots and leader epochs of the records below `offset`. It keeps what was appended after the
 * restart, because the note of a complete restart stays until the next checkpoint. @throws {DiskError}
 */
export async function completeRestart({ world, directory }: LoadOptions, offset: number): Promise<void> {
  for (const { name } of world.disk.list(directory)) {
    const file = parseOffsetFileName(name)
    const isOld = file !== undefined && (file.kind === 'snapshot' ? file.offset <= offset : file.offset < offset)
    if (isOld) world.disk.remove(joinPath(directory, name))
  }
  const [first] = (await readEpochs(world, directory)) ?? []
  if (first !== undefined && first.startOffset < offset)
    await whenThereIsRoom(world, () => writeEpochs(world, directory, new LeaderEpochs()))
}
