/**
 * Finishes what a cleaner, ours or Apache Kafka's, was about when its broker ended: it replaces segments by one that is compacted.
 *
 * ```
 * write N.log.cleaned, sync │ rename to N.log.swap │ rename the old ones to .deleted │ rename to N.log, sync directory
 * ```
 *
 * A `.cleaned` file was not finished; nor was then any `.swap` at or above it. Any other `.swap` replaces the segments it
 * covers: these go, durably, before it gets its name, lest a crash leave both. Source: Kafka's `LogLoader.load`,
 * `LocalLog.replaceSegments`.
 */

import { batchLastOffset } from '../../protocol/record-batch.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import { joinPath, offsetFileName, parseOffsetFileName, type SegmentFileKind, syncDirectory } from './files.ts'
import { scanBatches } from './scan.ts'

/** Whether a file is on its way to replace others. */
export function isSwapped(name: string): boolean {
  return /\.(cleaned|swap)$/.test(name)
}

/** A segment's file that has not got its name yet. */
interface Coming {
  readonly name: string
  readonly finalName: string
  /** Where its segment begins. */
  readonly offset: number
  readonly kind: SegmentFileKind
}

/**
 * Of the partition's directory with these files, leaves none that `isSwapped`; up to which offset the log is compacted by what
 * was replaced, 0 where nothing was. @throws {DiskError}
 */
export async function finishSwap(world: World, directory: string, names: readonly string[]): Promise<number> {
  const remove = (name: string): void => world.disk.remove(joinPath(directory, name))
  const cleaned = coming(names, '.cleaned')
  const swapped = coming(names, '.swap')
  const segments = await segmentsOf(world, directory, swapped)
  const unfinishedFrom = Math.min(...cleaned.map(({ offset }) => offset))
  // One that is damaged replaces nothing as long as the old one is there.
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
 * Removes `.cleaned` and `.swap` files that replace nothing. What shows a start that the others are unfinished goes last: a
 * damaged `.log.swap`, and every `.cleaned`. @throws {DiskError}
 */
export async function removeUnfinished(world: World, directory: string, names: readonly string[]): Promise<void> {
  for (const ending of ['index.swap', '.snapshot.swap', '.log.swap', '.cleaned']) {
    const files = names.filter((name) => name.endsWith(ending))
    for (const name of files) world.disk.remove(joinPath(directory, name))
    if (files.length > 0 && ending !== '.cleaned') await syncDirectory(world, directory)
  }
}

/** Whether an index got its name before its segment did: the old segment is gone, and no other index waits for the name. */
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

/** A segment that comes: the offset after its last batch, and whether it is made of batches to its end. */
interface ComingSegment {
  readonly endOffset: number
  readonly isWhole: boolean
}

/**
 * The segments of the `.log` files among these, by where they begin. Where these have their names already, only indexes are
 * left to follow.
 */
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
