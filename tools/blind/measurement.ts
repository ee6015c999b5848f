/**
 * Finds out which changes `samsa chaos` would catch within a budget of CPU time, seed by seed. The property suites are measured
 * in the same way: their seed is one round of one property, and its hash is the counts of its states.
 *
 * Each seed first runs on the normal build, which gives its cost, and then on the planted build with all switches off,
 * which must give the same hash and shows which changes the seed reaches. Only those are run. Every change is charged
 * for every seed, whether it was run or not.
 *
 * Changes that rarely alter a run are tried together. If that run has the normal hash and no violation, it counts for
 * all of them; otherwise the group is halved. So a change is only ever caught in a run of its own.
 *
 * Most of the cost is survivors that alter every run. Two options reduce it, and each makes the result a lower bound:
 * - With `attempts`, a change that has altered that many runs without a violation is given up and counts as missed.
 * - With `together`, changes that have survived their first runs share the later ones, even if they alter them. Such a
 *   group is halved only after a violation, so one change can hide what another would have shown alone.
 */

import type { Change } from './changes.ts'
import type { RunSeed, SeedRun } from './seed-runner.ts'

export const UNCHANGED_SECONDS_MAX = 600
/** A run with a change is given up after this CPU time, or after ten times its normal cost if that is more. */
const RUN_SECONDS_MAX = 15
/** A change runs alone until it has been in this many runs for each one that it altered, and this many more. */
const RUNS_PER_ALTERED = 3
/** With `together`, a change runs alone only this often. Most changes that are caught at all are caught by then. */
const RUNS_ALONE = 2
/** A change that less than this share of the seeds reach always runs alone, because other changes would steer its few runs away. */
const RARE_SHARE = 0.25

export interface Trial extends Change {
  /** How many seeds have reached the change, and how many of its own runs had another hash. */
  reached: number
  altered: number
  /** What the altered runs cost beyond the normal ones. If it is negative, it is not credited. */
  extraSeconds: number
  /** `seconds` includes all earlier seeds. Without a violation, the run exceeded its CPU time or its memory. */
  end?: { readonly seed: number; readonly seconds: number; readonly violation: string | null }
}

/** Plain data, so that it can be saved after each seed and resumed. */
export interface Measurement {
  readonly commit: string
  readonly sampleSeed: number
  /** How many changes were possible. */
  readonly sites: number
  /** How many runs a change may alter before it is given up. Default: no limit. */
  readonly attempts?: number
  /** How many changes may share a run that they alter. Default: 1. */
  readonly together?: number
  /** Default: 1. */
  readonly firstSeed?: number
  /** This many seeds are done, and cost `seconds` on the normal build. */
  seeds: number
  seconds: number
  readonly trials: readonly Trial[]
}

export interface Builds {
  readonly normal: RunSeed
  readonly planted: RunSeed
}

/** Whether later seeds still run this change. */
export function isOpen({ attempts = Infinity }: Measurement, { end, altered }: Trial): boolean {
  return end === undefined && altered < attempts
}

export function nextSeedOf({ firstSeed = 1, seeds }: Measurement): number {
  return firstSeed + seeds
}

/** Runs the next seed and updates the measurement. Throws if the seed fails without a change. */
export async function measureNextSeed(measurement: Measurement, builds: Builds): Promise<void> {
  const seed = nextSeedOf(measurement)
  const unchanged = { seed, on: [], secondsMax: UNCHANGED_SECONDS_MAX }
  const [normal, probe] = await Promise.all([builds.normal(unchanged), builds.planted(unchanged)])
  if (normal?.violation !== null)
    throw new Error(`Seed ${seed} fails without a change: ${normal?.violation ?? 'it does not end'}`)
  if (probe?.hash !== normal.hash)
    throw new Error(`Seed ${seed} has another hash on the planted build with all switches off.`)

  const { trials, together = 1 } = measurement
  const open = probe.reached.filter((index) => isOpen(measurement, trials[index]!)).sort((a, b) => a - b)
  const secondsMax = Math.max(RUN_SECONDS_MAX, 10 * normal.seconds)
  const tryGroup = async (on: readonly number[]): Promise<void> => {
    if (on.length === 0) return
    const run = await builds.planted({ seed, on, secondsMax })
    // One change can keep the run from reaching another one.
    const isNormal =
      run?.hash === normal.hash && run.violation === null && on.every((index) => run.reached.includes(index))
    if (isNormal) for (const index of on) trials[index]!.reached++
    else if (on.length === 1) noteRun(measurement, trials[on[0]!]!, normal, run)
    else if (together > 1 && run?.violation === null) for (const index of on) charge(trials[index]!, normal, run)
    else await Promise.all([on.slice(0, on.length >> 1), on.slice(on.length >> 1)].map(tryGroup))
  }
  await Promise.all(groupsOf(measurement, open).map(tryGroup))
  measurement.seeds++
  measurement.seconds += normal.seconds
}

/** Divides the changes that a seed reaches into those that share a run. */
function groupsOf(
  { seeds, trials, together = 1 }: Measurement,
  open: readonly number[],
): readonly (readonly number[])[] {
  const isShared = ({ reached, altered }: Trial) =>
    reached >= (together > 1 ? Math.max(RUNS_ALONE, seeds * RARE_SHARE) : RUNS_PER_ALTERED * (altered + 1))
  const alone = open.filter((index) => !isShared(trials[index]!)).map((index) => [index])
  const shared = open.filter((index) => isShared(trials[index]!))
  if (together === 1) return [shared, ...alone]
  // Changes that alter nothing are kept apart from the others, so that their run is the one that each would have alone.
  const quiet = shared.filter((index) => trials[index]!.altered === 0)
  const others = shared.filter((index) => trials[index]!.altered > 0)
  return [...dealt(trials, quiet, 2 * together), ...dealt(trials, others, together), ...alone]
}

/** Two changes in one file often undo or hide each other, so they never share a run. */
function dealt(trials: readonly Trial[], changes: readonly number[], sizeMax: number): readonly (readonly number[])[] {
  const groups: number[][] = []
  for (const change of changes) {
    const isElsewhere = (other: number) => trials[other]!.path !== trials[change]!.path
    const group = groups.find((each) => each.length < sizeMax && each.every(isElsewhere))
    if (group === undefined) groups.push([change])
    else group.push(change)
  }
  return groups
}

function charge(trial: Trial, normal: SeedRun, run: SeedRun | undefined): void {
  trial.reached++
  if (run === undefined) return
  // The measured time is too high if the process was cold, and the estimate by events if the run spun on cheap ones.
  trial.extraSeconds += Math.min(run.seconds, (normal.seconds * run.events) / normal.events) - normal.seconds
}

function noteRun(measurement: Measurement, trial: Trial, normal: SeedRun, run: SeedRun | undefined): void {
  charge(trial, normal, run)
  trial.altered++
  if (run?.violation === null) return
  const seconds = measurement.seconds + normal.seconds + Math.max(trial.extraSeconds, 0)
  trial.end = { seed: nextSeedOf(measurement), seconds, violation: run?.violation ?? null }
}
