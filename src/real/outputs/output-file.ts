/**
 * Checks, writes and removes one output file. An existing file is replaced only if it is empty or samsa wrote it. Devices,
 * pipes and the files behind standard output and error have nothing to lose, and are written as they are.
 */

import {
  type BigIntStats,
  closeSync,
  existsSync,
  fstatSync,
  ftruncateSync,
  openSync,
  realpathSync,
  rmSync,
  statSync,
  truncateSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, resolve } from 'node:path'
import { makeDirectories } from '../make-directories.ts'
import { isOwnOutput, type OutputKind } from './own-output.ts'

/** An output would replace a file that samsa did not write. */
export class ForeignFileError extends Error {
  override readonly name = 'ForeignFileError'
  readonly code = 'FOREIGN_FILE'

  constructor(path: string) {
    super(`the output would replace ${path}, which samsa did not write as such; move it, or choose another path`)
  }
}

/** @throws {ForeignFileError}, or an error of the system if the file cannot be read */
export function checkReplaceable(path: string, kind: OutputKind): void {
  if (isForeign(path, kind)) throw new ForeignFileError(path)
}

/** Creates missing folders. The file is checked again, because it may have appeared during the work. @throws */
export function writeOutput(path: string, text: string, kind: OutputKind): void {
  makeDirectories(dirname(resolve(path)))
  checkReplaceable(path, kind)
  const stream = standardStreamOf(statsOf(path))
  const file = stream ?? openSync(path, 'w')
  try {
    writeFileSync(file, text)
  } catch (error) {
    // Half a file would mislead its reader, and the next run would not recognize it.
    if (stream === undefined && fstatSync(file).isFile()) ftruncateSync(file)
    throw error
  } finally {
    if (stream === undefined) closeSync(file)
  }
}

/** Removes an earlier output, and leaves any other file. A link to it stays, for the next output. @throws */
export function removeOutput(path: string, kind: OutputKind): void {
  const stats = statsOf(path)
  if (!stats?.isFile() || standardStreamOf(stats) !== undefined || !isOwnOutput(path, Number(stats.size), kind)) return
  try {
    unlinkSync(realpathSync(path))
  } catch {
    // A file that is mounted into a container, or is in a read-only folder, can only be written.
    truncateSync(path)
  }
}

/** Opens files for writing without changing them. Those that it had to create exist until `end`. */
export class WriteProbe {
  readonly #created: string[] = []

  /** Returns the file's identity, which is undefined for a device or a pipe. @throws if it cannot be written */
  open(path: string): string | undefined {
    const before = statsOf(path)
    // Opening and closing a pipe would end its reader.
    if (before !== undefined && !before.isFile() && !before.isDirectory()) return undefined
    if (before?.isDirectory()) throw new Error('it is a folder')
    closeSync(openSync(path, 'a'))
    if (before === undefined) this.#created.push(realpathSync(path))
    return identityOf(path)
  }

  /** An interrupted command must not leave empty files. */
  end(): void {
    for (const path of this.#created) rmSync(path, { force: true })
  }
}

/** The same for all names of a file: through links, and in another case where the file system ignores it. */
export function identityOf(path: string): string | undefined {
  const stats = statsOf(path)
  if (!stats?.isFile()) return undefined
  // Some network drives do not number their files.
  return stats.ino === 0n ? realpathSync.native(path) : `${stats.dev}:${stats.ino}`
}

function isForeign(path: string, kind: OutputKind): boolean {
  const stats = statsOf(path)
  if (!stats?.isFile() || stats.size === 0n || standardStreamOf(stats) !== undefined) return false
  return !isOwnOutput(path, Number(stats.size), kind)
}

/** `/dev/stdout` is a regular file if the shell redirects it to one. */
function standardStreamOf(stats: BigIntStats | undefined): number | undefined {
  if (!stats?.isFile() || stats.ino === 0n) return undefined
  return [1, 2].find((descriptor) => {
    const { dev, ino } = fstatSync(descriptor, { bigint: true })
    return dev === stats.dev && ino === stats.ino
  })
}

function statsOf(path: string): BigIntStats | undefined {
  return existsSync(path) ? statSync(path, { bigint: true }) : undefined
}
