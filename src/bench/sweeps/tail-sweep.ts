/**
 * Measures tailing reads: a closed loop produces as fast as responses arrive, and one reader follows each partition.
 * The time ends when the readers have every record. It runs at the base point, with several batch sizes.
 */

import { type BenchSession, mustAgree } from '../cluster/bench-session.ts'
import type { SweepPoint, TailResult } from '../cluster/cluster-benchmark.ts'
import { basePoint, pointLabel } from '../cluster/sweep-points.ts'
import type { MeasuredPart } from '../load/load-jobs.ts'
import type { Target } from '../targets/target.ts'
import { figureOf, generatorLoadOf, perSecond, produce, recordsPerSecond, type Sweep } from './sweep.ts'

export function tailSweep(session: BenchSession): Sweep<TailResult> {
  const { settings, targets } = session
  const base = basePoint(settings)
  const points = settings.tailBatchBytes.map((batchBytes) => {
    const point = { ...base, shape: { ...base.shape, batchBytes } }
    const run = (target: Target) => followTail(session, target, point)
    return { point, run, measurement: session.measurement({ targets, run, figureOf: recordsPerSecond }) }
  })
  return {
    measurements: points.map(({ measurement }) => measurement),
    warmUps: points
      .slice(0, 1)
      .flatMap(({ run }) =>
        targets.map((target) => ({ target, run: () => run(target).then((ran) => ran && recordsPerSecond(ran)) })),
      ),
    results: () =>
      targets.flatMap((target) =>
        points.flatMap(({ point, measurement }) => resultOf(measurement.samplesOf(target), target, point)),
      ),
  }
}

function followTail(session: BenchSession, target: Target, point: SweepPoint): Promise<MeasuredPart | undefined> {
  return session.withTopic(target, point, `at the tail, ${pointLabel(session.settings, point)}`, async (place) => {
    const { outcome } = await produce(session, target, place, { ...point, tails: true })
    mustAgree(outcome.tally, outcome.read!)
    return outcome.measured
  })
}

function resultOf(runs: readonly MeasuredPart[], target: Target, point: SweepPoint): readonly TailResult[] {
  if (runs.length === 0) return []
  const records = figureOf(runs.map(recordsPerSecond))
  const bytes = figureOf(runs.map((run) => perSecond(run.bytes, run.us)))
  return [{ target: target.name, ...point, records, bytes, ...generatorLoadOf(runs) }]
}
