/**
 * Runs the command line's benchmark from a program, and returns its result as plain values. It starts a samsa broker
 * unless it is given an address, measures for several minutes, and leaves nothing running. `writeBenchReport` writes
 * the page.
 */

import { checkedOptions } from '../../world/checked-options.ts'
import type { FieldKinds } from '../../world/field-problem.ts'
import type { Address } from '../../world/network.ts'
import type { BenchSettings, ClusterBenchmark } from './cluster-benchmark.ts'
import { runClusterBenchmark } from './run-cluster-benchmark.ts'
import { usualSettings } from './settings.ts'

/** What is measured, and how. */
export interface BenchmarkOptions {
  /** A running broker of any implementation. Default: a samsa broker is started for the measurement. */
  readonly bootstrap?: Address
  /** A second broker, which is measured in turns with the first. */
  readonly against?: Address
  /** The second broker's name. Default: its address. */
  readonly againstName?: string
  /** Overrides of the default settings. */
  readonly settings?: Partial<BenchSettings>
  /** Called before each run, with the progress so far and the name of the next run. */
  readonly onProgress?: (done: number, total: number, label: string) => void
  /** An `AbortSignal`. It ends the benchmark after the current run, with the results so far. */
  readonly signal?: { readonly aborted: boolean }
}

const fields: FieldKinds<BenchmarkOptions> = {
  bootstrap: 'an object',
  against: 'an object',
  againstName: 'text',
  settings: 'an object',
  onProgress: 'a function',
  signal: 'an object',
}

const settingFields: FieldKinds<BenchSettings> = {
  batchBytes: 'a list',
  tailBatchBytes: 'a list',
  acks: 'a list',
  codecs: 'a list',
  recordBytes: 'a list',
  partitions: 'a list',
  producers: 'a list',
  replicas: 'a number',
  inFlight: 'a number',
  repeats: 'a number',
  rehearses: 'true or false',
  warmUpMs: 'a number',
  measureMs: 'a number',
  bytesMax: 'a number',
  loadPercents: 'a list',
  loadMs: 'a number',
  floor: 'true or false',
}

/** Runs a benchmark. Rejects if a target cannot be started or reached, and with a `TypeError` if an option is invalid. */
export async function benchmark(options: BenchmarkOptions = {}): Promise<ClusterBenchmark> {
  const checked = checkedOptions(options, 'the options object of benchmark', fields)
  const { bootstrap, against, againstName, onProgress = () => undefined, signal } = checked
  const settings = checkedOptions(checked.settings ?? {}, 'the settings object of benchmark', settingFields)
  return runClusterBenchmark({
    settings: { ...usualSettings, ...settings },
    bootstrap,
    against,
    againstName,
    command: 'benchmark()',
    watcher: { progress: onProgress, isInterrupted: () => signal?.aborted === true },
  })
}
