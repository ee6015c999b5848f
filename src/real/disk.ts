/**
 * A disk backed by a directory of the machine's file system.
 *
 * Changes to names and contents are synchronous, because they only reach the page cache and take microseconds.
 * Operations that wait for the device (`read`, `sync`, `syncDirectory`) use the thread pool, except for reads that have
 * been fast (`quick-reads.ts`). Only one handle at a time may append to a file, because a second would not see it grow.
 * There is no preallocation, memory mapping or direct I/O.
 */

import { closeSync, constants, type Dirent, fsync, lstatSync, open, readdirSync, statfs, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { assert } from '../world/assert.ts'
import {
  type DirectoryEntry,
  type Disk,
  DiskError,
  type DiskFile,
  type DiskLock,
  type DiskVolume,
  inertFile,
} from '../world/disk.ts'
import { orBusy } from './busy-names.ts'
import { RealFile } from './disk-file.ts'
import { directoryProblem, renameEntry } from './entry-kinds.ts'
import { FileHandles } from './file-handles.ts'
import type { Life } from './life.ts'
import { takeDirectoryLock } from './lock.ts'
import { makeDirectories } from './make-directories.ts'
import { pathParts, systemPath } from './paths.ts'
import { QuickReads } from './quick-reads.ts'
import { removeOpenFile, removePath } from './removal.ts'
import { diskError, orDiskError } from './system-errors.ts'

/** How network and shared folders refuse to sync a directory. */
const UNSUPPORTED = ['EINVAL', 'ENOTSUP', 'ENOSYS']

/** The disk of one incarnation, below a root directory. */
export class RealDisk implements Disk {
  ignoresDirectorySyncs = process.platform === 'win32'
  readonly #life: Life
  readonly #root: string
  readonly #handles: FileHandles
  readonly #quickReads = new QuickReads()

  /** `directory` becomes the root; it is created if it does not exist. `handlesMax`: see `FileHandles`. */
  constructor(life: Life, directory: string, handlesMax: number) {
    this.#life = life
    this.#handles = new FileHandles(life, handlesMax)
    this.#root = resolve(directory)
    makeDirectories(this.#root, '')
  }

  makeDirectory(path: string): void {
    if (this.#life.isOver) return
    makeDirectories(this.#at(path), path)
  }

  list(path: string): readonly DirectoryEntry[] {
    if (this.#life.isOver) return []
    const directory = this.#at(path)
    const entries = orDiskError(path, () => readdirSync(directory, { withFileTypes: true }))
    return entries
      .map(
        (entry): DirectoryEntry => ({ name: entry.name, kind: isDirectory(directory, entry) ? 'directory' : 'file' }),
      )
      .sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  open(path: string, options: { readonly create: boolean }): DiskFile {
    if (this.#life.isOver) return inertFile(path)
    return orBusy('open', path, () => {
      return new RealFile(this.#life, path, this.#handles.open(this.#at(path), path, options.create), this.#quickReads)
    })
  }

  rename(from: string, to: string): void {
    if (this.#life.isOver) return
    const target = this.#at(to)
    // Platforms differ on replacing an empty directory, or one whose name differs only in case. Never replace one.
    if (from !== to && lstatSync(target, { throwIfNoEntry: false })?.isDirectory() === true) {
      throw new DiskError('EXISTS', to, `${from} cannot be renamed: ${to} is a directory`)
    }
    orBusy('rename', from, () => renameEntry(this.#at(from), target))
  }

  remove(path: string): void {
    if (this.#life.isOver) return
    assert(pathParts(path).length > 0, 'the root of a disk is not removed')
    const target = this.#at(path)
    const remove = process.platform === 'win32' && this.#handles.isInUse(target) ? removeOpenFile : removePath
    orBusy('remove', path, () => remove(target))
  }

  syncDirectory(path: string, done: (error: DiskError | undefined) => void): void {
    const finish = (error: Error | null) => {
      this.#life.deliver(() => done(error === null ? undefined : diskError(error, path)))
    }
    if (this.#life.isOver) return
    if (this.ignoresDirectorySyncs) {
      this.#life.later(() => finish(directoryProblem(this.#at(path))))
      return
    }
    open(this.#at(path), constants.O_RDONLY | constants.O_DIRECTORY, (error, fd) => {
      if (error !== null) finish(error)
      else {
        fsync(fd, (syncError) => {
          closeSync(fd)
          const isUnsupported = UNSUPPORTED.includes(syncError?.code ?? '')
          this.ignoresDirectorySyncs ||= isUnsupported
          finish(isUnsupported ? null : syncError)
        })
      }
    })
  }

  lock(directory: string, done: (error: DiskError | undefined, lock: DiskLock | undefined) => void): void {
    if (this.#life.isOver) return
    takeDirectoryLock(this.#life, this.#at(directory), directory, done)
  }

  measure(done: (error: DiskError | undefined, volume: DiskVolume | undefined) => void): void {
    if (this.#life.isOver) return
    statfs(this.#root, { bigint: true }, (error, volume) => {
      if (error !== null) return this.#life.deliver(() => done(diskError(error, ''), undefined))
      const { bsize, blocks, bavail } = volume
      const sizes = { totalBytes: safeBytes(bsize * blocks), usableBytes: safeBytes(bsize * bavail) }
      this.#life.deliver(() => done(undefined, sizes))
    })
  }

  #at(path: string): string {
    return systemPath(this.#root, path)
  }
}

/** Caps a size at the largest safe integer, because some file systems report more. */
function safeBytes(bytes: bigint): number {
  return Number(bytes > BigInt(Number.MAX_SAFE_INTEGER) ? Number.MAX_SAFE_INTEGER : bytes)
}

/** A symbolic link counts as its target, or as a file if it is dangling. */
function isDirectory(parent: string, entry: Dirent): boolean {
  if (!entry.isSymbolicLink()) return entry.isDirectory()
  return statSync(join(parent, entry.name), { throwIfNoEntry: false })?.isDirectory() ?? false
}
