/**
 * Takes the producer snapshots again that a crash has kept from becoming durable.
 *
 * A roll writes a snapshot at the new segment's base, and the next flush syncs it. No segment is removed before that. So if a crash
 * takes the snapshot, the segment before it is still there, even below the log start offset, and the load must read it before it
 * clears it away. Otherwise the log would forget the producers of its deleted records, and store their retries again. KIP-98.
 */

import { readBatchHeader } from '../../../protocol/record-batch.ts'
import { checkBatchFrame } from '../../../protocol/record-batch-validation.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import { joinPath, offsetFileName, syncDirectory, whenThereIsRoom } from '../files.ts'
import type { LogRules } from '../rules.ts'
import { markerIn, scanBatches } from '../segments/scan.ts'
import { ProducerState } from './producer-state.ts'
import { listSnapshots, readSnapshot, syncSnapshot, writeSnapshot } from './snapshot-files.ts'

export interface CrashedLog {
  readonly world: World
  readonly rules: LogRules
  readonly directory: string
  /** Both are those of the checkpoints. */
  readonly startOffset: number
  readonly recoveryPoint?: number | undefined
}

/**
 * `bases` are the offsets of the segment files, ascending. Returns those of the snapshots. One at or below the start offset is durable,
 * and the caller syncs the others. @throws {DiskError}
 */
export async function restoreSnapshots(log: CrashedLog, bases: readonly number[]): Promise<number[]> {
  const { world, rules, directory, startOffset, recoveryPoint = Infinity } = log
  const firstKept = bases.findLast((base) => base <= startOffset) ?? 0
  for (const [at, base] of bases.entries()) {
    if (at === 0 || base < Math.max(firstKept, recoveryPoint) || !rules.restoresSnapshots) continue
    if ((await readSnapshot(world, rules, directory, base)) === undefined) {
      const producers = await producersAfter(log, bases[at - 1]!, base, at === 1)
      if (producers === undefined) continue
      await whenThereIsRoom(world, async () => writeSnapshot(log, base, producers.entries()).close())
    }
    if (base > startOffset) continue
    await syncSnapshot(world, directory, base)
    await syncDirectory(world, directory)
  }
  return listSnapshots(world.disk, directory)
}

/** The state after the segment `[base, end)`. Undefined if it is torn or damaged, or if the state before it is unknown. */
async function producersAfter({ world, rules, directory }: CrashedLog, base: number, end: number, isFirst: boolean) {
  const before = await readSnapshot(world, rules, directory, base)
  if (before === undefined && !isFirst) return undefined
  const producers = new ProducerState(rules)
  producers.restore(before ?? [], base)
  let reached = base
  const visit = (bytes: Uint8Array, at: number, batchEnd: number): boolean => {
    if (checkBatchFrame(bytes, at, batchEnd, world.codecs.crc32c) !== undefined) return false
    const header = readBatchHeader(bytes, at)
    if (header.baseOffset < reached) return false
    producers.remember(header, markerIn(bytes, at, header))
    reached = header.lastOffset + 1
    return true
  }
  const file = world.disk.open(joinPath(directory, offsetFileName(base, 'log')), { create: false })
  try {
    const scan = { source: { file }, from: 0, until: file.size, visit }
    await promised<number>(world.promises, (done) => scanBatches(scan, done))
  } finally {
    file.close()
  }
  return reached === end ? producers : undefined
}
