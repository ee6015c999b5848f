/**
 * Completes or undoes a segment swap that a crash interrupted, whether samsa's or Apache Kafka's cleaner started it.
 *
 * ```
 * write N.log.cleaned, sync │ rename to N.log.swap │ rename the old ones to .deleted │ rename to N.log, sync directory
 * ```
 *
 * A `.cleaned` file is unfinished, and so is any `.swap` at or above it. Any other `.swap` replaces the segments it
 * covers. Those are durably removed before it is renamed, so a crash cannot leave both. Source: Kafka's `LogLoader.load`,
 * `LocalLog.replaceSegments`.
 */

import { batchLastOffset } from '../../../protocol/record-batch.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import { joinPath, offsetFileName, parseOffsetFileName, type SegmentFileKind, syncDirectory } from '../files.ts'
import { scanBatches } from '../segments/scan.ts'

/** Whether a file belongs to a swap in progress. */
export function isSwapped(name: string): boolean {
  return /\.(cleaned|swap)$/.test(name)
}

/** A segment file that does not have its final name yet. */
interface Coming {
  readonly name: string
  readonly finalName: string
  /** The base offset of its segment. */
  readonly offset: number
  readonly kind: SegmentFileKind
}

/**
 * Resolves all `isSwapped` files among `names`. Returns the offset up to which completed swaps compacted the log, or 0
 * if there were none. @throws {DiskError}
 */
export async function finishSwap(world: World, directory: string, names: readonly string[]): Promise<number> {
  const remove = (name: string): void => world.disk.remove(joinPath(directory, name))
  const cleaned = coming(names, '.cleaned')
  const swapped = coming(names, '.swap')
  const segments = await segmentsOf(world, directory, swapped)
  const unfinishedFrom = Math.min(...cleaned.map(({ offset }) => offset))
  // A damaged segment replaces nothing while the old one still exists.
  const isUnfinished = ({ offset }: Coming): boolean =>
    offset >= unfinishedFrom ||
    (segments.get(offset)?.isWhole === false && names.includes(offsetFileName(offset, 'log')))
  const replacing = swapped.filter((file) => !isUnfinished(file))
  const unfinished = [...cleaned, ...swapped.filter(isUnfinished)].map(({ name }) => name)
  await removeUnfinished(world, directory, unfinished)
  const bases = replacing.filter(({ kind }) => kind === 'log').map(({ offset }) => offset)
  const from = Math.min(...bases)
  const until = Math.max(...bases.map((offset) => segments.get(offset)!.endOffset))
  for (const name of names) {
    const file = parseOffsetFileName(name)
    const isReplaced = file !== undefined && file.kind !== 'snapshot' && file.offset >= from && file.offset < until
    if (isReplaced && !isNewIndex(name, file.offset, names)) remove(name)
  }
  await syncDirectory(world, directory)
  for (const { name, finalName } of replacing) {
    world.disk.rename(joinPath(directory, name), joinPath(directory, finalName))
  }
  await syncDirectory(world, directory)
  if (bases.length === 0) return 0
  const behind = names.map(parseOffsetFileName).filter((file) => file?.kind === 'log' && file.offset >= until)
  return Math.min(...behind.map((file) => file!.offset))
}

/**
 * Removes `.cleaned` and `.swap` files that replace nothing. The files that mark a swap as unfinished (a damaged
 * `.log.swap`, every `.cleaned`) are removed last. @throws {DiskError}
 */
export async function removeUnfinished(world: World, directory: string, names: readonly string[]): Promise<void> {
  for (const ending of ['index.swap', '.snapshot.swap', '.log.swap', '.cleaned']) {
    const files = names.filter((name) => name.endsWith(ending))
    for (const name of files) world.disk.remove(joinPath(directory, name))
    if (files.length > 0 && ending !== '.cleaned') await syncDirectory(world, directory)
  }
}

/** Whether an index was renamed before its segment: the old segment is gone, and no `.swap` index needs the name. */
function isNewIndex(name: string, offset: number, names: readonly string[]): boolean {
  const log = offsetFileName(offset, 'log')
  return names.includes(`${log}.swap`) && !names.includes(log) && !names.includes(`${name}.swap`)
}

function coming(names: readonly string[], suffix: string): Coming[] {
  return names.flatMap((name) => {
    const finalName = name.slice(0, -suffix.length)
    const parsed = name.endsWith(suffix) ? parseOffsetFileName(finalName) : undefined
    return parsed === undefined ? [] : [{ name, finalName, ...parsed }]
  })
}

/** A `.swap` segment: the offset after its last batch, and whether it consists entirely of batches. */
interface ComingSegment {
  readonly endOffset: number
  readonly isWhole: boolean
}

/** Scans the `.log` files among these, by base offset. If a segment already has its final name, only its indexes remain. */
async function segmentsOf(
  world: World,
  directory: string,
  swapped: readonly Coming[],
): Promise<ReadonlyMap<number, ComingSegment>> {
  const found = new Map<number, ComingSegment>()
  for (const { name, offset, kind } of swapped) {
    if (kind !== 'log') continue
    const file = world.disk.open(joinPath(directory, name), { create: false })
    let endOffset = offset + 1
    const visit = (bytes: Uint8Array, at: number): boolean => {
      endOffset = batchLastOffset(bytes, at) + 1
      return true
    }
    const scan = { source: { file }, from: 0, until: file.size, visit }
    try {
      const end = await promised<number>(world.promises, (done) => scanBatches(scan, done))
      found.set(offset, { endOffset, isWhole: end === file.size })
    } finally {
      file.close()
    }
  }
  return found
}
