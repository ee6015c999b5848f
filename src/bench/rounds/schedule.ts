/**
 * Decides which measurement gets the next round.
 *
 * First, every pass visits all measurements, until each has the minimum of rounds. Then every pass visits the wider half of
 * those whose interval is still too wide. The rounds of one measurement are thus spread over the whole benchmark, and a slow
 * minute on the machine shows in its interval instead of in its estimate.
 *
 * A measurement ends on the width of its interval, never on its result. `estimate.ts` allows for the bias that remains.
 */

import { estimateOf, marginOf } from '../figures/estimate.ts'

/** A measurement gets no more rounds than this. */
export const ROUNDS_MAX = 100
/** Passes visit at least this many measurements, so that the rounds of one do not follow each other directly. */
const PASS_LENGTH_MIN = 4

/** Something that is measured in rounds. */
export interface Scheduled {
  /** The complete rounds so far. */
  readonly rounds: number
  readonly isAbandoned: boolean
  /** For each round, the figure whose interval must become narrow. Undefined if the minimum of rounds is enough. */
  figures(): readonly number[] | undefined
  runRound(): Promise<void>
}

export interface ScheduleOptions {
  readonly roundsMin: number
  /** The wanted margin, such as 0.1 for ±10 %. With 0, there are only `roundsMin` rounds. */
  readonly margin: number
  /** No round begins that is expected to end later. It may be infinite. */
  readonly deadlineMs: number
  readonly nowMs: () => number
  readonly isInterrupted: () => boolean
}

/** Runs the rounds. Returns false if the time ended first. */
export async function runRounds(all: readonly Scheduled[], options: ScheduleOptions): Promise<boolean> {
  const { roundsMin, margin, deadlineMs, nowMs, isInterrupted } = options
  const lastTookMs = new Map<Scheduled, number>()
  const tooWide = new Map<Scheduled, number>()
  for (;;) {
    const incomplete = all.filter(({ isAbandoned, rounds }) => !isAbandoned && rounds < roundsMin)
    const pass = incomplete.length > 0 ? incomplete : widest(tooWide)
    if (pass.length === 0) return true
    for (const measurement of pass) {
      if (isInterrupted()) return true
      const beganMs = nowMs()
      if (beganMs + (lastTookMs.get(measurement) ?? 0) > deadlineMs) return false
      await measurement.runRound()
      lastTookMs.set(measurement, nowMs() - beganMs)
      const reached = marginNow(measurement)
      if (margin > 0 && reached > margin) tooWide.set(measurement, reached)
      else tooWide.delete(measurement)
    }
  }
}

function widest(margins: ReadonlyMap<Scheduled, number>): readonly Scheduled[] {
  const open = [...margins].sort(([, a], [, b]) => b - a).map(([measurement]) => measurement)
  return open.slice(0, Math.max(PASS_LENGTH_MIN, Math.ceil(open.length / 2)))
}

/** The margin of a measurement, or 0 if it takes no further rounds. */
function marginNow(measurement: Scheduled): number {
  const figures = measurement.figures()
  if (figures === undefined || figures.length === 0 || measurement.isAbandoned || measurement.rounds >= ROUNDS_MAX)
    return 0
  return Math.min(marginOf(estimateOf(figures)), Number.MAX_VALUE)
}
