/** Measures throughput at every point of the sweep: it produces as fast as responses arrive, and then reads everything back. */

import { type BenchSession, mustAgree, type Run } from '../cluster/bench-session.ts'
import type { SweepPoint, ThroughputResult } from '../cluster/cluster-benchmark.ts'
import { basePoint, pointLabel, sweepPoints, variationOf } from '../cluster/sweep-points.ts'
import { meanOf } from '../figures/estimate.ts'
import { recordsPerBatch } from '../load/batch-pool.ts'
import type { ProduceOutcome, ReadOutcome } from '../load/load-jobs.ts'
import type { Target } from '../targets/target.ts'
import {
  cpuPerGigabyte,
  figureOf,
  figureOrNone,
  generatorLoadOf,
  lengthened,
  perSecond,
  produce,
  type RunPoint,
  recordsPerSecond,
  type Sweep,
} from './sweep.ts'

export interface ThroughputRun {
  readonly produced: Run<ProduceOutcome>
  /** Undefined for the minimal path, which cannot be read. */
  readonly read: Run<ReadOutcome> | undefined
}

/** Small topics are read repeatedly, for this share of the measured time. One pass may take only milliseconds. */
const READ_SHARE = 1 / 4

/**
 * `floor` is measured too, but only at uncompressed points that vary nothing except batch size and acks. At other points it
 * would skip different work, and would not be comparable.
 */
export function throughputSweep(session: BenchSession, floor: Target | undefined): Sweep<ThroughputResult> {
  const { settings, targets } = session
  const all = floor === undefined ? targets : [...targets, floor]
  const isPlain = (point: SweepPoint): boolean => variationOf(settings, point) === undefined
  const run = (target: Target, point: SweepPoint) => measurePoint(session, target, point, pointLabel(settings, point))
  const points = sweepPoints(settings).map((point) => {
    const own = point.shape.codec === 'none' && isPlain(point) ? all : targets
    return {
      point,
      measurement: session.measurement({ targets: own, run: (target) => run(target, point), figureOf: rateOf }),
    }
  })
  // A compiler counts requests, which the smallest batches have the most of. Each codec has its own code, and so have large
  // compressed batches, which samsa hands to threads.
  const { shape, acks } = basePoint(settings)
  const plain = points.filter(({ point }) => isPlain(point) && point.acks === acks)
  const large = plain.filter(({ point }) => point.shape.codec !== 'none' && point.shape.batchBytes > shape.batchBytes)
  const long = [...points.slice(0, 1), ...large.slice(-1)]
  const warming = [
    ...long.map(({ point, measurement }) => ({ point: lengthened(session, point), measurement })),
    ...plain.filter(({ point }) => point.shape.batchBytes === shape.batchBytes),
  ]
  return {
    measurements: points.map(({ measurement }) => measurement),
    warmUps: warming.flatMap(({ point, measurement }) =>
      measurement.targets.map((target) => ({
        target,
        run: () => run(target, point).then((ran) => ran && rateOf(ran)),
      })),
    ),
    results: () =>
      all.flatMap((target) =>
        points.flatMap(({ point, measurement }) => throughputResultOf(measurement.samplesOf(target), target, point)),
      ),
  }
}

/** Produces, and verifies by reading. */
export function measurePoint(
  session: BenchSession,
  target: Target,
  point: RunPoint,
  label: string,
): Promise<ThroughputRun | undefined> {
  return session.withTopic(target, point, label, async (place) => {
    const produced = await produce(session, target, place, point)
    if (target.brokers === 0) return { produced, read: undefined }
    const { tally } = produced.outcome
    const rest = { endOffsets: tally.endOffsets, measureMs: session.settings.measureMs * READ_SHARE }
    const read = await session.run<ReadOutcome>(target, { kind: 'read', ...place, ...rest })
    mustAgree(tally, read.outcome.tally)
    return { produced, read }
  })
}

/** Records written per second. */
export function rateOf({ produced }: ThroughputRun): number {
  return recordsPerSecond(produced.outcome.measured)
}

/** Returns no result if there are no runs. */
export function throughputResultOf(
  runs: readonly ThroughputRun[],
  target: Target,
  point: SweepPoint,
): readonly ThroughputResult[] {
  if (runs.length === 0) return []
  const writes = runs.map(({ produced }) => produced)
  const reads = runs.flatMap(({ read }) => read ?? [])
  const meanRecordBytes = meanOf(writes.map(({ outcome }) => outcome.recordBytes))
  const resident = [...writes, ...reads].flatMap(({ residentBytes }) => residentBytes ?? [])
  const ofReads = (figure: (read: Run<ReadOutcome>) => number | undefined) =>
    reads.length === 0 ? undefined : figureOrNone(reads.map(figure))
  const bytesPerSecond = ({ outcome: { measured } }: Run<ProduceOutcome | ReadOutcome>) =>
    perSecond(measured.bytes, measured.us)
  return [
    {
      target: target.name,
      ...point,
      recordsPerBatch: recordsPerBatch(point.shape),
      meanRecordBytes,
      compressionRatio: meanOf(writes.map(({ outcome }) => outcome.compressionRatio)),
      produceRecords: figureOf(runs.map(rateOf)),
      produceBytes: figureOf(writes.map(bytesPerSecond)),
      consumeRecords: ofReads(({ outcome }) => recordsPerSecond(outcome.measured)),
      consumeBytes: ofReads(bytesPerSecond),
      cpuSecondsPerGigabyte: figureOrNone(
        writes.map(({ cpuMs, outcome }) => cpuPerGigabyte(cpuMs, outcome.tally.records * outcome.recordBytes)),
      ),
      cpuMicrosecondsPerBatch: figureOrNone(
        writes.map(({ cpuMs, outcome }) => cpuMs && (cpuMs * 1_000) / outcome.tally.batches),
      ),
      consumeCpuSecondsPerGigabyte: ofReads(({ cpuMs, outcome }) =>
        cpuPerGigabyte(cpuMs, outcome.measured.records * meanRecordBytes),
      ),
      residentBytes: resident.length === 0 ? undefined : Math.max(...resident),
      ...generatorLoadOf(writes.map(({ outcome }) => outcome.measured)),
      ...(reads.length === 0
        ? {}
        : { consumeGeneratorBusy: generatorLoadOf(reads.map(({ outcome }) => outcome.measured)).generatorBusy }),
    },
  ]
}
