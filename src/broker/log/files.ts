/**
 * File names in a log directory, and reading, writing and replacing small files.
 *
 * A small file is replaced in four steps, so that a crash leaves either the complete old file or the complete new one:
 * write `<name>.tmp`, sync it, rename it, and sync the directory.
 */

import { type Disk, DiskError, type DiskFile } from '../../world/disk.ts'
import { promised } from '../../world/promises.ts'
import { retryPauseUs } from '../../world/sizes.ts'
import type { World } from '../../world/world.ts'

/** The largest checkpoint, properties file or producer snapshot that is read into memory. */
const WHOLE_FILE_BYTES_MAX = 2 ** 30

const FULL_RETRY_US = 1_000_000

/** An empty file in the directory of a log that has copied gaps from a compacted leader. Kafka ignores it. */
export const GAPS_MARKER = 'has-gaps'

export type SegmentFileKind = 'log' | 'index' | 'timeindex' | 'snapshot' | 'txnindex'

/** `00000000000000000042.log`: the offset in twenty digits. */
export function offsetFileName(offset: number, kind: SegmentFileKind): string {
  return `${String(offset).padStart(20, '0')}.${kind}`
}

/** Parses the offset and kind in a file name. Returns undefined for other files. */
export function parseOffsetFileName(
  name: string,
): { readonly offset: number; readonly kind: SegmentFileKind } | undefined {
  const match = /^(\d{20})\.(log|index|timeindex|snapshot|txnindex)$/.exec(name)
  if (match === null) return undefined
  const offset = Number(match[1])
  return Number.isSafeInteger(offset) ? { offset, kind: match[2] as SegmentFileKind } : undefined
}

/** `stem.extension`, with a number before the extension if that name is taken. */
export function unusedName(stem: string, extension: string, taken: readonly string[]): string {
  let name = `${stem}.${extension}`
  for (let count = 1; taken.includes(name); count++) name = `${stem}.${count}.${extension}`
  return name
}

/** Whether a file is a leftover of an operation that a crash interrupted. */
export function isLeftover(name: string): boolean {
  return /\.(tmp|deleted|cleaned|swap)$/.test(name)
}

/** Whether there is a file at this path. @throws {DiskError} if that is unknown. */
export function fileExists(disk: Disk, path: string): boolean {
  const file = openIfPresent(disk, path)
  file?.close()
  return file !== undefined
}

function openIfPresent(disk: Disk, path: string): DiskFile | undefined {
  try {
    return disk.open(path, { create: false })
  } catch (error) {
    if (asDiskError(error).code === 'NOT_FOUND') return undefined
    throw error
  }
}

/** Reads a small file, or returns undefined if it does not exist. @throws {DiskError} on a read error. */
export async function readWhole(world: World, path: string): Promise<Uint8Array | undefined> {
  const file = openIfPresent(world.disk, path)
  if (file === undefined) return undefined
  try {
    if (file.size > WHOLE_FILE_BYTES_MAX) {
      const message = `${path} has ${file.size} bytes, but such a file has at most ${WHOLE_FILE_BYTES_MAX}; it is damaged`
      throw new DiskError('IO', path, message)
    }
    return await readFile(world, file)
  } finally {
    file.close()
  }
}

/** The bytes of an open file, from its beginning to its end. @throws {DiskError} on a read error. */
export async function readFile(world: World, file: DiskFile): Promise<Uint8Array> {
  const bytes = new Uint8Array(file.size)
  if (bytes.length === 0) return bytes
  const count = await promised<number>(world.promises, (done) => file.read(0, bytes, done))
  return bytes.subarray(0, count)
}

/**
 * Writes a small file to the page cache and returns it open. The caller syncs and closes it.
 * @throws {DiskError} without leaving a handle open. An empty file may remain.
 */
export function writeFile(disk: Disk, path: string, bytes: Uint8Array): DiskFile {
  const file = disk.open(path, { create: true })
  try {
    if (file.size > 0) file.truncate(0)
    file.append([bytes])
    return file
  } catch (error) {
    file.close()
    throw error
  }
}

/** Replaces a small file, and calls `done` once that is durable. Only one replacement of a file may run at a time. */
export function replaceFile(
  disk: Disk,
  directory: string,
  name: string,
  bytes: Uint8Array,
  done: (error: DiskError | undefined) => void,
): void {
  putInPlace(disk, directory, name, bytes, (error) => {
    if (error === undefined) disk.syncDirectory(directory, done)
    else done(error)
  })
}

/** Like `replaceFile`, but the caller syncs the directory. Until then, a crash may leave either file. */
export function putInPlace(
  disk: Disk,
  directory: string,
  name: string,
  bytes: Uint8Array,
  done: (error: DiskError | undefined) => void,
): void {
  const path = joinPath(directory, name)
  const temporary = `${path}.tmp`
  let written: DiskFile
  try {
    written = writeFile(disk, temporary, bytes)
  } catch (error) {
    return done(asDiskError(error))
  }
  written.sync((failed) => {
    written.close()
    if (failed !== undefined) return done(failed)
    try {
      disk.rename(temporary, path)
    } catch (error) {
      return done(asDiskError(error))
    }
    done(undefined)
  })
}

/** Syncs a file by its path. @throws {DiskError} */
export async function syncNamed(world: World, path: string): Promise<void> {
  const file = world.disk.open(path, { create: false })
  try {
    await syncFile(world, file)
  } finally {
    file.close()
  }
}

/** Syncs an open file, as a promise. */
export function syncFile(world: World, file: DiskFile): Promise<void> {
  return promised<void>(world.promises, (done) => file.sync((error) => done(error, undefined)))
}

/** Syncs a directory, as a promise. */
export function syncDirectory(world: World, directory: string): Promise<void> {
  return promised<void>(world.promises, (done) =>
    world.disk.syncDirectory(directory, (error) => done(error, undefined)),
  )
}

/** Runs a write that cannot be given up, and repeats it for as long as the disk is full. @throws {DiskError} for other failures. */
export async function whenThereIsRoom<Result>(world: World, write: () => Promise<Result>): Promise<Result> {
  for (;;) {
    try {
      return await write()
    } catch (error) {
      if (asDiskError(error).code !== 'FULL') throw error
    }
    await promised<void>(world.promises, (done) =>
      world.clock.setTimer(retryPauseUs(world, FULL_RETRY_US), () => done(undefined, undefined)),
    )
  }
}

/** Joins parts of a path; an empty directory is the disk's root. */
export function joinPath(directory: string, name: string): string {
  return directory === '' ? name : `${directory}/${name}`
}

/** Returns a `DiskError` as a value. Any other error is a bug and is rethrown. */
export function asDiskError(error: unknown): DiskError {
  if (error instanceof DiskError) return error
  throw error
}

/** For the warning about a directory or a segment that is set aside. */
export const STRAY_ADVICE = 'to get its records back, see "Stray directories and segments" in docs/running/recovery.md'
