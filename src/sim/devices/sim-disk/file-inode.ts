/**
 * One file: its content in the page cache, its durable content, and the pages in which they differ.
 *
 * A page is clean, dirty (stamped with the generation in which it changed) or dropped. A page is dropped if its sync
 * failed: the kernel considers it clean although it was never written (fsyncgate; Rebello et al., ATC 2020). A sync
 * covers the pages and the size at the time of its call, however long it takes. The content is zero beyond its
 * size. `power-loss.ts` decides what survives a power loss.
 */

import { assert } from '../../../world/assert.ts'

/** The kernel writes pages, but only sectors are atomic. */
export const PAGE_BYTES = 4096
export const SECTOR_BYTES = 512
/** A bit mask with all sectors of a page. */
export const ALL_SECTORS = 0xff

const NO_BYTES = new Uint8Array(0)
const GROWN_BYTES_MIN = 2048
const CLEAN = 0
const DROPPED = 0x3fff_ffff

/** A sync in progress. */
export interface PendingSync {
  /** The sync covers pages of this generation and earlier ones. */
  readonly generation: number
  /** The file size at the call, reduced by later truncations. */
  size: number
}

/** Bytes `[from, to)` that cannot be read. */
export interface UnreadableRange {
  readonly from: number
  readonly to: number
  /** Only the next read fails. */
  readonly once: boolean
}

export class FileInode {
  readonly kind = 'file'
  readonly id: number
  /** The number of handles that the current process has open. */
  openHandles = 0
  /** False once the file has been unlinked. */
  linked = true
  unreadable: readonly UnreadableRange[] = []
  /** The machine's wall time of the last change, in milliseconds. The caller that changes the file sets it. */
  modifiedMs = 0

  #content = NO_BYTES
  #size = 0
  /** The result of `view`, until the content changes. */
  #view: Uint8Array | undefined
  /** Undefined while the durable content is a prefix of the content, which is so until a truncation or a failed sync. */
  #durable: Uint8Array | undefined
  #durableSize = 0
  /** Durable bytes below this position belong to the current content. A truncation lowers it until the next sync. */
  #durableValid = 0
  /** Stamp of each page of the content. */
  #stamps: number[] = []
  #generation = 1
  /** All pages below this index are clean. */
  #lowestUnclean = 0
  #pending: readonly PendingSync[] = []

  constructor(id: number) {
    this.id = id
  }

  get size(): number {
    return this.#size
  }

  /** The length of the prefix of the current content that is durable. */
  get durablePrefix(): number {
    return this.#durableValid
  }

  get durableSize(): number {
    return this.#durableSize
  }

  /** Appends the first `most` bytes of the parts. */
  append(parts: readonly Uint8Array[], most: number): void {
    const start = this.#size
    const end = start + most
    this.#reserve(end)
    let at = start
    for (const part of parts) {
      const count = Math.min(part.length, end - at)
      this.#content.set(count === part.length ? part : part.subarray(0, count), at)
      at += count
    }
    assert(at === end, 'the parts have the bytes that are appended')
    this.#size = end
    this.#view = undefined
    this.#stamp(start, end)
  }

  /** Truncates the file to `size`. */
  truncate(size: number): void {
    this.#separateDurable()
    this.#content.fill(0, size, this.#size)
    this.#stamps.fill(CLEAN, Math.ceil(size / PAGE_BYTES))
    this.#size = size
    this.#view = undefined
    this.#durableValid = Math.min(this.#durableValid, size)
    if (size % PAGE_BYTES !== 0) this.#stamp(size, size + 1)
    for (const pending of this.#pending) pending.size = Math.min(pending.size, size)
  }

  /** Copies bytes starting at `position`, and returns their count. */
  read(position: number, into: Uint8Array): number {
    const count = Math.max(0, Math.min(into.length, this.#size - position))
    if (count > 0) into.set(this.#content.subarray(position, position + count))
    return count
  }

  beginSync(): PendingSync {
    const pending = { generation: this.#generation++, size: this.#size }
    this.#pending = [...this.#pending, pending]
    return pending
  }

  /** Makes the pages that the sync covers durable. */
  completeSync(sync: PendingSync): void {
    this.#pending = this.#pending.filter((pending) => pending !== sync)
    if (this.#durable !== undefined && sync.size > this.#durable.length) this.#durable = grown(this.#durable, sync.size)
    this.#eachCovered(sync, (page, stamp) => {
      const from = page * PAGE_BYTES
      const to = Math.min(from + PAGE_BYTES, sync.size)
      if (from < to) this.#durable?.set(this.#content.subarray(from, to), from)
      // A page that changed after the call stays dirty, though its older bytes are durable.
      if (stamp <= sync.generation) this.#stamps[page] = CLEAN
    })
    const size = Math.max(sync.size, this.#durableValid)
    this.#durable?.fill(0, size, Math.max(size, this.#durableSize))
    this.#durableSize = size
    this.#durableValid = size
    this.#raiseLowestUnclean()
  }

  /** Fails the sync. The kernel marks its pages clean and never writes them. */
  failSync(sync: PendingSync): void {
    this.#separateDurable()
    this.#pending = this.#pending.filter((pending) => pending !== sync)
    this.#eachCovered(sync, (page, stamp) => {
      if (stamp <= sync.generation) this.#stamps[page] = DROPPED
    })
  }

  /** Bytes in pages that are not durable. */
  unsyncedBytes(): number {
    let bytes = 0
    for (let page = this.#lowestUnclean; page < this.#pages(); page++) {
      if (this.#stamps[page] !== CLEAN) bytes += Math.min(PAGE_BYTES, this.#size - page * PAGE_BYTES)
    }
    return bytes
  }

  /**
   * Applies the death of the process. Dropped pages that `reverts` selects are evicted, so reads return their durable
   * content.
   */
  afterKill(reverts: (page: number) => boolean): void {
    this.#pending = []
    this.openHandles = 0
    for (let page = this.#lowestUnclean; page < this.#pages(); page++) {
      if (this.#stamps[page] !== DROPPED || !reverts(page)) continue
      const from = page * PAGE_BYTES
      this.#content.set(this.#durablePart(from, Math.min(from + PAGE_BYTES, this.#size)), from)
      this.#view = undefined
      this.#stamps[page] = CLEAN
    }
  }

  /**
   * Applies a power loss. The file gets `size` bytes, between its durable and its current size. In each dirty page, the
   * sectors in the bit mask `sectorsKept(page)` keep their new content, and the others revert to their durable content.
   */
  afterPowerLoss(size: number, sectorsKept: (page: number) => number): void {
    const left = new Uint8Array(size)
    left.set(this.#durableBytes.subarray(0, Math.min(size, this.#durableSize)))
    for (let page = this.#lowestUnclean; page < this.#pages(); page++) {
      const stamp = this.#stamps[page]!
      if (stamp === CLEAN || stamp === DROPPED) continue
      const kept = sectorsKept(page)
      for (let sector = 0; sector < PAGE_BYTES / SECTOR_BYTES; sector++) {
        if ((kept & (1 << sector)) === 0) continue
        const from = page * PAGE_BYTES + sector * SECTOR_BYTES
        const to = Math.min(from + SECTOR_BYTES, size)
        if (from < to) this.#copyContent(left, from, to)
      }
    }
    this.#startFrom(left)
  }

  /** Flips bits of a byte, both in the page cache and in the durable content. */
  flip(position: number, bits: number): void {
    assert(position < this.#size, 'a corrupted byte is within the file')
    this.#content[position] = this.#content[position]! ^ bits
    this.#view = undefined
    if (this.#durable !== undefined && position < this.#durableSize)
      this.#durable[position] = this.#durable[position]! ^ bits
  }

  /** A view of the content, valid until the file changes. Until then, every call returns the same array. */
  view(): Uint8Array {
    this.#view ??= this.#content.subarray(0, this.#size)
    return this.#view
  }

  /** A copy of the content. */
  content(): Uint8Array {
    return this.#content.slice(0, this.#size)
  }

  /** A copy of the durable content. */
  durable(): Uint8Array {
    return this.#durableBytes.slice(0, this.#durableSize)
  }

  #startFrom(left: Uint8Array<ArrayBuffer>): void {
    this.#content = left
    this.#size = left.length
    this.#view = undefined
    this.#durable = undefined
    this.#durableSize = left.length
    this.#durableValid = left.length
    this.#stamps = new Array<number>(this.#pages()).fill(CLEAN)
    this.#lowestUnclean = 0
    this.#pending = []
    this.openHandles = 0
  }

  /** Copies content `[from, to)`, with zeros beyond its end. */
  #copyContent(into: Uint8Array, from: number, to: number): void {
    const end = Math.min(to, this.#size)
    if (from < end) into.set(this.#content.subarray(from, end), from)
    into.fill(0, Math.max(from, end), to)
  }

  #durablePart(from: number, to: number): Uint8Array {
    const part = new Uint8Array(to - from)
    const end = Math.min(to, this.#durableSize)
    if (from < end) part.set(this.#durableBytes.subarray(from, end))
    return part
  }

  #eachCovered(sync: PendingSync, act: (page: number, stamp: number) => void): void {
    const pages = Math.ceil(sync.size / PAGE_BYTES)
    for (let page = this.#lowestUnclean; page < pages; page++) {
      const stamp = this.#stamps[page]!
      if (stamp !== CLEAN && stamp !== DROPPED) act(page, stamp)
    }
  }

  #stamp(start: number, end: number): void {
    if (end <= start) return
    const first = Math.floor(start / PAGE_BYTES)
    const last = Math.floor((end - 1) / PAGE_BYTES)
    this.#stamps.fill(this.#generation, first, last + 1)
    if (first < this.#lowestUnclean) this.#lowestUnclean = first
  }

  #raiseLowestUnclean(): void {
    const pages = this.#pages()
    while (this.#lowestUnclean < pages && this.#stamps[this.#lowestUnclean] === CLEAN) this.#lowestUnclean++
  }

  #pages(): number {
    return Math.ceil(this.#size / PAGE_BYTES)
  }

  #reserve(bytes: number): void {
    if (bytes > this.#content.length) this.#content = grown(this.#content, bytes)
    while (this.#stamps.length * PAGE_BYTES < bytes) this.#stamps.push(CLEAN)
  }

  /** The first `#durableSize` of these bytes are the durable content. */
  get #durableBytes(): Uint8Array {
    return this.#durable ?? this.#content
  }

  #separateDurable(): void {
    this.#durable ??= this.#content.slice(0, this.#durableSize)
  }
}

/** Most files are small and written once, so the first allocation is exact. Later ones at least double the capacity. */
function grown(bytes: Uint8Array, needed: number): Uint8Array<ArrayBuffer> {
  const roomy = bytes.length === 0 ? 0 : Math.max(GROWN_BYTES_MIN, 2 * bytes.length)
  const more = new Uint8Array(Math.max(needed, roomy))
  more.set(bytes)
  return more
}
