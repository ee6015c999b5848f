/**
 * Maps the offsets of one partition in the source to those in the target, as runs in the order of both logs. A log
 * without gaps that was copied once is a single run, and all its offsets translate exactly.
 *
 * Compaction and transactions leave gaps, which cause many short runs. The map keeps enough of them that at most
 * `lagMax` records lie between two runs. Beyond `RUNS_MAX` it drops every other older run. Dropping a run only makes
 * translations earlier.
 */

import { assert } from '../../world/assert.ts'
import type { Run } from './records.ts'

export const RUNS_MAX = 4096

export class OffsetMap {
  readonly #lagMax: number
  #runs: { upstream: number; downstream: number; count: number }[] = []
  /** The start of a second copy that `add` has discarded for the first, as a delayed write of a dead mirror makes it do. */
  #secondCopy: Omit<Run, 'count'> | undefined

  constructor(lagMax: number) {
    this.#lagMax = lagMax
  }

  /** Oldest first. The last one grows in place. */
  get runs(): readonly Run[] {
    return this.#runs
  }

  /** The offsets after the last copied record, or undefined if none was copied. */
  get end(): Omit<Run, 'count'> | undefined {
    const last = this.#runs.at(-1)
    return last && { upstream: last.upstream + last.count, downstream: last.downstream + last.count }
  }

  /** Adds copied records. This discards earlier entries at or after these offsets, in either log. */
  add(upstream: number, downstream: number, count: number): void {
    assert(count > 0, 'a run has records')
    const runs = this.#runs
    let last = runs.at(-1)
    while (last !== undefined) {
      last.count = Math.min(last.count, upstream - last.upstream, downstream - last.downstream)
      if (last.count > 0) break
      if (last.downstream >= downstream + count && last.upstream < upstream + count) this.#secondCopy = last
      runs.pop()
      last = runs.at(-1)
    }
    if (last !== undefined && last.upstream + last.count === upstream && last.downstream + last.count === downstream) {
      last.count += count
      return
    }
    const before = runs.at(-2)
    if (before !== undefined && downstream - before.downstream - before.count <= this.#lagMax) runs.pop()
    runs.push({ upstream, downstream, count })
    if (runs.length > RUNS_MAX) this.#runs = runs.filter((_, index) => index % 2 === 0 || index > RUNS_MAX / 2)
  }

  /** The last run that begins at or before an offset of the source. */
  runAt(upstream: number): Run | undefined {
    return this.#runs.findLast((run) => run.upstream <= upstream)
  }

  /**
   * The last run that begins at or before an offset of the target, with its two sides swapped. It translates in the
   * other direction.
   */
  reversedRunAt(downstream: number): Run | undefined {
    const found = this.#runs.findLast((run) => run.downstream <= downstream)
    if (found === undefined) return undefined
    const second = this.#secondCopy
    if (
      second !== undefined &&
      found.downstream + found.count <= second.downstream &&
      second.downstream <= downstream
    ) {
      // A group may have started in the second copy, without reading the first.
      return {
        upstream: second.downstream,
        downstream: Math.min(second.upstream, found.upstream + found.count),
        count: 0,
      }
    }
    return { upstream: found.downstream, downstream: found.upstream, count: found.count }
  }
}
