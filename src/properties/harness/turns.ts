/**
 * Decides which property gets the next round.
 *
 * With equal times, a property with costly cases would get a handful of them, and one with quick cases thousands that find nothing
 * new. With equal numbers of cases, the costly ones would take all the time. So a property's share of the time grows with the square
 * root of the cost of its cases. The share is up to twice as large while its states are still rare, because further cases are then
 * likely to reach something new. The rule knows nothing of any mutant.
 */

/** What a property has had so far. */
export interface Effort {
  readonly cpuSeconds: number
  readonly cases: number
  /** For each named state, the number of cases that reached it. */
  readonly reached: ReadonlyMap<string, number>
}

/** Costlier cases earn no more. They are runs of whole clusters, which find fewer bugs in a second than the parts alone. */
const CASE_SECONDS_MAX = 0.25
/** A state is rare until this many cases have reached it. */
const COMMON_CASES_MIN = 3

/** Returns the first of those that have used the least of their share. */
export function nextInTurn<Each extends Effort>(all: readonly Each[]): Each {
  return all.reduce((next, each) => (usedShareOf(each) < usedShareOf(next) ? each : next))
}

function usedShareOf({ cpuSeconds, cases, reached }: Effort): number {
  if (cases === 0) return -1
  if (cpuSeconds === 0) return 0
  const rare = [...reached.values()].filter((count) => count < COMMON_CASES_MIN).length
  const share = Math.sqrt(Math.min(cpuSeconds / cases, CASE_SECONDS_MAX)) * (1 + rare / Math.max(reached.size, 1))
  return cpuSeconds / share
}
