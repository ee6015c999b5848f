/**
 * Read-only access to a node's files. Nothing is copied, so the bytes and lists that it returns are valid only until the disk changes.
 *
 * The disk returns the same listing, and the same content, until a directory or a file changes. What is derived from one of them is
 * cached under that object, so it is never stale.
 */

import { getOrInsert } from '../../world/maps.ts'
import { type FileName, firstFileFrom, Listing, parseFileName } from './listing.ts'

export interface ViewedDisk {
  readonly profile?: { readonly ignoresCase?: boolean }
  /** The total time for which a read was in progress. Reads that overlap count once. */
  readonly readUs?: number
  /** The sorted names of the directories. */
  directories(): readonly string[]
  /** The files in a directory, sorted by name. The array is replaced when they change. */
  filesIn(directory: string): readonly { readonly name: string }[]
  /** The content of a file, or undefined if there is no such file. The array is replaced when the file changes. */
  look(directory: string, name: string): Uint8Array | undefined
  /** The files that the running process has open. */
  readonly openFiles: Iterable<{ readonly path: string }>
  /** Whether the running process holds a lock on the data directory. */
  readonly isLocked: boolean
  readonly freeBytes: number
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

export class DiskView {
  readonly #disk: ViewedDisk
  readonly #listings = new Map<string, Listing>()
  readonly #decoded = new WeakMap<Uint8Array, unknown>()

  constructor(disk: ViewedDisk) {
    this.#disk = disk
  }

  get ignoresCase(): boolean {
    return this.#disk.profile?.ignoresCase ?? false
  }

  get isLocked(): boolean {
    return this.#disk.isLocked
  }

  get freeBytes(): number {
    return this.#disk.freeBytes
  }

  /** The paths of the open files, as they were when they were opened. */
  openFiles(): readonly string[] {
    return [...this.#disk.openFiles].map(({ path }) => path)
  }

  /** The sorted names of the directories. */
  directories(): readonly string[] {
    return this.#disk.directories()
  }

  /** Whether a directory has no files. */
  isEmpty(directory: string): boolean {
    return this.#disk.filesIn(directory).length === 0
  }

  /** The files of a directory that have this extension, ascending by offset. */
  withExtension(directory: string, extension: string): readonly FileName[] {
    const listing = getOrInsert(this.#listings, directory, () => new Listing())
    listing.update(this.#disk.filesIn(directory))
    return listing.withExtension(extension)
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
    return this.#disk.durableNamesIn(directory).map(parseFileName)
  }

  /** What any power loss leaves under this name. Returns undefined if the name itself may be lost. */
  durableFile(directory: string, name: string): DurableFile | undefined {
    return this.#disk.durableFile(directory, name)
  }

  /** The files with content that a power loss may take. */
  unsyncedIn(directory: string): readonly FileName[] {
    return this.#disk.unsyncedIn(directory).map(parseFileName)
  }
}
