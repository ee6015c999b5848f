/**
 * Measures the sustained rate: the best point of each target for much longer than a burst. If the target runs on this
 * machine, its log is synced meanwhile. The disk of any other cannot be seen, and the result says so.
 */

import { statfsSync } from 'node:fs'
import { type BenchSession, mustAgree } from '../cluster/bench-session.ts'
import type { SustainedRateResult, SweepPoint, ThroughputResult } from '../cluster/cluster-benchmark.ts'
import type { FullSettings } from '../cluster/settings.ts'
import { fastestOf, sweepOf } from '../cluster/sweep-results.ts'
import { meanOf } from '../figures/estimate.ts'
import type { LoadPlace, ProduceOutcome, ReadOutcome } from '../load/load-jobs.ts'
import { sumOfTallies } from '../load/tally-keeper.ts'
import { diskWrittenBytes, syncDisks } from '../targets/page-cache.ts'
import type { Target } from '../targets/target.ts'
import { generatorLoadOf } from './sweep.ts'
import { turnsOf, writeThrough } from './write-through.ts'

const SLICE_BYTES = 256 * 2 ** 20
const FREE_SPACE_SHARE_MAX = 1 / 4
/** The disks must have received this share of the bytes. If not, the log is in memory or on another machine. */
const WRITTEN_SHARE_MIN = 1 / 2

/** What one target has written in one turn. */
interface Turn {
  readonly slices: readonly ProduceOutcome[]
  readonly tookMs: number
  readonly reachedDisk: boolean
}

interface Runner {
  readonly target: Target
  readonly point: SweepPoint
  /** Undefined once a turn has failed. */
  turns: Turn[] | undefined
}

/** `directory` is on the disk of the brokers that the benchmark has started. */
export async function longRuns(
  session: BenchSession,
  throughput: readonly ThroughputResult[],
  directory: string,
): Promise<readonly SustainedRateResult[]> {
  const { settings, targets } = session
  const runners = (settings.sustainMs === 0 ? [] : targets).flatMap((target): readonly Runner[] => {
    const best = fastestOf(sweepOf({ settings, throughput }, target.name))
    if (best === undefined) return []
    const { shape, acks, partitions, producers } = best
    return [{ target, point: { shape, acks, partitions, producers }, turns: [] }]
  })
  const { order, share } = turnsOf(runners, runners.length > 1 && sharesMachine(targets))
  for (const { runner, counts } of order) {
    const { target, point, turns } = runner
    if (turns === undefined || session.isInterrupted) continue
    const turn = await session.withTopic(target, point, 'the sustained rate', (place) =>
      longRun(session, { target, place, point, share }, directory),
    )
    if (turn === undefined) runner.turns = undefined
    else if (counts) turns.push(turn)
  }
  return session.isInterrupted
    ? []
    : runners.flatMap(({ target, point, turns }) => (turns ? resultOf(target, point, turns) : []))
}

export function longRunCount({ sustainMs }: FullSettings, targets: readonly Target[]): number {
  return sustainMs === 0 ? 0 : turnsOf(targets, sharesMachine(targets)).order.length
}

function sharesMachine(targets: readonly Target[]): boolean {
  return targets.filter((target) => target.usage() !== undefined).length > 1
}

function resultOf(target: Target, point: SweepPoint, turns: readonly Turn[]): SustainedRateResult {
  const slices = turns.flatMap((turn) => turn.slices)
  const { records, bytes } = sumOfTallies(slices.map(({ tally }) => tally))
  const tookMs = turns.reduce((sum, turn) => sum + turn.tookMs, 0)
  return {
    target: target.name,
    ...point,
    meanRecordBytes: meanOf(slices.map(({ recordBytes }) => recordBytes)),
    recordsPerSecond: (records * 1_000) / tookMs,
    bytes,
    tookMs,
    reachedDisk: turns.every(({ reachedDisk }) => reachedDisk),
    ...generatorLoadOf(slices.map(({ measured }) => measured)),
  }
}

/** `share` is its part of the limits on time and space. */
async function longRun(
  session: BenchSession,
  { target, place, point, share }: Omit<Runner, 'turns'> & { readonly place: LoadPlace; readonly share: number },
  directory: string,
): Promise<Turn> {
  const { sustainMs, sustainBytesMax, replicas, inFlight } = session.settings
  const { shape, producers } = point
  const isLocal = target.usage() !== undefined
  const { bavail, bsize } = statfsSync(directory)
  const roomBytes = Math.min(sustainBytesMax, bavail * bsize * FREE_SPACE_SHARE_MAX)
  const batchBytes = Math.max(shape.batchBytes, shape.recordBytes)
  const slices: ProduceOutcome[] = []
  let writtenBefore: number | undefined
  const { tookMs, isSynced } = await writeThrough({
    msMax: sustainMs * share,
    // A job stops after the batch that exceeds its limit, and always fills its connections twice.
    bytesMax: (roomBytes * share) / replicas - batchBytes,
    sliceBytes: { min: 2 * inFlight * producers * batchBytes, max: isLocal ? SLICE_BYTES : Number.POSITIVE_INFINITY },
    write: async (measureMs, bytesMax) => {
      writtenBefore ??= diskWrittenBytes()
      const job = { shape, producers, tails: false, inFlight, warmUpMs: 0, measureMs, bytesMax }
      const { outcome } = await session.run<ProduceOutcome>(target, { kind: 'produce', ...place, ...job })
      slices.push(outcome)
      return outcome.tally.bytes
    },
    sync: async () => isLocal && (await syncDisks()),
    nowMs: () => performance.now(),
    isInterrupted: () => session.isInterrupted,
  })
  const tally = sumOfTallies(slices.map((slice) => slice.tally))
  const writtenBytes = (diskWrittenBytes() ?? 0) - (writtenBefore ?? 0)
  const reading = { endOffsets: tally.endOffsets, measureMs: 0 }
  mustAgree(tally, (await session.run<ReadOutcome>(target, { kind: 'read', ...place, ...reading })).outcome.tally)
  return { slices, tookMs, reachedDisk: isSynced && writtenBytes >= WRITTEN_SHARE_MIN * tally.bytes }
}
