/**
 * The disk as one process sees it. Changes reach the page cache immediately. Reads, syncs and locks complete as events
 * of the process. After the process has died, every method does nothing.
 */

import { assert } from '../../../world/assert.ts'
import { caught } from '../../../world/caught.ts'
import {
  type DirectoryEntry,
  type Disk,
  DiskError,
  type DiskFile,
  type DiskLock,
  type DiskVolume,
  inertFile,
} from '../../../world/disk.ts'
import { hashText } from '../../draws/mixing.ts'
import { EventKind } from '../../loop/event-kinds.ts'
import type { Incarnation } from '../incarnation.ts'
import type { DirectoryInode, Inode } from './directory-inode.ts'
import { eachFileBelow } from './directory-tree.ts'
import { DiskGate } from './disk-gate.ts'
import type { SimDisk } from './sim-disk.ts'
import { SimFile } from './sim-file.ts'

const LOCK_FILE = '.lock'

export class ProcessDisk implements Disk {
  readonly ignoresDirectorySyncs: boolean
  readonly #disk: SimDisk
  readonly #incarnation: Incarnation
  readonly #gate: DiskGate

  constructor(disk: SimDisk, incarnation: Incarnation) {
    this.#disk = disk
    this.ignoresDirectorySyncs = disk.profile.ignoresDirectorySyncs ?? false
    this.#incarnation = incarnation
    this.#gate = new DiskGate(disk, incarnation)
  }

  makeDirectory(path: string): void {
    this.#gate.now('makeDirectory', path, () => this.#disk.tree.makeDirectory(path))
  }

  list(path: string): readonly DirectoryEntry[] {
    if (!this.#incarnation.alive) return []
    return this.#disk.tree.directoryAt(path).listing.map(({ name, inode }) => ({ name, kind: inode.kind }))
  }

  open(path: string, options: { readonly create: boolean }): DiskFile {
    if (!this.#incarnation.alive) return inertFile(path)
    const { tree } = this.#disk
    const place = tree.placeOf(path)
    let inode = place.inode
    if (inode?.kind === 'directory') throw new DiskError('EXISTS', path, `${path} is a directory`)
    if (inode === undefined) {
      if (!options.create) throw new DiskError('NOT_FOUND', path, `${path} does not exist`)
      this.#gate.now('create', path, () => {
        inode = tree.createFile(place)
        inode.modifiedMs = this.#disk.wallMs()
      })
    }
    // An injected crash may have killed the process during this call.
    return inode === undefined || !this.#incarnation.alive
      ? inertFile(path)
      : new SimFile(this.#disk, this.#gate, inode, path)
  }

  rename(from: string, to: string): void {
    this.#gate.now('rename', from, () => {
      const { tree } = this.#disk
      const source = tree.placeOf(from)
      const target = tree.placeOf(to)
      if (source.inode === undefined) throw new DiskError('NOT_FOUND', from, `${from} does not exist`)
      if (from === to) return
      if (target.inode?.kind === 'directory') {
        throw new DiskError('EXISTS', to, `${from} cannot be renamed: ${to} is a directory`)
      }
      if (source.inode.kind === 'directory') this.#checkDirectoryMove(from, to, target.inode)
      this.#assertClosed(source.inode, from)
      if (target.inode !== undefined) this.#disk.unlinked(target.inode)
      this.#disk.loop.hash.note(hashText(to))
      tree.rename(source, target)
    })
  }

  remove(path: string): void {
    this.#gate.now('remove', path, () => {
      const place = this.#disk.tree.placeOf(path)
      if (place.inode === undefined) throw new DiskError('NOT_FOUND', path, `${path} does not exist`)
      eachFileBelow(place.inode, path, (file) => this.#disk.unlinked(file))
      this.#disk.tree.remove(place)
    })
  }

  syncDirectory(path: string, done: (error: DiskError | undefined) => void): void {
    if (!this.#incarnation.alive) return
    const { tree } = this.#disk
    let directory: DirectoryInode | undefined
    const changes = this.ignoresDirectorySyncs ? 0 : tree.operations
    const latencyUs = this.ignoresDirectorySyncs ? 0 : this.#disk.latencyUs('sync', `${path}/`)
    this.#gate.later({ kind: 'syncDirectory', path, event: EventKind.diskSyncDirectory, latencyUs }, (failed) => {
      const error = failed ?? failureOf(() => (directory = tree.directoryAt(path)))
      if (error === undefined && directory !== undefined) tree.makeDurable(directory, changes)
      return () => done(error)
    })
  }

  lock(directory: string, done: (error: DiskError | undefined, lock: DiskLock | undefined) => void): void {
    // A dead process must not consume a draw, because the timing of its last microtasks is not deterministic.
    if (!this.#incarnation.alive) return
    const latencyUs = this.#disk.latencyUs('read')
    this.#gate.later({ kind: 'lock', path: directory, event: EventKind.diskLock, latencyUs }, (failed) => {
      let lock: DiskLock | undefined
      const error = failed ?? failureOf(() => (lock = this.#takeLock(directory)))
      return () => done(error, lock)
    })
  }

  measure(done: (error: DiskError | undefined, volume: DiskVolume | undefined) => void): void {
    if (!this.#incarnation.alive) return
    const latencyUs = this.#disk.latencyUs('read')
    this.#gate.later({ kind: 'measure', path: '', event: EventKind.diskVolume, latencyUs }, (failed) => {
      const { volume } = this.#disk
      return () => done(failed, failed === undefined ? volume : undefined)
    })
  }

  #takeLock(path: string): DiskLock {
    const { tree, lockedBy } = this.#disk
    const directory = tree.directoryAt(path)
    if (lockedBy.get(directory)?.alive) throw new DiskError('LOCKED', path, `${path} is locked by another process`)
    const place = { directory, name: LOCK_FILE, inode: directory.get(LOCK_FILE) }
    if (place.inode === undefined) tree.createFile(place)
    lockedBy.set(directory, this.#incarnation)
    let held = true
    const release = (): void => {
      if (held && this.#incarnation.alive) lockedBy.delete(directory)
      held = false
    }
    return { release }
  }

  #checkDirectoryMove(from: string, to: string, replaced: Inode | undefined): void {
    if (replaced !== undefined) throw new DiskError('NOT_A_DIRECTORY', to, `${from} cannot be renamed: ${to} is a file`)
    if (to.startsWith(`${from}/`)) throw new DiskError('IO', to, `${from} cannot be moved below itself`)
  }

  #assertClosed(inode: Inode, path: string): void {
    eachFileBelow(inode, path, ({ openHandles }, name) => {
      assert(openHandles === 0, `a file is closed before it, or a directory above it, is renamed: ${name}`)
    })
  }
}

/** Returns the `DiskError` that `act` throws, or undefined if it succeeds. */
function failureOf(act: () => unknown): DiskError | undefined {
  return caught(DiskError, () => void act())
}
