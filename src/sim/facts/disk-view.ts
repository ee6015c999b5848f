/**
 * A node's directories at one instant. Each directory is listed at most once and nothing is copied, so a view is valid only
 * during the current event.
 */

export interface ViewedDisk {
  directories(): readonly string[]
  /** Names of the files in a directory, in the disk's own order. */
  filesIn(directory: string): readonly string[]
  /** The content of a file, valid until the file changes. Returns undefined if there is no such file. */
  look(directory: string, name: string): Uint8Array | undefined
  /** The paths of all files. */
  files(): readonly string[]
  /** The files that the running process has open. */
  readonly openFiles: Iterable<{ readonly path: string }>
  /** Whether the running process holds a lock on the data directory. */
  readonly isLocked: boolean
  durableFilesIn(directory: string): ReadonlyMap<string, DurableFile>
}

/** What any power loss leaves of a file. */
export interface DurableFile {
  readonly bytes: number
  /** The length of the prefix that is the file's current content. It is less after a truncation or a replacement. */
  readonly currentBytes: number
}

/** A file that is named for an offset. */
export interface NumberedFile {
  readonly offset: number
  readonly name: string
}

/** Digits of the offset in a file name. */
const DIGITS = 20

export class DiskView {
  readonly #disk: ViewedDisk
  readonly #names = new Map<string, readonly string[]>()

  constructor(disk: ViewedDisk) {
    this.#disk = disk
  }

  get isLocked(): boolean {
    return this.#disk.isLocked
  }

  /** The paths of the open files, as they were when they were opened. */
  openFiles(): readonly string[] {
    return [...this.#disk.openFiles].map(({ path }) => path)
  }

  /** Lists the whole disk. */
  hasFile(path: string): boolean {
    return this.#disk.files().includes(path)
  }

  /** Names of directories, in order. */
  directories(): readonly string[] {
    return this.#disk.directories()
  }

  /** Names of the files in a directory, in the disk's own order. */
  filesIn(directory: string): readonly string[] {
    let names = this.#names.get(directory)
    if (names === undefined) {
      names = this.#disk.filesIn(directory)
      this.#names.set(directory, names)
    }
    return names
  }

  /** The files `<offset>.<kind>` of a directory from an offset on, ascending. */
  numbered(directory: string, kind: string, from: number): readonly NumberedFile[] {
    const files: NumberedFile[] = []
    for (const name of this.filesIn(directory)) {
      if (!name.endsWith(kind) || name.charAt(DIGITS) !== '.' || name.length !== DIGITS + 1 + kind.length) continue
      const offset = offsetOf(name)
      if (offset >= from) files.push({ offset, name })
    }
    return files.sort((left, right) => left.offset - right.offset)
  }

  /** The files that survive any power loss, by name. The log directory itself has the empty name. */
  durableFilesIn(directory: string): ReadonlyMap<string, DurableFile> {
    return this.#disk.durableFilesIn(directory)
  }

  /** The content of a file, which the caller must not change. Returns undefined if there is no such file. */
  read(directory: string, name: string): Uint8Array | undefined {
    return this.#disk.look(directory, name)
  }
}

/** Parses digit by digit, because every roll does this for every file and `Number` is much slower. */
function offsetOf(name: string): number {
  let offset = 0
  for (let index = 0; index < DIGITS; index++) offset = offset * 10 + name.charCodeAt(index) - 0x30
  return offset
}
