/**
 * Saves the batches that a log is about to lose, because they may be the last intact copies. They stay in the partition's directory,
 * in files that are segments in all but name. The broker never reads or deletes a `stray` file; for `kept` ones,
 * see `kept-records.ts`.
 *
 * Only the end of the segment that is cut needs a copy. Later segments are renamed, which takes no space.
 */

import type { DiskFile } from '../../world/disk.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import { joinPath, offsetFileName, STRAY_ADVICE, syncDirectory, syncFile, unusedName } from './files.ts'
import { newRangeFile, type OffsetRange, type RangeFile } from './range-files.ts'
import type { Segment } from './segments/segment.ts'

export type SavedKind = 'kept' | 'stray'

/**
 * Durably copies a segment from `position` on, where it has the offsets of the range.
 * @throws {DiskError} without leaving a file, unless that cannot be removed.
 */
export async function saveEnd(
  world: World,
  segment: Segment,
  { position, ...range }: OffsetRange & { readonly position: number },
  kind: SavedKind,
): Promise<RangeFile> {
  const saved = nameFor(world, segment, range, kind)
  const path = joinPath(segment.directory, saved.name)
  const file = world.disk.open(path, { create: true })
  try {
    await copy(world, segment, position, file).finally(() => file.close())
  } catch (error) {
    world.disk.remove(path)
    throw error
  }
  await syncDirectory(world, segment.directory)
  return saved
}

/**
 * Durably renames the `.log` file of the last segment that is not saved yet. In any other order, a crash could leave a gap, and the
 * next start would remove what follows it. @throws {DiskError}
 */
export async function saveWhole(world: World, segment: Segment, kind: SavedKind): Promise<RangeFile> {
  const saved = nameFor(world, segment, { from: segment.baseOffset, until: segment.endOffset }, kind)
  await syncFile(world, segment.file)
  segment.saveAs(world.disk, joinPath(segment.directory, saved.name))
  await syncDirectory(world, segment.directory)
  return saved
}

/** The log line about a stray file. */
export function describeStray(directory: string, { name, from }: RangeFile): string {
  return `${directory}: removed records from offset ${from} on are saved as ${name}; ${STRAY_ADVICE}`
}

function nameFor({ disk }: World, { directory }: Segment, range: OffsetRange, kind: SavedKind): RangeFile {
  const taken = disk.list(directory).map(({ name }) => name)
  if (kind === 'kept') return newRangeFile(range, kind, taken)
  return { ...range, name: unusedName(offsetFileName(range.from, 'log'), kind, taken) }
}

async function copy(world: World, segment: Segment, from: number, target: DiskFile): Promise<void> {
  const buffer = new Uint8Array(segment.readBytes)
  for (let position = from; position < segment.bytes; position += buffer.length) {
    const count = await promised<number>(world.promises, (done) => segment.file.read(position, buffer, done))
    target.append([buffer.subarray(0, count)])
  }
  await syncFile(world, target)
}
