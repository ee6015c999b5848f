/** One directory: the entries that processes see, and those that survive a power loss. `directory-tree.ts` decides on changes. */

import { countWhile } from '../../../world/binary-search.ts'
import type { FileInode } from './file-inode.ts'

export type Inode = FileInode | DirectoryInode

export interface Entry {
  readonly name: string
  readonly inode: Inode
  /** Whether the name refers to this inode after any power loss. */
  isDurable: boolean
}

export class DirectoryInode {
  readonly kind = 'directory'
  readonly id: number
  readonly #entries = new Map<string, Entry>()
  readonly #sorted: Entry[] = []
  readonly #durable = new Map<string, Inode>()
  /** Derived from the entries on demand, and dropped when they change. */
  #listing: readonly Entry[] | undefined
  #subdirectories: readonly string[] | undefined

  constructor(id: number) {
    this.id = id
  }

  /** The entries that processes see, sorted by name. It is the same array until they change. */
  get listing(): readonly Readonly<Entry>[] {
    this.#listing ??= this.#sorted.slice()
    return this.#listing
  }

  /** The sorted names of the entries that are directories. */
  get subdirectories(): readonly string[] {
    this.#subdirectories ??= this.#sorted.filter(({ inode }) => inode.kind === 'directory').map(({ name }) => name)
    return this.#subdirectories
  }

  /** The entries that survive a power loss. */
  get durableEntries(): ReadonlyMap<string, Inode> {
    return this.#durable
  }

  get(name: string): Inode | undefined {
    return this.#entries.get(name)?.inode
  }

  /** Links a name to an inode, or unlinks it. */
  link(name: string, inode: Inode | undefined): void {
    const old = this.#entries.get(name)
    if (inode?.kind === 'directory' || old?.inode.kind === 'directory') this.#subdirectories = undefined
    this.#listing = undefined
    if (old !== undefined) this.#sorted.splice(this.#sorted.indexOf(old), 1)
    if (inode === undefined) {
      this.#entries.delete(name)
      return
    }
    const entry = { name, inode, isDurable: this.#durable.get(name) === inode }
    this.#entries.set(name, entry)
    const place = countWhile(this.#sorted, (each) => each.name < name)
    this.#sorted.splice(place, 0, entry)
  }

  /** Makes an earlier `link` durable. */
  linkDurably(name: string, inode: Inode | undefined): void {
    if (inode === undefined) this.#durable.delete(name)
    else this.#durable.set(name, inode)
    const entry = this.#entries.get(name)
    if (entry !== undefined) entry.isDurable = entry.inode === inode
  }

  /** Goes back to the durable entries, here and in all directories below. */
  revert(): void {
    for (const { name, isDurable } of this.listing) if (!isDurable) this.link(name, undefined)
    for (const [name, inode] of this.#durable) {
      if (!this.#entries.has(name)) this.link(name, inode)
      if (inode.kind === 'directory') inode.revert()
    }
  }
}
