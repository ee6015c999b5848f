/**
 * The states of a share partition's offsets from its start offset on, as consecutive runs of offsets that are alike.
 *
 * The last run has no end, and stands for the records that were never delivered. Costs depend on the number of runs, not
 * of offsets, so a batch that is acquired and accepted as a whole costs as much as one record.
 */

import { assert } from '../../world/assert.ts'
import type { RecordState } from '../observe/queue-events.ts'
import type { Lock } from './locks.ts'

export interface Run {
  firstOffset: number
  lastOffset: number
  /** Changed only through `InFlight.set`. */
  state: RecordState
  deliveryCount: number
  /** How many records were first delivered together with these, or 0 if they never were. */
  firstDeliverySize: number
  lock: Lock<Run> | undefined
  /** The outcome of an acknowledgement that is being stored. Such a run is not split. */
  nextState: RecordState | undefined
}

type Range = Pick<Run, 'firstOffset' | 'lastOffset'>

/** The number of offsets in an inclusive range. */
export function sizeOf({ firstOffset, lastOffset }: Range): number {
  return lastOffset - firstOffset + 1
}

export class InFlight {
  readonly #runs: Run[]
  #availableRuns = 1
  /** No offset below this one is available. */
  #searchFrom = 0
  #completeCount = 0

  constructor(firstOffset: number) {
    this.#runs = [
      {
        firstOffset,
        lastOffset: Infinity,
        state: 'available',
        deliveryCount: 0,
        firstDeliverySize: 0,
        lock: undefined,
        nextState: undefined,
      },
    ]
  }

  get startOffset(): number {
    return this.#runs[0]!.firstOffset
  }

  /** The records in flight are `[startOffset, endOffset)`. */
  get endOffset(): number {
    return this.#runs.at(-1)!.firstOffset
  }

  /** The offsets in flight that have a final state or are about to. They do not count as lag (KIP-1226). */
  get completeCount(): number {
    return this.#completeCount
  }

  /** The lowest available offset. */
  get nextOffset(): number {
    if (this.#availableRuns === 1) this.#searchFrom = this.endOffset
    else this.#searchFrom = this.firstOffsetWhere(({ state }) => state === 'available', this.#searchFrom)
    return this.#searchFrom
  }

  /** The start of the first matching run from `offset` on, or else the end offset. */
  firstOffsetWhere(matches: (run: Run) => boolean, offset = 0): number {
    let index = this.#indexOf(offset)
    while (index < this.#runs.length - 1 && !matches(this.#runs[index]!)) index++
    return this.#runs[index]!.firstOffset
  }

  /** The runs that have offsets in an inclusive range. */
  overlapping(firstOffset: number, lastOffset: number): readonly Run[] {
    if (lastOffset < this.startOffset) return []
    return this.#runs.slice(this.#indexOf(firstOffset), this.#indexOf(lastOffset) + 1)
  }

  /** As `overlapping`, after splitting the runs that reach beyond the range. */
  cut(firstOffset: number, lastOffset: number): readonly Run[] {
    assert(firstOffset <= lastOffset && lastOffset < Infinity, 'a range that is cut out has offsets and an end')
    this.#splitAt(firstOffset)
    this.#splitAt(lastOffset + 1)
    return this.overlapping(firstOffset, lastOffset)
  }

  /** As `cut` for each of some ascending ranges. The later runs are set aside meanwhile, so that they move only once. */
  cutEach(ranges: readonly Range[]): readonly (readonly Run[])[] {
    const later = ranges.length > 1 ? this.#runs.splice(this.#indexOf(ranges[0]!.firstOffset) + 1).reverse() : []
    const parts = ranges.map(({ firstOffset, lastOffset }) => {
      while (this.#runs.at(-1)!.lastOffset <= lastOffset) this.#runs.push(later.pop()!)
      return this.cut(firstOffset, lastOffset)
    })
    while (later.length > 0) this.#runs.push(later.pop()!)
    assert(this.#runs.at(-1)!.lastOffset === Infinity, 'the runs that were set aside are back in place')
    return parts
  }

  set(run: Run, state: RecordState, nextState?: RecordState): void {
    assert(run.firstOffset >= this.startOffset && run.lastOffset < Infinity, 'only a run in flight changes its state')
    assert(nextState === undefined || state === 'acquired', 'a run stays acquired while its outcome is being stored')
    this.#count(run, -1)
    run.state = state
    run.nextState = nextState
    this.#count(run, 1)
    if (state === 'available') this.#searchFrom = Math.min(this.#searchFrom, run.firstOffset)
  }

  /** Moves the start offset up. Returns the runs that are entirely below it. */
  dropBelow(offset: number): readonly Run[] {
    assert(offset > this.startOffset, 'the start offset only grows')
    const dropped = this.#runs.splice(0, this.#indexOf(offset))
    for (const run of dropped) this.#count(run, -1)
    const first = this.#runs[0]!
    this.#count(first, -1)
    first.firstOffset = offset
    this.#count(first, 1)
    assert(this.#availableRuns >= 1, 'the last run stays available')
    return dropped
  }

  check(): void {
    let next = this.startOffset
    let availableRuns = 0
    let completeCount = 0
    for (const run of this.#runs) {
      assert(run.firstOffset === next && run.firstOffset <= run.lastOffset, 'runs are consecutive and not empty')
      assert((run.state === 'acquired') === (run.lock !== undefined), 'exactly the acquired runs have a lock')
      assert(run.state !== 'available' || run.firstOffset >= this.#searchFrom, 'the search misses no available run')
      if (run.state === 'available') availableRuns++
      if (isComplete(run)) completeCount += sizeOf(run)
      next = run.lastOffset + 1
    }
    const { state, deliveryCount } = this.#runs.at(-1)!
    assert(next === Infinity, 'the last run has no end')
    assert(state === 'available' && deliveryCount === 0, 'the last run was never delivered')
    assert(availableRuns === this.#availableRuns, 'the available runs are counted')
    assert(completeCount === this.#completeCount, 'the complete offsets are counted')
  }

  #count(run: Run, sign: 1 | -1): void {
    if (run.state === 'available') this.#availableRuns += sign
    if (isComplete(run)) this.#completeCount += sign * sizeOf(run)
  }

  #splitAt(offset: number): void {
    const index = this.#indexOf(offset)
    const run = this.#runs[index]!
    if (offset <= run.firstOffset) return
    assert(run.nextState === undefined, 'a run is not split while it is being stored')
    const { lastOffset, state, deliveryCount, firstDeliverySize, lock, nextState } = run
    const upper = { firstOffset: offset, lastOffset, state, deliveryCount, firstDeliverySize, lock, nextState }
    run.lastOffset = offset - 1
    this.#runs.splice(index + 1, 0, upper)
    run.lock?.runs.add(upper)
    if (run.state === 'available') this.#availableRuns++
  }

  /** Returns 0 for an offset below the start. */
  #indexOf(offset: number): number {
    let low = 0
    let high = this.#runs.length - 1
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#runs[middle]!.lastOffset < offset) low = middle + 1
      else high = middle
    }
    return low
  }
}

function isComplete({ state, nextState }: Run): boolean {
  const outcome = nextState ?? state
  return outcome === 'acknowledged' || outcome === 'archived'
}
