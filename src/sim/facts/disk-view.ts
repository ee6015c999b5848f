/**
 * Read-only access to a node's files. Nothing is copied, so the bytes that it returns are valid only during the current event.
 *
 * The disk returns the same listing, and the same content, until a directory or a file changes. What is derived from one of them is
 * cached under that object, so it is never stale.
 */

export interface ViewedDisk {
  /** The sorted names of the directories. */
  directories(): readonly string[]
  /** The names of the files in a directory, in the disk's own order. The array is replaced when they change. */
  filesIn(directory: string): readonly string[]
  /** The content of a file, or undefined if there is no such file. The array is replaced when the file changes. */
  look(directory: string, name: string): Uint8Array | undefined
  /** The files that the running process has open. */
  readonly openFiles: Iterable<{ readonly path: string }>
  /** Whether the running process holds a lock on the data directory. */
  readonly isLocked: boolean
  /** The names that survive any power loss. */
  durableNamesIn(directory: string): readonly string[]
  durableFile(directory: string, name: string): DurableFile | undefined
  /** The names of the files with content that a power loss may take. */
  unsyncedIn(directory: string): readonly string[]
}

/** What any power loss leaves of a file. */
export interface DurableFile {
  readonly bytes: number
  /** The length of the prefix that is the file's current content. It is less after a truncation or a replacement. */
  readonly currentBytes: number
}

export interface FileName {
  readonly name: string
  /** What follows the last dot. */
  readonly extension: string
  /** The offset in a name of the form `<offset>.<extension>`. Otherwise it is -1. */
  readonly offset: number
}

interface Listing {
  readonly names: readonly string[]
  /** Ascending by offset. */
  readonly byExtension: ReadonlyMap<string, readonly FileName[]>
}

/** The number of digits of the offset in a file name. */
const DIGITS = 20
const NO_FILES: readonly FileName[] = []

export class DiskView {
  readonly #disk: ViewedDisk
  readonly #parsedNames = new Map<string, FileName>()
  readonly #listings = new Map<string, Listing>()
  readonly #decoded = new WeakMap<Uint8Array, unknown>()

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

  /** The sorted names of the directories. */
  directories(): readonly string[] {
    return this.#disk.directories()
  }

  /** The files of a directory that have this extension, ascending by offset. */
  withExtension(directory: string, extension: string): readonly FileName[] {
    const names = this.#disk.filesIn(directory)
    let listing = this.#listings.get(directory)
    if (listing?.names !== names) {
      listing = { names, byExtension: this.#byExtension(names) }
      this.#listings.set(directory, listing)
    }
    return listing.byExtension.get(extension) ?? NO_FILES
  }

  /** The files `<offset>.<extension>` of a directory from an offset on, ascending. */
  numbered(directory: string, extension: string, from = 0): readonly FileName[] {
    const files = this.withExtension(directory, extension)
    const first = firstFileFrom(files, from)
    return first === 0 ? files : files.slice(first)
  }

  /** The content of a file, which the caller must not change. The log directory itself has the empty name. */
  read(directory: string, name: string): Uint8Array | undefined {
    return this.#disk.look(directory, name)
  }

  /** The content of the file `<offset>.<extension>`. */
  readNumbered(directory: string, offset: number, extension: string): Uint8Array | undefined {
    const files = this.withExtension(directory, extension)
    const file = files[firstFileFrom(files, offset)]
    return file?.offset === offset ? this.read(directory, file.name) : undefined
  }

  /** Decodes a file, at most once for each content. Every call for one file must pass the same decoder. */
  decoded<Content>(directory: string, name: string, decode: (bytes: Uint8Array) => Content): Content | undefined {
    const bytes = this.read(directory, name)
    if (bytes === undefined) return undefined
    if (!this.#decoded.has(bytes)) this.#decoded.set(bytes, decode(bytes))
    return this.#decoded.get(bytes) as Content
  }

  /** The files that survive any power loss. */
  durableFilesIn(directory: string): readonly FileName[] {
    return this.#disk.durableNamesIn(directory).map((name) => this.#parse(name))
  }

  /** What any power loss leaves under this name. Returns undefined if the name itself may be lost. */
  durableFile(directory: string, name: string): DurableFile | undefined {
    return this.#disk.durableFile(directory, name)
  }

  /** The files with content that a power loss may take. */
  unsyncedIn(directory: string): readonly FileName[] {
    return this.#disk.unsyncedIn(directory).map((name) => this.#parse(name))
  }

  #byExtension(names: readonly string[]): Listing['byExtension'] {
    const byExtension = new Map<string, FileName[]>()
    for (const name of names) {
      const file = this.#parse(name)
      const files = byExtension.get(file.extension)
      if (files === undefined) byExtension.set(file.extension, [file])
      else insertByOffset(files, file)
    }
    return byExtension
  }

  #parse(name: string): FileName {
    let file = this.#parsedNames.get(name)
    if (file === undefined) {
      const dot = name.lastIndexOf('.')
      file = { name, extension: name.slice(dot + 1), offset: dot === DIGITS ? offsetOf(name) : -1 }
      this.#parsedNames.set(name, file)
    }
    return file
  }
}

/** Files are mostly created in the order of their offsets, so the place is searched from the end. */
function insertByOffset(files: FileName[], file: FileName): void {
  let at = files.length
  for (; at > 0 && files[at - 1]!.offset > file.offset; at--) files[at] = files[at - 1]!
  files[at] = file
}

/** The index of the first file at or above the offset, or the number of files if there is none. */
export function firstFileFrom(files: readonly FileName[], offset: number): number {
  let low = 0
  let high = files.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (files[middle]!.offset < offset) low = middle + 1
    else high = middle
  }
  return low
}

/** Returns -1 if the name does not begin with digits. */
function offsetOf(name: string): number {
  let offset = 0
  for (let index = 0; index < DIGITS; index++) {
    const digit = name.charCodeAt(index) - 0x30
    if (digit < 0 || digit > 9) return -1
    offset = offset * 10 + digit
  }
  return offset
}
