/**
 * Orders runs so that each adds the most coverage for its cost (greedy budgeted maximum coverage).
 *
 * Reaching a bug once does not always expose it. A counter therefore keeps some value after its first hit, and hits in another
 * run are worth more than further hits in the same one.
 *
 * Coverage does not see how nodes interleave, so on its own it would mostly choose single brokers, which are cheap. Each kind of
 * plan therefore keeps the share of the time that it has among the candidates.
 */

import type { ProbedRun } from './probed-build.ts'

type Candidate = Pick<ProbedRun, 'events' | 'hits' | 'magnitudes'>

/** One run contributes the binary digits of a counter up to this many, so hits beyond the eighth add nothing. */
const MAGNITUDE_MAX = 4
/** A counter has half of its full value at this sum of magnitudes. */
const HALF_VALUE_AT = 0.5
/** An event takes about as long outside the probed code as this many hits take inside it. */
const HITS_PER_EVENT = 1000
/** Generating a plan and setting up its run take about as long as this many events. */
const SETUP_EVENTS = 1000

/** An estimate of the CPU time of a run, in no unit. Unlike a measured time, it is the same on every machine. */
export function costOf({ events, hits }: Candidate): number {
  return hits + HITS_PER_EVENT * (events + SETUP_EVENTS)
}

export function totalCostOf(runs: readonly Candidate[]): number {
  return runs.reduce((sum, run) => sum + costOf(run), 0)
}

/** The best `count` candidates, the best first. */
export function selected<Run extends Candidate>(
  candidates: readonly Run[],
  count: number,
  kindOf: (run: Run) => unknown = () => 0,
): readonly Run[] {
  const sums = new Uint32Array(candidates[0]?.magnitudes.length ?? 0)
  const rate = (run: Run) => gainOf(run, sums) / costOf(run)
  const queue = candidates.map((run) => ({ run, kind: kindOf(run), rate: rate(run) }))
  const dueShares = sharesOf(queue)
  const chosen: typeof queue = []
  while (chosen.length < count && queue.length > 0) {
    const shares = sharesOf(chosen)
    const due = queue.filter(({ kind }) => (shares.get(kind) ?? 0) <= dueShares.get(kind)!)
    const open = (due.length > 0 ? due : queue).toSorted((a, b) => b.rate - a.rate)
    let best = open[0]!
    for (const entry of open) {
      // Gains only fall, so an earlier rate is an upper bound.
      if (entry.rate < best.rate) break
      entry.rate = rate(entry.run)
      if (entry.rate > best.rate) best = entry
    }
    queue.splice(queue.indexOf(best), 1)
    chosen.push(best)
    for (const [at, magnitude] of best.run.magnitudes.entries()) sums[at]! += Math.min(magnitude, MAGNITUDE_MAX)
  }
  return chosen.map(({ run }) => run)
}

/** The fraction of the cost that each kind has. */
function sharesOf(
  entries: readonly { readonly run: Candidate; readonly kind: unknown }[],
): ReadonlyMap<unknown, number> {
  const total = totalCostOf(entries.map(({ run }) => run))
  const shares = new Map<unknown, number>()
  for (const { run, kind } of entries) shares.set(kind, (shares.get(kind) ?? 0) + costOf(run) / total)
  return shares
}

function gainOf({ magnitudes }: Candidate, sums: Uint32Array): number {
  let gain = 0
  for (let at = 0; at < sums.length; at++) {
    if (magnitudes[at] !== 0) gain += worthOf(sums[at]! + Math.min(magnitudes[at]!, MAGNITUDE_MAX)) - worthOf(sums[at]!)
  }
  return gain
}

function worthOf(sum: number): number {
  return sum / (sum + HALF_VALUE_AT)
}

/** The first runs that together cost at most `budget`. */
export function withinBudget<Run extends Candidate>(runs: readonly Run[], budget: number): readonly Run[] {
  let spent = 0
  return runs.filter((run) => {
    spent += costOf(run)
    return spent <= budget
  })
}

/** The indexes of the counters that at least one of the runs has hit. */
export function reachedBy(runs: readonly Candidate[]): ReadonlySet<number> {
  const all = [...(runs[0]?.magnitudes.keys() ?? [])]
  return new Set(all.filter((at) => runs.some(({ magnitudes }) => magnitudes[at] !== 0)))
}
