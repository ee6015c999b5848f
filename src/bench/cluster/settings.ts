/** The default settings of a benchmark, and short ones for tests. */

import type { PresentSetup } from '../advice/producer-config.ts'
import type { BenchSettings, PayloadLimit } from './cluster-benchmark.ts'

export type FullSettings = BenchSettings & PayloadLimit & PresentSetup

const KIB = 1_024

/** Shorter runs support neither a chart of latencies nor advice. */
export const LATENCY_RUN_MS_MIN = 1_000

/** Each broker of a cluster compiles its own code, and on one machine they share the cores for that. */
const COMPARED_WARM_UP_MS_MAX = { broker: 300_000, cluster: 600_000 } as const
/** A short time limit shortens the run for the sustained rate to this share of it. */
const SUSTAIN_SHARE_MAX = 1 / 30

/** These take five minutes at most. */
export const usualSettings: FullSettings = {
  batchBytes: [KIB, 16 * KIB, 128 * KIB, KIB * KIB],
  tailBatchBytes: [16 * KIB],
  acks: ['all'],
  codecs: ['none', 'lz4', 'snappy', 'zstd', 'gzip'],
  recordBytes: [1_000],
  partitions: [4],
  producers: [4],
  replicas: 1,
  inFlight: 5,
  repeats: 4,
  precisionPercent: 10,
  budgetMs: 300_000,
  rehearses: true,
  warmUpLimitMs: 0,
  warmUpMs: 30,
  measureMs: 150,
  bytesMax: 256 * KIB * KIB,
  sustainMs: 10_000,
  sustainBytesMax: 4 * KIB ** 3,
  loadPercents: [10, 20, 30, 40, 50],
  loadMs: 400,
  adviceMs: LATENCY_RUN_MS_MIN,
  lingerMs: [5, 25, 100],
  recordsPerSecond: 5_000,
  keys: 0,
  transactionRecords: [1, 10, 100],
  replication: true,
  networkMegabits: 1_000,
  floor: true,
}

/** These take a few seconds. They show that everything works, but their figures mean little. */
export const quickSettings: FullSettings = {
  ...usualSettings,
  batchBytes: [0, 16 * KIB],
  codecs: ['none', 'lz4'],
  repeats: 2,
  precisionPercent: 0,
  budgetMs: 30_000,
  rehearses: false,
  measureMs: 100,
  bytesMax: 32 * KIB * KIB,
  sustainMs: 0,
  loadPercents: [50],
  loadMs: 250,
  adviceMs: 250,
  lingerMs: [5],
  transactionRecords: [10],
  replication: false,
}

/**
 * Applies a user's choices to `base`. A choice of the number or the length of rounds is followed exactly: it turns off the
 * extra rounds and the time limit, unless one of those is chosen too.
 *
 * Two brokers get twice the time of one. Their warm-up is added to it, because a ratio needs both at their full speed.
 */
export function settingsWith(
  base: FullSettings,
  choices: { readonly [Name in keyof BenchSettings]?: BenchSettings[Name] | undefined },
  isCompared = false,
): FullSettings {
  const chosen: Partial<BenchSettings> = Object.fromEntries(
    Object.entries(choices).filter(([, value]) => value !== undefined),
  )
  const isExact =
    (chosen.repeats ?? chosen.measureMs) !== undefined && (chosen.budgetMs ?? chosen.precisionPercent) === undefined
  const adviceMs = chosen.loadMs ?? base.adviceMs
  const needsFairness = isCompared && (chosen.rehearses ?? base.rehearses)
  const budgetMs = chosen.budgetMs ?? (isExact ? 0 : base.budgetMs * (needsFairness ? 2 : 1))
  const limitMs = budgetMs || Number.POSITIVE_INFINITY
  return {
    ...base,
    adviceMs,
    budgetMs,
    sustainMs: Math.min(base.sustainMs, Math.ceil(limitMs * SUSTAIN_SHARE_MAX)),
    ...(needsFairness && { warmUpLimitMs: COMPARED_WARM_UP_MS_MAX[(chosen.replicas ?? 1) > 1 ? 'cluster' : 'broker'] }),
    ...(isExact && { precisionPercent: 0 }),
    ...chosen,
  }
}

/** The length of a run that compares two brokers' latency. */
export function fixedRateMs({ adviceMs }: Pick<FullSettings, 'adviceMs'>): number {
  return 2 * adviceMs
}
