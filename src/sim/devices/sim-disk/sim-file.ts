/**
 * An open file on a simulated disk. Appends go to the page cache and take no time, unless a fault delays them. A read
 * returns the content at the time when it completes.
 */

import { assert } from '../../../world/assert.ts'
import { DiskError, type DiskFile } from '../../../world/disk.ts'
import { EventKind } from '../../loop/event-kinds.ts'
import type { DiskVerdict } from './disk-faults.ts'
import type { DiskGate } from './disk-gate.ts'
import type { FileInode } from './file-inode.ts'
import type { SimDisk } from './sim-disk.ts'

/**
 * The start of a read buffer is overwritten with this byte, to expose callers that use it before the read completes.
 */
const POISON = 0xdb
const POISONED_BYTES_MAX = 64
/** A read that repeats itself this often, each time as soon as it has completed, is an endless loop. */
const REPEATED_READS_MAX = 5000

export class SimFile implements DiskFile {
  readonly path: string
  readonly modifiedMs: number
  readonly #disk: SimDisk
  readonly #gate: DiskGate
  readonly #inode: FileInode
  #closed = false
  #torn = false
  /** The size of the file when its process died. */
  #finalSize: number | undefined
  /** The last read that completed: its position, the number of that event, and how often it had repeated itself. */
  #lastRead = { position: -1, event: -1, repeats: 0 }

  constructor(disk: SimDisk, gate: DiskGate, inode: FileInode, path: string) {
    this.#disk = disk
    this.#gate = gate
    this.#inode = inode
    this.path = path
    this.modifiedMs = inode.modifiedMs
    inode.openHandles++
    disk.openFiles.add(this)
  }

  get size(): number {
    return this.#finalSize ?? this.#inode.size
  }

  /** Freezes the size, so that a dead process does not see changes made by the crash or by later processes. */
  processEnded(): void {
    this.#finalSize = this.#inode.size
  }

  append(parts: readonly Uint8Array[]): void {
    if (!this.#gate.incarnation.alive) return
    this.#checkWritable()
    let bytes = 0
    for (const part of parts) bytes += part.length
    if (bytes === 0) return
    const disk = this.#disk
    const verdict = disk.ask('append', this.path, bytes)
    if (verdict !== undefined && !this.#admitAppend(verdict, parts, bytes)) return
    if (bytes > disk.freeBytes) {
      const { loop, node } = this.#disk
      loop.onDisturbance?.({ node, resource: 'space', untilUs: loop.nowUs })
      throw new DiskError('FULL', this.path, `${this.path}: no space is left on the disk`)
    }
    this.#write(parts, bytes)
    if (verdict !== undefined) this.#gate.afterwards(verdict)
  }

  read(position: number, into: Uint8Array, done: (error: DiskError | undefined, count: number) => void): void {
    assert(Number.isSafeInteger(position) && position >= 0, 'a position in a file is an integer of at least 0')
    if (!this.#gate.incarnation.alive) return
    const last = this.#lastRead
    const repeats = last.event === this.#disk.loop.events && last.position === position ? last.repeats + 1 : 0
    assert(repeats < REPEATED_READS_MAX, 'a process does not read the same bytes in an endless loop')
    const closed = this.#closedError()
    into.fill(POISON, 0, Math.min(into.length, POISONED_BYTES_MAX))
    const latencyUs = this.#disk.latencyUs('read')
    const operation = {
      kind: 'read',
      path: this.path,
      bytes: into.length,
      position,
      event: EventKind.diskRead,
      latencyUs,
      isOnClosedFile: this.#closed,
    } as const
    this.#gate.later(operation, (failed) => {
      const error = closed ?? failed ?? this.#readFailure(position, into.length)
      const count = error === undefined ? this.#inode.read(position, into) : 0
      this.#disk.loop.hash.note(count)
      this.#lastRead = { position, event: this.#disk.loop.events, repeats }
      return () => done(error, count)
    })
  }

  sync(done: (error: DiskError | undefined) => void): void {
    if (!this.#gate.incarnation.alive) return
    const closed = this.#closedError()
    const inode = this.#inode
    const pending = closed === undefined ? inode.beginSync() : undefined
    const latencyUs = this.#disk.latencyUs('sync', this.path)
    const { tree, profile } = this.#disk
    const changes = profile.ignoresDirectorySyncs ? tree.operations : 0
    const operation = {
      kind: 'sync',
      path: this.path,
      event: EventKind.diskSync,
      latencyUs,
      isOnClosedFile: this.#closed,
    } as const
    this.#gate.later(operation, (failed) => {
      if (pending !== undefined && failed !== undefined) inode.failSync(pending)
      else if (pending !== undefined) {
        inode.completeSync(pending)
        tree.commitJournal(changes)
      }
      this.#disk.loop.hash.note(inode.durableSize)
      return () => done(closed ?? failed)
    })
  }

  truncate(size: number): void {
    if (!this.#gate.incarnation.alive) return
    assert(Number.isSafeInteger(size) && size >= 0 && size <= this.size, 'truncation does not extend a file')
    this.#checkWritable()
    this.#gate.now('truncate', this.path, () => {
      this.#disk.loop.hash.note(size)
      this.#disk.resized(this.#inode, size - this.size)
      this.#inode.truncate(size)
      this.#inode.modifiedMs = this.#disk.wallMs()
    })
  }

  close(): void {
    if (this.#closed || !this.#gate.incarnation.alive) return
    this.#closed = true
    this.#inode.openHandles--
    this.#disk.openFiles.delete(this)
  }

  #write(parts: readonly Uint8Array[], bytes: number): void {
    const { hash } = this.#disk.loop
    hash.note(this.#inode.id)
    for (const part of parts) hash.noteBytes(part, 0, part.length)
    this.#inode.append(parts, bytes)
    this.#inode.modifiedMs = this.#disk.wallMs()
    this.#disk.resized(this.#inode, bytes)
  }

  /** Returns false if the process crashed. */
  #admitAppend(verdict: DiskVerdict, parts: readonly Uint8Array[], bytes: number): boolean {
    if (verdict.kind === 'torn') {
      this.#torn = true
      this.#noteError()
      this.#write(parts, this.#partOf(bytes))
      throw new DiskError('IO', this.path, `${this.path}: an append failed part-way`, { torn: true })
    }
    if (verdict.kind === 'crash' && verdict.when === 'during') {
      this.#write(parts, this.#partOf(bytes))
      this.#gate.afterwards(verdict)
      return false
    }
    return this.#gate.admit(verdict, this.path)
  }

  /** Draws how many bytes of an interrupted append reach the file. */
  #partOf(bytes: number): number {
    return this.#disk.draws.of('disk.part', this.#disk.node, this.#inode.id).below(bytes + 1, this.size % 0x1_0000_0000)
  }

  #readFailure(position: number, length: number): DiskError | undefined {
    const end = Math.min(position + length, this.size)
    const affected = this.#inode.unreadable.find(({ from, to }) => position < to && from < end)
    if (affected === undefined) return undefined
    if (affected.once) this.#inode.unreadable = this.#inode.unreadable.filter((range) => range !== affected)
    this.#noteError()
    return new DiskError('IO', this.path, `${this.path}: bytes ${affected.from} to ${affected.to} cannot be read`)
  }

  #noteError(): void {
    const { loop, node } = this.#disk
    loop.onDisturbance?.({ node, resource: 'disk', untilUs: loop.nowUs, isFailure: true })
  }

  #checkWritable(): void {
    const closed = this.#closedError()
    if (closed !== undefined) throw closed
    if (this.#torn)
      throw new DiskError('IO', this.path, `${this.path}: an append failed part-way before`, { torn: true })
  }

  #closedError(): DiskError | undefined {
    return this.#closed ? new DiskError('CLOSED', this.path, `${this.path} has been closed`) : undefined
  }
}
