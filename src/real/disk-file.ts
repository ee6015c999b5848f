/**
 * One open file of the machine's file system.
 *
 * Appends are positional writes at the tracked size, so that truncation works on every platform. A descriptor is closed
 * only when no read or sync is using it, because its number could be reused for another file before the thread pool
 * runs the operation. Only some of the open files have a descriptor at any time (`file-handles.ts`).
 */

import { fdatasync, ftruncateSync, read, readSync, writeSync, writevSync } from 'node:fs'
import { assert } from '../world/assert.ts'
import { DiskError, type DiskFile } from '../world/disk.ts'
import type { FileHandle, OpenedFile } from './file-handles.ts'
import type { Life } from './life.ts'
import { nativeMonotonicMs } from './native-timers.ts'
import type { QuickReads } from './quick-reads.ts'
import { asError, diskError, orDiskError } from './system-errors.ts'

/** An open file. It takes ownership of the handle, and is closed when the node stops. */
export class RealFile implements DiskFile {
  readonly path: string
  readonly modifiedMs: number
  readonly #life: Life
  readonly #handle: FileHandle
  readonly #quickReads: QuickReads
  #size: number
  #isClosed = false
  /** Set if an append failed partway and could not be undone. No further writes are allowed. */
  #torn: DiskError | undefined

  constructor(life: Life, path: string, { handle, size, modifiedMs }: OpenedFile, quickReads: QuickReads) {
    this.#quickReads = quickReads
    this.#life = life
    this.path = path
    this.modifiedMs = modifiedMs
    this.#handle = handle
    this.#size = size
  }

  get size(): number {
    return this.#size
  }

  append(parts: readonly Uint8Array[]): void {
    if (this.#life.isOver) return
    this.#assertWritable()
    let bytes = 0
    for (const part of parts) bytes += part.length
    if (bytes === 0) return
    try {
      this.#handle.change((fd) => writeAll(fd, parts, bytes, this.#size))
    } catch (error) {
      this.#undoAppend(asError(error))
    }
    this.#size += bytes
  }

  read(position: number, into: Uint8Array, done: (error: DiskError | undefined, count: number) => void): void {
    assert(Number.isSafeInteger(position) && position >= 0, 'a position in a file is an integer of at least 0')
    if (this.#life.isOver) return
    if (this.#isClosed) this.#life.later(() => done(this.#closed(), 0))
    else if (this.#quickReads.allows(into.length, nativeMonotonicMs())) this.#readHere(position, into, done)
    else this.#readFrom(position, into, 0, done)
  }

  sync(done: (error: DiskError | undefined) => void): void {
    if (this.#life.isOver) return
    if (this.#isClosed) {
      this.#life.later(() => done(this.#closed()))
      return
    }
    const fd = this.#begin((error) => done(error))
    if (fd === undefined) return
    const lost = this.#handle.syncBegins()
    // fdatasync also persists the file size, which is needed to read the bytes back.
    fdatasync(fd, (error) => {
      this.#handle.finish()
      this.#life.deliver(() => done(error === null ? lost : diskError(error, this.path)))
    })
  }

  truncate(size: number): void {
    if (this.#life.isOver) return
    assert(Number.isSafeInteger(size) && size >= 0 && size <= this.#size, 'a file is cut to at most its present size')
    this.#assertWritable()
    orDiskError(this.path, () => this.#handle.change((fd) => ftruncateSync(fd, size)))
    this.#size = size
  }

  close(): void {
    if (this.#life.isOver || this.#isClosed) return
    this.#isClosed = true
    this.#handle.close()
  }

  /** Reads synchronously, and reports the result in a later event. */
  #readHere(position: number, into: Uint8Array, done: (error: DiskError | undefined, count: number) => void): void {
    const fd = this.#begin((error) => done(error, 0))
    if (fd === undefined) return
    const fromMs = nativeMonotonicMs()
    try {
      const count = readAll(fd, into, position)
      this.#life.later(() => done(undefined, count))
    } catch (error) {
      this.#life.later(() => done(diskError(asError(error), this.path), 0))
    }
    this.#quickReads.took(into.length, fromMs, nativeMonotonicMs())
    this.#handle.finish()
  }

  /** Reads in the thread pool. Repeats short reads until the buffer is full or the file ends. */
  #readFrom(
    position: number,
    into: Uint8Array,
    filled: number,
    done: (error: DiskError | undefined, count: number) => void,
  ): void {
    const fd = this.#begin((error) => done(error, 0))
    if (fd === undefined) return
    read(fd, into, filled, into.length - filled, position + filled, (error, count) => {
      if (error === null && count > 0 && filled + count < into.length && !this.#life.isOver) {
        this.#readFrom(position, into, filled + count, done)
        this.#handle.finish()
        return
      }
      this.#handle.finish()
      this.#life.deliver(() =>
        error === null ? done(undefined, filled + count) : done(diskError(error, this.path), 0),
      )
    })
  }

  /** Returns the descriptor for an asynchronous operation. If it cannot be opened, calls `fail` in a later event. */
  #begin(fail: (error: DiskError) => void): number | undefined {
    try {
      return this.#handle.begin()
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      this.#life.later(() => fail(error))
      return undefined
    }
  }

  #assertWritable(): void {
    if (this.#isClosed) throw this.#closed()
    if (this.#torn !== undefined) throw this.#torn
  }

  /** Truncates what a failed append wrote, and throws the append's error. */
  #undoAppend(cause: Error): never {
    try {
      this.#handle.change((fd) => ftruncateSync(fd, this.#size))
    } catch (error) {
      const message = `${this.path}: ${cause.message}; the partial write could not be truncated: ${asError(error).message}`
      this.#torn = new DiskError('IO', this.path, message, { cause, torn: true })
      throw this.#torn
    }
    throw diskError(cause, this.path)
  }

  #closed(): DiskError {
    return new DiskError('CLOSED', this.path, `${this.path} has been closed`)
  }
}

/** Reads until the buffer is full or the file ends, and returns the number of bytes. */
function readAll(fd: number, into: Uint8Array, position: number): number {
  let filled = 0
  while (filled < into.length) {
    const count = readSync(fd, into, filled, into.length - filled, position + filled)
    if (count === 0) break
    filled += count
  }
  return filled
}

/** Writes all parts at `position`. After a short write, the next write reports the error. */
function writeAll(fd: number, parts: readonly Uint8Array[], bytes: number, position: number): void {
  // A single part is the common case, and `writeSync` is cheaper for it.
  let written = parts.length === 1 ? writeSync(fd, parts[0]!, 0, bytes, position) : writevSync(fd, parts, position)
  while (written < bytes) {
    const count = writevSync(fd, partsFrom(parts, written), position + written)
    assert(count > 0, 'a write of at least one byte writes one or fails')
    written += count
  }
}

/** The parts without their first `skipped` bytes. */
function partsFrom(parts: readonly Uint8Array[], skipped: number): readonly Uint8Array[] {
  const rest: Uint8Array[] = []
  let toSkip = skipped
  for (const part of parts) {
    if (toSkip < part.length) rest.push(part.subarray(toSkip))
    toSkip = Math.max(0, toSkip - part.length)
  }
  return rest
}
