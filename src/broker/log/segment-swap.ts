/**
 * Puts a segment that a cleaner made in the place of those it was made from, by the ordered steps of the rules.
 *
 * ```
 * N.log.cleaned, synced │ N.log.swap │ the old ones: .deleted │ N.log
 * ```
 *
 * After a crash `swap-recovery.ts` finishes what was begun, or undoes it. Readers see the old segments or the new one: that is one
 * step, whatever the files are called then. Source: Kafka's `LocalLog.replaceSegments`.
 */

import type { World } from '../../world/world.ts'
import { offsetFileName, syncDirectory, syncFile } from './files.ts'
import type { SwapStep } from './rules.ts'
import type { Segment } from './segment.ts'
import { removeUnfinished } from './swap-recovery.ts'

export interface SegmentSwap {
  readonly world: World
  readonly steps: readonly SwapStep[]
  /** Made under the name that a cleaner gives, and open. */
  readonly cleaned: Segment
  /** Puts the log's recovery point on record. */
  readonly checkpoint: () => Promise<void>
  /** Takes the old ones out of the log, under other names, and the new one in. */
  readonly setOldAside: () => void
}

/** @throws {DiskError} where a step failed; those before it are done. */
export async function swapSegments(swap: SegmentSwap): Promise<void> {
  for (const step of swap.steps) await takeStep(swap, step)
}

/** Removes a cleaned segment that has replaced nothing; some of its files may have another name already. @throws {DiskError} */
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
