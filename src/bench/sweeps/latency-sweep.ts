/**
 * Measures latency at offered loads, with acks=all. A load is a fraction of the highest rate that was reached in a closed loop, and
 * all targets get the same load.
 */

import { type BenchSession, mustAgree } from '../cluster/bench-session.ts'
import type { BenchSettings, LatencyResult, OpenLoopResult, SweepPoint } from '../cluster/cluster-benchmark.ts'
import { fixedRateMs } from '../cluster/settings.ts'
import { basePoint } from '../cluster/sweep-points.ts'
import { latencyFiguresOf } from '../figures/latency-figures.ts'
import { medianOf } from '../figures/statistics.ts'
import type { OfferedLoadOutcome } from '../load/load-jobs.ts'
import type { Target } from '../targets/target.ts'
import { figureOf, produce, recordsPerSecond, type Sweep } from './sweep.ts'

/** A target keeps up if, in at least half of the rounds, its last response comes this soon after the last batch was due. */
const DRAIN_US_MAX = 100_000

interface Offer extends SweepPoint {
  readonly recordsPerSecond: number
  readonly measureMs: number
}

const FIXED_PERCENT = 50
/** The highest rate of a broker is the best of this many runs, because the result depends on it. */
const RATE_RUNS = 3

interface Loads {
  readonly point: SweepPoint
  readonly percents: readonly number[]
  /** Each runs the closed loop, and the highest rate counts as 100 %. */
  readonly pacers: readonly Target[]
  readonly measureMs: number
}

/** One record per batch, at fractions of the faster target's rate, so that the knee of each curve shows. */
export function loadSweep(session: BenchSession): Sweep<LatencyResult> {
  const { settings, targets } = session
  const base = basePoint(settings)
  const point: SweepPoint = { ...base, acks: 'all', shape: { ...base.shape, batchBytes: 0 } }
  return sweepOver(session, { point, percents: settings.loadPercents, pacers: targets, measureMs: settings.loadMs })
}

/** The base point's batches at half of the second target's rate, in runs that are long enough for a 99th percentile. */
export function fixedRateSweep(session: BenchSession): Sweep<LatencyResult> {
  const { settings, targets } = session
  const isWanted = targets.length > 1 && settings.loadPercents.length > 0
  return sweepOver(session, {
    point: { ...basePoint(settings), acks: 'all' },
    percents: isWanted ? [FIXED_PERCENT] : [],
    pacers: Array.from({ length: RATE_RUNS }, () => targets.at(-1)!),
    measureMs: fixedRateMs(settings),
  })
}

/** The runs that find the highest rates for both sweeps. */
export function rateRunCount({ loadPercents }: BenchSettings, { length }: readonly Target[]): number {
  return loadPercents.length === 0 ? 0 : length + (length > 1 ? RATE_RUNS : 0)
}

function sweepOver(session: BenchSession, { point, percents, pacers, measureMs }: Loads): Sweep<LatencyResult> {
  const { targets } = session
  let highest: Promise<number> | undefined
  const loads = percents.map((percent) => {
    const load = { percent, offered: 0 }
    const run = async (target: Target) => {
      // It is measured on first use, when the targets are warm.
      highest ??= highestRate(session, point, pacers)
      load.offered = Math.ceil(((await highest) * percent) / 100)
      const offer = { ...point, recordsPerSecond: load.offered, measureMs }
      return load.offered === 0 ? undefined : runOffer(session, target, offer, `offered load ${percent} %`)
    }
    return { load, measurement: session.measurement({ targets, run }) }
  })
  const resultsOf = (target: Target) =>
    loads.flatMap(({ load: { percent, offered }, measurement }) => {
      const offer = { ...point, recordsPerSecond: offered }
      return openLoopResultOf(measurement.samplesOf(target), target, offer).map((result) => ({ ...result, percent }))
    })
  return {
    measurements: loads.map(({ measurement }) => measurement),
    warmUps: [],
    results: () => targets.flatMap(resultsOf),
  }
}

/** The closed-loop rate of the fastest target, in records per second. */
async function highestRate(session: BenchSession, point: SweepPoint, targets: readonly Target[]): Promise<number> {
  let highest = 0
  for (const target of targets) {
    const run = await session.withTopic(target, point, 'highest rate', (place) =>
      produce(session, target, place, point),
    )
    if (run !== undefined) highest = Math.max(highest, recordsPerSecond(run.outcome.measured))
  }
  return highest
}

function runOffer(
  session: BenchSession,
  target: Target,
  offer: Offer,
  label: string,
): Promise<OfferedLoadOutcome | undefined> {
  const { warmUpMs } = session.settings
  const rest = {
    shape: offer.shape,
    recordsPerSecond: offer.recordsPerSecond,
    warmUpMs,
    measureMs: offer.measureMs,
  }
  return session.withTopic(target, offer, label, async (place) => {
    const { outcome } = await session.run<OfferedLoadOutcome>(target, { kind: 'offered load', ...place, ...rest })
    mustAgree(outcome.tally, outcome.read)
    return outcome
  })
}

/** Returns no result if there are no runs. */
export function openLoopResultOf(
  runs: readonly OfferedLoadOutcome[],
  target: Target,
  offer: Pick<Offer, 'shape' | 'recordsPerSecond'>,
): readonly OpenLoopResult[] {
  if (runs.length === 0) return []
  return [
    {
      target: target.name,
      shape: offer.shape,
      acks: 'all',
      offeredPerSecond: offer.recordsPerSecond,
      answeredPerSecond: figureOf(runs.map(({ answeredPerSecond }) => answeredPerSecond)),
      keptUp: runs.every(({ unsent }) => unsent === 0) && medianOf(runs.map(({ drainUs }) => drainUs)) <= DRAIN_US_MAX,
      publish: latencyFiguresOf(runs.map(({ publish }) => publish)),
      endToEnd: latencyFiguresOf(runs.map(({ endToEnd }) => endToEnd)),
      delay: latencyFiguresOf(runs.map(({ delay }) => delay)),
    },
  ]
}
