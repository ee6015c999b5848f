/** What all sweeps have in common. A sweep is the set of measurements that answers one question of the report. */

import type { BenchSession, Run, RunTopic } from '../cluster/bench-session.ts'
import type { GeneratorLoad, SweepPoint } from '../cluster/cluster-benchmark.ts'
import { estimateOf } from '../figures/estimate.ts'
import { type Interval, medianOf, type Summary, summaryOf } from '../figures/statistics.ts'
import type { Elapsed, LoadPlace, MeasuredPart, ProduceOutcome } from '../load/load-jobs.ts'
import type { Scheduled } from '../rounds/schedule.ts'
import type { Target } from '../targets/target.ts'

export interface Sweep<Result> {
  readonly measurements: readonly (Scheduled & { readonly targets: readonly unknown[] })[]
  /** The runs that warm a target for this sweep. Each returns a rate. */
  readonly warmUps: readonly { readonly target: Target; readonly run: () => Promise<number | undefined> }[]
  /** The results of the rounds so far. */
  results(): readonly Result[]
}

/** A point with the topic and the length of its run. */
export interface RunPoint extends SweepPoint, RunTopic {
  /** Default: that of the settings. */
  readonly measureMs?: number
}

const LONG_WARM_UP_MS = 750

/** Lengthens a run of the warm-up. Code that no other run of a cycle reaches needs thousands of requests to be compiled. */
export function lengthened({ settings }: BenchSession, point: RunPoint): RunPoint {
  return { ...point, measureMs: Math.max(settings.measureMs, LONG_WARM_UP_MS) }
}

/** Runs the closed loop at a point. */
export function produce(
  session: BenchSession,
  target: Target,
  place: LoadPlace,
  point: RunPoint & { readonly tails?: boolean },
): Promise<Run<ProduceOutcome>> {
  const { inFlight, warmUpMs, bytesMax } = session.settings
  const { shape, producers, tails = false, measureMs = session.settings.measureMs } = point
  const rest = { shape, producers, tails, inFlight, warmUpMs, measureMs, bytesMax }
  return session.run<ProduceOutcome>(target, { kind: 'produce', ...place, ...rest })
}

/** The summary of runs with their interval, which reports compute again, for other readers of the JSON. */
export function figureOf(runs: readonly number[]): Summary & { readonly interval: Interval } {
  return { ...summaryOf(runs), interval: estimateOf(runs) }
}

/** Returns undefined unless every run has a value. */
export function figureOrNone(runs: readonly (number | undefined)[]): Summary | undefined {
  return runs.every((value): value is number => value !== undefined) ? figureOf(runs) : undefined
}

export function recordsPerSecond({ records, us }: MeasuredPart): number {
  return perSecond(records, us)
}

export function perSecond(count: number, us: number): number {
  return (count * 1_000_000) / us
}

/** The target's CPU seconds for each gigabyte of values, or undefined if its processes are not visible. */
export function cpuPerGigabyte(cpuMs: number | undefined, valueBytes: number): number | undefined {
  return cpuMs === undefined ? undefined : (cpuMs * 1_000_000) / valueBytes
}

export function generatorLoadOf(runs: readonly Elapsed[]): GeneratorLoad {
  return { generatorBusy: medianOf(runs.map(({ generatorBusy }) => generatorBusy)) }
}
