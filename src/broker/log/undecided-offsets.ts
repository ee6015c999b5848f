/**
 * The offsets of a log at which it is not known whether a record is committed or aborted. Such a range reaches from the first record
 * of a transaction to unreadable bytes that may hold its marker. It ends only if the damage is truncated, or the range is deleted.
 *
 * An empty file keeps each range. Without it, a later start would trust the indexes and snapshots that were derived from the damaged
 * log, because it does not read every batch.
 */

import type { World } from '../../world/world.ts'
import { joinPath, syncDirectory } from './files.ts'
import { newRangeFile, type OffsetRange, type RangeFile, rangeFilesOf } from './range-files.ts'

export class UndecidedOffsets {
  readonly #world: World
  readonly #directory: string
  /** The files that exist, and those that should. */
  #written: readonly RangeFile[]
  #ranges: readonly RangeFile[]

  /** `names` are those of the files in the directory. */
  constructor(world: World, directory: string, names: Iterable<string>) {
    this.#world = world
    this.#directory = directory
    this.#written = this.#ranges = rangeFilesOf(names, 'undecided')
  }

  get ranges(): readonly OffsetRange[] {
    return this.#ranges
  }

  /** The first undecided offset at or after this one, or infinity. */
  firstFrom(offset: number): number {
    let first = Infinity
    for (const { from, until } of this.#ranges) if (offset < until) first = Math.min(first, Math.max(from, offset))
    return first
  }

  /** They count at once. `settle` must follow before anything that was derived with them is trusted by a later start. */
  add(ranges: readonly OffsetRange[]): void {
    for (const range of ranges) {
      if (this.#ranges.some(({ from, until }) => from <= range.from && range.until <= until)) continue
      this.#ranges = [...this.#ranges, newRangeFile(range, 'undecided', [])]
    }
  }

  /** Drops the ranges that a log with these offsets is rid of, and makes the others durable. It can be repeated. @throws {DiskError} */
  async settle(startOffset: number, endOffset: number): Promise<void> {
    const { disk } = this.#world
    const ranges = this.#ranges.filter(({ until }) => startOffset < until && until < endOffset)
    const added = ranges.filter((range) => !this.#written.includes(range))
    const dropped = this.#written.filter((range) => !ranges.includes(range))
    this.#ranges = ranges
    for (const { name } of added) disk.open(joinPath(this.#directory, name), { create: true }).close()
    for (const { name } of dropped) disk.remove(joinPath(this.#directory, name))
    this.#written = ranges
    if (added.length + dropped.length > 0) await syncDirectory(this.#world, this.#directory)
  }
}
