/**
 * Where the records of one partition lie in the target, as runs in the order of both logs. A log without gaps that was copied
 * once is one run, however long, and all its offsets translate exactly.
 *
 * Compaction and transactions leave gaps, and so many short runs. Of these the map keeps enough that at most `lagMax` records
 * lie between two; beyond `RUNS_MAX` the older ones thin out. Forgetting a run moves translations back, never forward.
 */

import { assert } from '../world/assert.ts'
import type { Run } from './records.ts'

export const RUNS_MAX = 4096

export class OffsetMap {
  readonly #lagMax: number
  #runs: { upstream: number; downstream: number; count: number }[] = []

  constructor(lagMax: number) {
    this.#lagMax = lagMax
  }

  /** Oldest first. The last one grows in place. */
  get runs(): readonly Run[] {
    return this.#runs
  }

  /** The offsets behind the last record that was copied; undefined before the first. */
  get end(): Omit<Run, 'count'> | undefined {
    const last = this.#runs.at(-1)
    return last && { upstream: last.upstream + last.count, downstream: last.downstream + last.count }
  }

  /** Records were copied. What the map said from these offsets on, in either log, no longer holds. */
  add(upstream: number, downstream: number, count: number): void {
    assert(count > 0, 'a run has records')
    const runs = this.#runs
    let last = runs.at(-1)
    while (last !== undefined) {
      last.count = Math.min(last.count, upstream - last.upstream, downstream - last.downstream)
      if (last.count > 0) break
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

  /** The same for an offset of the target, with the two sides swapped: to translate in the other direction. */
  reversedRunAt(downstream: number): Run | undefined {
    const found = this.#runs.findLast((run) => run.downstream <= downstream)
    return found && { upstream: found.downstream, downstream: found.upstream, count: found.count }
  }
}
