/**
 * The aborted transactions whose markers are in one segment, so that consumers can skip their records.
 *
 * ```
 * .txnindex   [version i16 = 0][producerId i64][firstOffset i64][lastOffset i64, of the marker][lastStableOffset i64]
 * ```
 *
 * Entries ascend in `lastOffset`. There is no file before the first one. An application may abort a hundred times a second
 * for weeks, so entries stay in the file, and memory holds only a summary of each block. Unlike
 * the other indexes, this one must be complete: an entry that cannot be written fails the append of its marker. Source: KIP-98,
 * Kafka's `TransactionIndex`.
 */

import { assert } from '../../../world/assert.ts'
import { countWhile } from '../../../world/binary-search.ts'
import { type Disk, DiskError, type DiskFile } from '../../../world/disk.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'

const ENTRY_BYTES = 34
/** A block, which is the unit of reading, takes this share of a segment's read size. */
const BLOCK_SHARE = 1 / 4

/** A consumer skips this producer's records from `firstOffset` up to the abort marker. */
export interface AbortedTransaction {
  readonly producerId: number
  readonly firstOffset: number
}

export interface TransactionEntry extends AbortedTransaction {
  /** The offset of the marker. */
  readonly lastOffset: number
  /** The first offset of the oldest transaction still open after the marker, or else the offset after the marker. */
  readonly lastStableOffset: number
}

/** The in-memory summary of a block. */
interface Block {
  /** The sum of the digests of its entries. */
  readonly digest: number
  readonly entries: number
  readonly lastOffset: number
  /** The lowest first offset in the block. */
  readonly firstOffset: number
  readonly lastStableOffset: number
}

export class TransactionIndex {
  readonly #disk: Disk
  readonly #blockEntries: number
  readonly #blockBytes: number
  #path: string
  #file: DiskFile | undefined
  #blocks: Block[] = []

  constructor(disk: Disk, path: string, readBytes: number) {
    this.#blockEntries = Math.max(1, Math.floor((readBytes * BLOCK_SHARE) / ENTRY_BYTES))
    this.#blockBytes = this.#blockEntries * ENTRY_BYTES
    this.#disk = disk
    this.#path = path
  }

  /** Undefined until the file exists. */
  get file(): DiskFile | undefined {
    return this.#file
  }

  /** Changes with any field of any entry, and is 0 without entries. The file has no checksum, so the recovery points keep this one. */
  get digest(): number {
    return this.#blocks.reduce((sum, { digest }) => (sum + digest) >>> 0, 0)
  }

  get #lastOffset(): number {
    return this.#blocks.at(-1)?.lastOffset ?? -1
  }

  /** Opens an existing file. @throws {DiskError} */
  open(): void {
    this.#file = this.#disk.open(this.#path, { create: false })
  }

  /** Returns the file, a new one if there was none. @throws {DiskError} */
  create(): DiskFile {
    this.#file ??= this.#disk.open(this.#path, { create: true })
    return this.#file
  }

  /** Switches to the new path after a rename. `file` is the reopened file, if there is one. */
  renamed(path: string, file: DiskFile | undefined): void {
    this.#path = path
    this.#file = file
  }

  /**
   * Appends an entry to the page cache, and returns a function that undoes this. @throws {DiskError} with nothing
   * changed.
   */
  append(entry: TransactionEntry): () => void {
    assert(entry.lastOffset > this.#lastOffset, 'transactions are indexed in the order of their markers')
    const file = this.create()
    const size = file.size
    file.append([encodeEntry(entry)])
    const last = this.#blocks.at(-1)
    const before = last !== undefined && last.entries < this.#blockEntries ? this.#blocks.pop() : undefined
    this.#blocks.push(blockWith(before, entry))
    return () => {
      this.#blocks.pop()
      if (before !== undefined) this.#blocks.push(before)
      file.truncate(size)
    }
  }

  /**
   * The first block that may have transactions with records in `[fromOffset, endOffset)`. Returns
   * undefined if this segment has none, and `none later` if no later segment has any either.
   */
  blockWithin(fromOffset: number, endOffset: number): number | 'none later' | undefined {
    for (let at = this.#blockAt(fromOffset); at < this.#blocks.length; at++) {
      if (this.#blocks[at]!.firstOffset < endOffset) return at
      // All transactions that were open here began after the range.
      if (this.#blocks[at]!.lastStableOffset >= endOffset) return 'none later'
    }
    return undefined
  }

  /** The offset after the last marker of a block. */
  endOfBlock(block: number): number {
    return this.#blocks[block]!.lastOffset + 1
  }

  /** Reads the entries of a block. There may be fewer during a truncation. It fails with `CORRUPT` if they have changed. */
  readBlock(block: number, done: (error: DiskError | undefined, entries: readonly TransactionEntry[]) => void): void {
    const known = this.#blocks[block]!
    this.#readBlock(block, block * this.#blockBytes + known.entries * ENTRY_BYTES, (error, entries) => {
      const digest = entries.reduce((sum, entry) => (sum + digestOf(entry)) >>> 0, 0)
      if (error !== undefined || this.#blocks[block] !== known || digest === known.digest) return done(error, entries)
      done(new DiskError('CORRUPT', this.#path, `${this.#path} has a wrong entry`), [])
    })
  }

  /** The first block with a marker at or above `offset`, or the number of blocks. */
  #blockAt(offset: number): number {
    return countWhile(this.#blocks, ({ lastOffset }) => lastOffset < offset)
  }

  /**
   * Loads an existing file. Returns false if it is invalid for markers in `[fromOffset, endOffset)`. @throws
   * {DiskError}
   */
  async load({ promises }: World, fromOffset: number, endOffset: number): Promise<boolean> {
    const size = this.#file?.size ?? 0
    if (size % ENTRY_BYTES !== 0) return false
    for (let index = 0; index * this.#blockBytes < size; index++) {
      const entries = await promised<readonly TransactionEntry[]>(promises, (done) =>
        this.#readBlock(index, size, done),
      )
      let block: Block | undefined
      for (const entry of entries) {
        const { lastOffset } = entry
        const isNext = lastOffset > (block?.lastOffset ?? this.#lastOffset)
        if (!isNext || lastOffset < fromOffset || lastOffset >= endOffset || !isSensible(entry)) return false
        block = blockWith(block, entry)
      }
      if (
        block === undefined ||
        entries.length * ENTRY_BYTES !== Math.min(this.#blockBytes, size - index * this.#blockBytes)
      ) {
        return false
      }
      this.#blocks.push(block)
    }
    return true
  }

  /**
   * Loads the entries of markers in `[fromOffset, endOffset)`, and removes the later ones, which may be torn. Returns false unless
   * the file begins with entries that have this digest; `clear` must follow then. @throws {DiskError}
   */
  async loadConfirmed({ promises }: World, fromOffset: number, endOffset: number, digest: number): Promise<boolean> {
    const size = this.#file?.size ?? 0
    let isConfirmed = digest === 0
    let sum = 0
    let kept = 0
    for (let index = 0; index * this.#blockBytes < size; index++) {
      const entries = await promised<readonly TransactionEntry[]>(promises, (done) =>
        this.#readBlock(index, size, done),
      )
      for (const [at, entry] of entries.entries()) {
        sum = (sum + digestOf(entry)) >>> 0
        isConfirmed ||= sum === digest
        const isNext =
          index * this.#blockEntries + at === kept && entry.lastOffset > Math.max(this.#lastOffset, fromOffset - 1)
        if (!isNext || entry.lastOffset >= endOffset || !isSensible(entry)) continue
        this.#blocks[index] = blockWith(this.#blocks[index], entry)
        kept++
      }
    }
    if (kept * ENTRY_BYTES < size) this.#file!.truncate(kept * ENTRY_BYTES)
    return isConfirmed
  }

  /** Removes all entries, before a rebuild. @throws {DiskError} */
  clear(): void {
    this.#blocks = []
    if ((this.#file?.size ?? 0) > 0) this.#file!.truncate(0)
  }

  /** Drops the transactions whose markers are at or above `endOffset`. @throws {DiskError} */
  async truncate({ promises }: World, endOffset: number): Promise<void> {
    const at = this.#blockAt(endOffset)
    if (at === this.#blocks.length) return
    const entries = await promised<readonly TransactionEntry[]>(promises, (done) => this.readBlock(at, done))
    const kept = entries.filter(({ lastOffset }) => lastOffset < endOffset)
    this.#blocks.length = at
    const block = kept.reduce<Block | undefined>(blockWith, undefined)
    if (block !== undefined) this.#blocks.push(block)
    this.#file!.truncate(at * this.#blockBytes + kept.length * ENTRY_BYTES)
  }

  /** Asserts that memory and file agree, and that the markers are in `[fromOffset, endOffset)`. */
  check(fromOffset: number, endOffset: number): void {
    let entries = 0
    let nextOffset = fromOffset
    for (const block of this.#blocks) {
      assert(entries % this.#blockEntries === 0, 'only the last block of a transaction index is incomplete')
      assert(block.lastOffset >= nextOffset, 'the markers in a transaction index ascend from the base of its segment')
      entries += block.entries
      nextOffset = block.lastOffset + 1
    }
    assert(nextOffset <= endOffset, 'an indexed marker is in its segment')
    assert(
      (this.#file?.size ?? 0) === entries * ENTRY_BYTES,
      'a transaction index file has exactly the summarized entries',
    )
  }

  #readBlock(index: number, fileBytes: number, done: Parameters<TransactionIndex['readBlock']>[1]): void {
    const from = index * this.#blockBytes
    const bytes = new Uint8Array(Math.min(this.#blockBytes, fileBytes - from))
    this.#file!.read(from, bytes, (error, count) => {
      if (error !== undefined) return done(error, [])
      const view = new DataView(bytes.buffer)
      const entries = Math.floor(count / ENTRY_BYTES)
      done(
        undefined,
        Array.from({ length: entries }, (_, entry) => decodeEntry(view, entry * ENTRY_BYTES)),
      )
    })
  }
}

function blockWith(block: Block | undefined, entry: TransactionEntry): Block {
  const { firstOffset, lastOffset, lastStableOffset } = entry
  const digest = ((block?.digest ?? 0) + digestOf(entry)) >>> 0
  const lowest = Math.min(block?.firstOffset ?? firstOffset, firstOffset)
  return { entries: (block?.entries ?? 0) + 1, digest, firstOffset: lowest, lastOffset, lastStableOffset }
}

/** Each step is a bijection, so a change of one half of one field always changes the result. */
function digestOf({ producerId, firstOffset, lastOffset, lastStableOffset }: TransactionEntry): number {
  let digest = 1
  for (const field of [producerId, firstOffset, lastOffset, lastStableOffset]) {
    for (const half of [field, field / 2 ** 32]) digest = Math.imul(digest ^ (digest >>> 15) ^ half, 0x9e3779b1)
  }
  return digest >>> 0
}

function isSensible({ producerId, firstOffset, lastOffset, lastStableOffset }: TransactionEntry): boolean {
  return producerId >= 0 && firstOffset >= 0 && firstOffset < lastOffset && lastStableOffset <= lastOffset + 1
}

function encodeEntry({ producerId, firstOffset, lastOffset, lastStableOffset }: TransactionEntry): Uint8Array {
  const bytes = new Uint8Array(ENTRY_BYTES)
  const view = new DataView(bytes.buffer)
  view.setInt16(0, 0)
  for (const [index, value] of [producerId, firstOffset, lastOffset, lastStableOffset].entries()) {
    view.setBigInt64(2 + 8 * index, BigInt(value))
  }
  return bytes
}

/** The version is not checked: 0 is the only one, and another layout would fail the later checks. */
function decodeEntry(view: DataView, at: number): TransactionEntry {
  const [producerId, firstOffset, lastOffset, lastStableOffset] = [2, 10, 18, 26].map((field) =>
    Number(view.getBigInt64(at + field)),
  )
  return {
    producerId: producerId!,
    firstOffset: firstOffset!,
    lastOffset: lastOffset!,
    lastStableOffset: lastStableOffset!,
  }
}
