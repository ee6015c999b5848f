/**
 * The damage of one log: it has segments inspected when readers fail, logs what is found, and tells the log's owner. Replication
 * decides what to do about it (`replication/damaged-replicas.ts`).
 */

import { DiskError } from '../../world/disk.ts'
import { asDiskError } from './files.ts'
import type { KeptRecords } from './kept-records.ts'
import type { Doubt, LogParts } from './log-parts.ts'
import type { OffsetRange } from './range-files.ts'
import { describeDamage } from './segments/damage.ts'
import { inspect } from './segments/inspection.ts'
import type { Segment } from './segments/segment.ts'
import type { UndecidedOffsets } from './undecided-offsets.ts'

export const DAMAGE_ADVICE = 'see "A damaged log" in docs/running/recovery.md'

type Done<Result> = (error: DiskError | undefined, result: Result) => void

export class LogDamage {
  readonly undecided: UndecidedOffsets
  readonly kept: KeptRecords
  readonly #parts: LogParts
  readonly #startOffset: () => number
  #doubt: Doubt | undefined
  /** The positions of the damage that has been logged. */
  readonly #reported = new WeakMap<Segment, Set<number>>()
  readonly #reportedRanges = new WeakSet<OffsetRange>()
  #listener: () => void = () => undefined

  constructor(parts: LogParts, startOffset: () => number) {
    this.#parts = parts
    this.#startOffset = startOffset
    this.undecided = parts.undecided
    this.kept = parts.kept
    if (parts.doubt !== undefined) this.doubt(parts.doubt)
    this.report()
  }

  /** The first offset that cannot be read or trusted, or undefined if no damage is known. */
  get from(): number | undefined {
    const start = this.#startOffset()
    let from = Math.min(this.#doubt?.from ?? Infinity, this.undecided.firstFrom(start))
    for (const { damage } of this.#parts.segments) {
      from = Math.min(from, damage.find(({ header }) => header.lastOffset >= start)?.header.baseOffset ?? Infinity)
    }
    from = Math.max(from, start)
    return from < this.#parts.segments.at(-1)!.endOffset ? from : undefined
  }

  /** Calls `listener` whenever more damage is found. */
  onFound(listener: () => void): void {
    this.#listener = listener
  }

  /** Notes records that can be read, but may be incomplete or misplaced. */
  doubt(doubt: Doubt): void {
    if (doubt.from >= (this.#doubt?.from ?? Infinity)) return
    this.#doubt = doubt
    this.#found(doubt.from, `${this.#parts.directory} is corrupt: ${doubt.reason}`)
  }

  /** The records from this offset on are gone. */
  truncatedTo(endOffset: number): void {
    if (endOffset <= Math.max(this.#doubt?.from ?? -1, this.#startOffset())) this.#doubt = undefined
    for (const segment of this.#parts.segments) if (segment.damage.length === 0) this.#reported.delete(segment)
  }

  /** Logs the damage that is new. */
  report(): void {
    for (const segment of this.#parts.segments) {
      for (const damage of segment.damage) {
        const reported = this.#reported.get(segment) ?? new Set()
        if (reported.has(damage.position)) continue
        this.#reported.set(segment, reported.add(damage.position))
        this.#found(damage.header.baseOffset, describeDamage(segment.file.path, damage))
      }
    }
    for (const range of this.undecided.ranges) {
      if (this.#reportedRanges.has(range)) continue
      this.#reportedRanges.add(range)
      this.#found(range.from, this.#describe(range))
    }
  }

  /** The error for a reader that needs the outcomes of the transactions in `[fromOffset, endOffset)`, unless they are known. */
  failureOfOutcomes(fromOffset: number, endOffset: number): DiskError | undefined {
    const start = Math.max(fromOffset, this.#startOffset())
    const range = this.undecided.ranges.find(({ from, until }) => from < endOffset && start < until)
    return range && new DiskError('CORRUPT', this.#parts.directory, this.#describe(range))
  }

  #describe({ from, until }: OffsetRange): string {
    const cause = `the damage at offset ${until} may hide the marker of a transaction`
    return `${this.#parts.directory} cannot be read with read_committed from offset ${from} to ${until - 1}, because ${cause}`
  }

  /** Runs a read. If it meets something wrong, the segment is inspected and the read runs once more, since it may need only intact batches. */
  read<Result>(read: (done: Done<Result>) => void, done: Done<Result>): void {
    read((error, result) => {
      if (error?.code !== 'CORRUPT' || !this.inspect(() => read(done))) done(error, result)
    })
  }

  /** Inspects the segments in which readers have failed, and then calls `done`. Returns false, without a call, if there are none. */
  inspect(done: () => void = () => undefined): boolean {
    const { world, segments, onFailed } = this.#parts
    const due = segments.filter(({ inspection }) => inspection !== undefined)
    if (due.length === 0) return false
    const inspected = (): void => {
      this.report()
      done()
    }
    world.promises.mark()
    world.promises.whenSettled(Promise.all(due.map((segment) => inspect(world, segment))), inspected, (failure) => {
      const error = asDiskError(failure)
      // The next reader tries again after a failed read. After a failed write, the index file is in an unknown state.
      if (error.path.endsWith('.index') && error.code !== 'CLOSED') onFailed(error)
      else done()
    })
    return true
  }

  #found(offset: number, problem: string): void {
    const { observer, directory: partition } = this.#parts
    if (observer.watching) observer.tell({ type: 'LogDamaged', partition, offset })
    observer.error(`${problem}; ${DAMAGE_ADVICE}`, { cause: 'corruption', partition })
    this.#listener()
  }
}
