/**
 * Replaces segments with the cleaned segment that was made from them, by running the rules' swap steps in order.
 *
 * ```
 * N.log.cleaned, synced │ N.log.swap │ the old ones: .deleted │ N.log
 * ```
 *
 * After a crash `swap-recovery.ts` completes or undoes the swap. Readers switch from the old segments to the new one in one
 * step, whatever the files are called then. Source: Kafka's `LocalLog.replaceSegments`.
 */

import type { World } from '../../../world/world.ts'
import { offsetFileName, syncDirectory, syncFile } from '../files.ts'
import { removeUnfinished } from '../recovery/swap-recovery.ts'
import type { SwapStep } from '../rules.ts'
import type { Segment } from './segment.ts'

export interface SegmentSwap {
  readonly world: World
  readonly steps: readonly SwapStep[]
  /** The new segment, open, with the suffix `.cleaned`. */
  readonly cleaned: Segment
  /** Persists the log's recovery point. */
  readonly checkpoint: () => Promise<void>
  /** Renames the old segments and replaces them with the new one in the log. */
  readonly setOldAside: () => void
}

/** @throws {DiskError} if a step fails. The earlier steps have been completed. */
export async function swapSegments(swap: SegmentSwap): Promise<void> {
  for (const step of swap.steps) await takeStep(swap, step)
}

/** Removes a cleaned segment that replaced nothing. Some of its files may already be renamed. @throws {DiskError} */
export function discardCleaned(world: World, cleaned: Segment): Promise<void> {
  cleaned.close()
  const base = offsetFileName(cleaned.baseOffset, 'log').replace('log', '')
  const names = world.disk.list(cleaned.directory).flatMap(({ name }) => (name.startsWith(base) ? [name] : []))
  return removeUnfinished(world, cleaned.directory, names)
}

async function takeStep({ world, cleaned, checkpoint, setOldAside }: SegmentSwap, step: SwapStep): Promise<void> {
  switch (step) {
    case 'checkpoint':
      return checkpoint()
    case 'sync-cleaned':
      for (const file of [cleaned.file, ...cleaned.indexFiles]) await syncFile(world, file)
      return
    case 'name-as-swap':
      return cleaned.rename(world.disk, '.swap')
    case 'set-old-aside':
      return setOldAside()
    case 'name-as-segment':
      return cleaned.rename(world.disk, '')
    case 'sync-names':
      return syncDirectory(world, cleaned.directory)
  }
}
