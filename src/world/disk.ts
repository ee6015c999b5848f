/**
 * A disk with directories and append-only files that support positional reads.
 *
 * Paths are relative to the disk's root and use `/`. A disk may ignore the case of names. Synchronous methods throw
 * `DiskError`, and asynchronous ones pass it to `done`.
 *
 * A process kill loses nothing that `append`, `truncate`, `rename`, `remove` or `makeDirectory` did, because the page
 * cache survives. A power loss keeps at least a file's contents as of its last completed `sync`, and a directory's
 * entries as of its last completed `syncDirectory`. Each later page or entry may independently be kept, lost or torn.
 */
export interface Disk {
  /**
   * True if `syncDirectory` has no effect, as on Windows. It is known once a first call has completed. Such a file system
   * journals its changes in order, so the `sync` of a file that has changed its size makes all earlier entries durable.
   */
  readonly ignoresDirectorySyncs?: boolean
  /** Creates the directory and its missing parents; no error if it exists. */
  makeDirectory(path: string): void
  /** Entries of a directory, in ascending order of their UTF-16 code units. Errors: `NOT_FOUND`, `NOT_A_DIRECTORY`. */
  list(path: string): readonly DirectoryEntry[]
  /**
   * Opens a file for appending and positional reads. A missing file is created with `create: true`, and is otherwise
   * `NOT_FOUND`. A new entry is durable only after `syncDirectory` of its directory.
   */
  open(path: string, options: { readonly create: boolean }): DiskFile
  /**
   * Moves a file or directory. An existing file at `to` is replaced atomically. Windows requires open files to be
   * closed first. Errors: `NOT_FOUND`; `EXISTS` if `to` is a directory.
   */
  rename(from: string, to: string): void
  /** Removes a file, or a directory with everything below it. Errors: `NOT_FOUND`. */
  remove(path: string): void
  /**
   * Makes a directory's entries (new, removed and renamed files) durable, unless the disk
   * `ignoresDirectorySyncs`.
   */
  syncDirectory(path: string, done: (error: DiskError | undefined) => void): void
  /**
   * Locks the directory through a file `.lock`, until `release` or until the process ends in any way. Errors: `LOCKED`
   * if another process or incarnation holds the lock.
   */
  lock(directory: string, done: (error: DiskError | undefined, lock: DiskLock | undefined) => void): void
  /** Measures the size and free space of the volume that contains the disk's root. Errors: `NOT_FOUND`, `IO`. */
  measure(done: (error: DiskError | undefined, volume: DiskVolume | undefined) => void): void
}

/** The sizes of a volume in bytes; −1 if unlimited or unknown. */
export interface DiskVolume {
  readonly totalBytes: number
  /** The space available to this process, which may be less than the free space. */
  readonly usableBytes: number
}

export interface DirectoryEntry {
  readonly name: string
  readonly kind: 'file' | 'directory'
}

export interface DiskLock {
  release(): void
}

export interface DiskFile {
  readonly path: string
  /** The file's size in bytes, as this process sees it. */
  readonly size: number
  /**
   * The wall time in milliseconds of the last change before the file was opened, or of its creation if it is new.
   * Accurate to a tenth of a second.
   */
  readonly modifiedMs: number
  /**
   * Appends the parts in order to the page cache, so they survive a process kill but not a power loss. The append is
   * atomic: after an error (`FULL`, `IO`) the file is unchanged. If it cannot be restored, the error has the code `IO`
   * and `torn` set, and nothing more may be written to the file. The caller may reuse the parts when this returns.
   */
  append(parts: readonly Uint8Array[]): void
  /**
   * Fills `into` from `position` on. `count` is less than `into.length` only at the end of the file, and 0 at or past
   * it. `into` is borrowed until `done`.
   */
  read(position: number, into: Uint8Array, done: (error: DiskError | undefined, count: number) => void): void
  /** Makes everything appended before this call durable. After an error, the state on disk is unknown; do not retry. */
  sync(done: (error: DiskError | undefined) => void): void
  /** Truncates the file to `size` bytes, which must not exceed its current size. */
  truncate(size: number): void
  /** Releases the handle. A read or sync in progress still completes. Safe to call more than once. */
  close(): void
}

/** How long a disk blocks before it reports `BUSY`. */
export const BUSY_PAUSE_MS = 25
/** How long a name may stay `BUSY` before that counts as a failure. */
export const BUSY_WAIT_MS = 10_000

/**
 * `DENIED`: the process lacks permission. `READ_ONLY`: the file system is read-only. `BUSY`: another program, such as a virus
 * scanner, seems to hold the name. The caller may repeat the `open`, `rename` or `remove` at once. `CORRUPT`: a reader has found
 * that the bytes are not those that were written.
 */
export type DiskErrorCode =
  | 'NOT_FOUND'
  | 'EXISTS'
  | 'NOT_A_DIRECTORY'
  | 'FULL'
  | 'IO'
  | 'LOCKED'
  | 'CLOSED'
  | 'DENIED'
  | 'READ_ONLY'
  | 'BUSY'
  | 'CORRUPT'

/** An operating failure of the disk. Programs should check `code`, not the message. */
export class DiskError extends Error {
  override readonly name = 'DiskError'
  readonly code: DiskErrorCode
  readonly path: string
  /** An append failed partway, and the file could not be truncated to its previous size. */
  readonly torn: boolean

  constructor(
    code: DiskErrorCode,
    path: string,
    message: string,
    options?: ErrorOptions & { readonly torn?: boolean },
  ) {
    super(message, options)
    this.code = code
    this.path = path
    this.torn = options?.torn ?? false
  }
}

/** Repeats an operation while its name is `BUSY`, and blocks meanwhile. @throws {DiskError} `DENIED` after `waitMs`. */
export function whileBusy<T>(act: () => T, waitMs = BUSY_WAIT_MS): T {
  for (let waitedMs = 0; ; waitedMs += BUSY_PAUSE_MS) {
    try {
      return act()
    } catch (error) {
      if (!(error instanceof DiskError && error.code === 'BUSY')) throw error
      if (waitedMs >= waitMs) throw stillBusy(error)
    }
  }
}

/** The failure for a name that was `BUSY` for too long. */
export function stillBusy(error: DiskError): DiskError {
  const advice = 'check its permissions, and exclude the data directory from virus scanners, indexers and backups'
  return new DiskError('DENIED', error.path, `${error.message}; it is still refused after retries: ${advice}`, {
    cause: error,
  })
}

/** An empty file that does nothing, for a process that has stopped. */
export function inertFile(path: string): DiskFile {
  const nothing = () => undefined
  return {
    path,
    size: 0,
    modifiedMs: 0,
    append: nothing,
    read: nothing,
    sync: nothing,
    truncate: nothing,
    close: nothing,
  }
}
