/**
 * A log's side of compaction: how far it is compacted, and the replacement of its segments by cleaned ones. The cleaner
 * (`cleaner/`) chooses the logs and writes the cleaned segments.
 */

import { assert } from '../../world/assert.ts'
import { asDiskError } from './files.ts'
import type { LogAccess } from './log-access.ts'
import { type LogParts, persistCheckpoints } from './log-parts.ts'
import type { Segment } from './segments/segment.ts'
import type { SegmentList } from './segments/segment-list.ts'
import { swapSegments } from './segments/segment-swap.ts'

export class LogCompaction {
  readonly #parts: LogParts
  readonly #segments: SegmentList
  readonly #access: LogAccess
  #cleanedTo: number
  #isSwapping = false
  #swaps = 0

  constructor(parts: LogParts, segments: SegmentList, access: LogAccess) {
    this.#parts = parts
    this.#segments = segments
    this.#access = access
    // An entry of 1 may only say that the log has gaps.
    this.#cleanedTo = parts.cleanedTo > 1 ? parts.cleanedTo : 0
  }

  /** Below this offset, each key has at most one record. */
  get cleanedTo(): number {
    return this.#cleanedTo
  }

  /** True while a cleaned segment is replacing others. Retention must not remove segments then. */
  get isSwapping(): boolean {
    return this.#isSwapping
  }

  /** Counts the cleaned segments that have replaced others. */
  get swaps(): number {
    return this.#swaps
  }

  cleaned(offset: number): void {
    this.#cleanedTo = offset
    const { observer, directory } = this.#parts
    if (observer.watching) observer.tell({ type: 'LogCleaned', partition: directory, endOffset: offset })
  }

  truncatedTo(offset: number): void {
    this.#cleanedTo = Math.min(this.#cleanedTo, offset)
  }

  /** See `PartitionLog.replaceSegments`. `deleteDelayMs` is a function because the setting may change during the swap. */
  async replaceSegments(old: readonly Segment[], cleaned: Segment, deleteDelayMs: () => number): Promise<boolean> {
    assert(this.#access.isBeingCleaned, 'only a cleaner replaces segments')
    const { all } = this.#segments
    if (!this.#access.isOpen || !old.every((segment) => all.includes(segment))) return false
    const { world, rules, observer, directory } = this.#parts
    assert(cleaned.baseOffset === old[0]!.baseOffset, 'a cleaned segment starts where the replaced ones did')
    assert(cleaned.endOffset === old.at(-1)!.endOffset, 'a cleaned segment ends where the replaced ones did')
    const { bytes, batchesEnd } = old.at(-1)!
    assert(bytes === 0 || cleaned.batchesEnd === batchesEnd, 'the cleaner leaves no new gap between segments')
    if (world.checksState) cleaned.check()
    this.#isSwapping = true
    observer.enter('swapping-segments', { partition: directory })
    const { baseOffset, endOffset } = cleaned
    let isSetAside = false
    const setOldAside = (): void => {
      if (observer.watching) observer.tell({ type: 'SegmentsRetiring', partition: directory, baseOffset, endOffset })
      isSetAside = true
      this.#swaps++
      this.#segments.replace(old, cleaned, deleteDelayMs())
    }
    try {
      const next = all[all.indexOf(old.at(-1)!) + 1]
      const checkpoint = () => persistCheckpoints(this.#parts, next?.baseOffset)
      await swapSegments({ world, cleaned, checkpoint, setOldAside, steps: rules.swapSteps })
    } catch (error) {
      if (isSetAside || asDiskError(error).code !== 'FULL') throw this.#access.failedWith(error, 'permanently')
      throw error
    } finally {
      this.#isSwapping = false
    }
    if (observer.watching) observer.tell({ type: 'SegmentsCleaned', partition: directory, baseOffset, endOffset })
    return true
  }
}
