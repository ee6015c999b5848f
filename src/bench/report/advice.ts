/**
 * Recommends a batch size, a linger time and a codec for each latency budget, for the first target.
 *
 * A setting meets a budget if the upper end of the interval of its 99th percentile does, plus the time that its codec takes for
 * one batch. Of those settings it recommends the one that carries the most. Over loopback, compression would never win, so the
 * capacity of a setting is the least of three: what the broker accepted, what the network carries, and what the producers can
 * compress with one core each. Among nearly equal settings it takes the one with the least CPU time.
 */

import type { ClusterBenchmark, ThroughputResult } from '../cluster/cluster-benchmark.ts'
import { usualSettings } from '../cluster/settings.ts'
import { highest, percentileOf, scaled, sweepOf, written } from './results.ts'
import { batchesOf, codecName, networkName, sizeName } from './units.ts'

const BUDGETS_MS = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000] as const
/** A setting is nearly equal to the best if it carries this share of it. */
export const NEARLY = 0.9
/** A longer wait is recommended only for this gain in capacity. */
const GAIN_MIN = 1.15

export interface Setting {
  readonly result: ThroughputResult
  /** In MB/s of records. */
  readonly capacity: number
  readonly limit: 'broker' | 'network' | 'producers'
  /** CPU seconds per GB. That of the broker is undefined if its processes were not visible. */
  readonly producerCpu: number
  readonly brokerCpu: number | undefined
  /** The shortest linger time that fills the batches, and the highest likely 99th percentile with it. Undefined if not measured. */
  readonly latency: { readonly lingerMs: number; readonly ms: number } | undefined
}

export interface Recommendation extends Setting {
  /** Undefined if latency was not measured. */
  readonly budgetMs: number | undefined
}

/** The recommendations by ascending budget. Empty if there is nothing to choose from. */
export function recommendations(benchmark: ClusterBenchmark): readonly Recommendation[] {
  const settings = sweepOf(benchmark, benchmark.targets[0] ?? '').map((result) => settingOf(benchmark, result))
  if (settings.length < 2) return []
  const found: Recommendation[] = []
  for (const budgetMs of BUDGETS_MS) {
    const best = bestOf(settings.filter(({ latency }) => latency !== undefined && latency.ms <= budgetMs))
    if (best !== undefined && best.capacity >= GAIN_MIN * (found.at(-1)?.capacity ?? 0))
      found.push({ ...best, budgetMs })
  }
  return found.length > 0 ? found : [{ ...bestOf(settings)!, budgetMs: undefined }]
}

/** The advice as one sentence: the tightest budget and the most generous one. */
export function adviceSentence(benchmark: ClusterBenchmark): string | undefined {
  const all = recommendations(benchmark)
  const first = all[0]
  const last = all.at(-1)
  if (first === undefined || last === undefined) return undefined
  const choice = ({ result: { shape } }: Setting, size = batchesOf) =>
    `${size(shape.batchBytes)} with ${codecName(shape.codec)}`
  const network = `On a ${networkName(networkMegabitsOf(benchmark))} network`
  if (first.budgetMs === undefined) return `${network}, ${choice(first)} carry the most.`
  const tight = `${network}, use ${choice(first)} for a latency budget of ${first.budgetMs} ms`
  return first === last
    ? `${tight} or more.`
    : `${tight}, and ${choice(last, sizeName)} for ${last.budgetMs} ms or more.`
}

export function networkMegabitsOf({ settings }: ClusterBenchmark): number {
  return settings.networkMegabits ?? usualSettings.networkMegabits
}

function bestOf(settings: readonly Setting[]): Setting | undefined {
  const most = Math.max(...settings.map(({ capacity }) => capacity))
  const near = settings.filter(({ capacity }) => capacity >= NEARLY * most)
  return highest(near, ({ producerCpu, brokerCpu = 0 }) => -producerCpu - brokerCpu)
}

function settingOf(benchmark: ClusterBenchmark, result: ThroughputResult): Setting {
  const { shape, cpuSecondsPerGigabyte, compressionRatio, producers } = result
  const client = benchmark.codecs?.find(
    (each) => each.shape.codec === shape.codec && each.shape.batchBytes === shape.batchBytes,
  )
  const producerCpu = client === undefined ? 0 : scaled(client.compressCpuSecondsPerGigabyte).median
  const consumerCpu = client === undefined ? 0 : scaled(client.decompressCpuSecondsPerGigabyte).median
  const brokerCpu = cpuSecondsPerGigabyte && scaled(cpuSecondsPerGigabyte).median
  const limits = [
    { limit: 'broker', capacity: written(result).median },
    { limit: 'network', capacity: (networkMegabitsOf(benchmark) / 8) * compressionRatio },
    { limit: 'producers', capacity: (producers * 1_000) / producerCpu },
  ] as const
  // The broker decompresses a batch as a consumer does.
  const codecSeconds = shape.codec === 'none' ? 0 : producerCpu + (brokerCpu ?? consumerCpu) + consumerCpu
  const codecMs = (codecSeconds * result.recordsPerBatch * shape.recordBytes) / 1e6
  const latency = latencyOf(benchmark, result, codecMs)
  return { result, ...highest(limits, ({ capacity }) => -capacity)!, producerCpu, brokerCpu, latency }
}

function latencyOf(
  { batching = [] }: ClusterBenchmark,
  { target, shape }: ThroughputResult,
  codecMs: number,
): Setting['latency'] {
  const own = batching.filter((each) => each.target === target && each.shape.batchBytes === shape.batchBytes)
  const filled = own.find(({ isFull, keptUp }) => isFull && keptUp)
  const p99 = filled && percentileOf(filled.endToEnd, 'p99')
  if (filled === undefined || p99 === undefined) return undefined
  // Any longer linger time sends the same batches at this rate, but would break the budget at a lower rate.
  const { recordsPerBatch, offeredPerSecond } = filled
  const lingerMs = recordsPerBatch === 1 ? 0 : Math.ceil((recordsPerBatch * 1_000) / offeredPerSecond)
  return { lingerMs, ms: Math.max(p99.high, lingerMs) + codecMs }
}
