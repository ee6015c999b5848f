/** The default settings of a benchmark, and short ones for tests. */

import type { BenchSettings, PayloadLimit } from './cluster-benchmark.ts'

export type FullSettings = Required<BenchSettings> & PayloadLimit

const KIB = 1_024

/** Shorter runs support neither a chart of latencies nor advice. */
export const LATENCY_RUN_MS_MIN = 1_000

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
  warmUpMs: 30,
  measureMs: 150,
  bytesMax: 256 * KIB * KIB,
  loadPercents: [10, 20, 30, 40, 50],
  loadMs: 400,
  adviceMs: 2_000,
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
 */
export function settingsWith(
  base: FullSettings,
  choices: { readonly [Name in keyof BenchSettings]?: BenchSettings[Name] | undefined },
): FullSettings {
  const chosen: Partial<BenchSettings> = Object.fromEntries(
    Object.entries(choices).filter(([, value]) => value !== undefined),
  )
  const isExact =
    (chosen.repeats ?? chosen.measureMs) !== undefined && (chosen.budgetMs ?? chosen.precisionPercent) === undefined
  const adviceMs = chosen.loadMs ?? base.adviceMs
  return { ...base, adviceMs, ...(isExact ? { precisionPercent: 0, budgetMs: 0 } : {}), ...chosen }
}
