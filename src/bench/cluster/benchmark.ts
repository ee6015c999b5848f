/**
 * A benchmark from a program: the same as the command line's, as plain values. It starts a broker of samsa unless it is
 * told of one, measures for minutes, and leaves nothing running. Not here: the page (`writeBenchReport` of the package).
 */

import { checkedOptions } from '../../world/checked-options.ts'
import type { FieldKinds } from '../../world/field-problem.ts'
import type { Address } from '../../world/network.ts'
import type { BenchSettings, ClusterBenchmark } from './cluster-benchmark.ts'
import { runClusterBenchmark } from './run-cluster-benchmark.ts'
import { usualSettings } from './settings.ts'

/** What is measured, and how. */
export interface BenchmarkOptions {
  /** A broker that runs already, of any make. Default: one of samsa is started for the measurement. */
  readonly bootstrap?: Address
  /** Another one, measured in turns with the first. */
  readonly against?: Address
  /** What the other one is called. Default: its address. */
  readonly againstName?: string
  /** What differs from the usual settings. */
  readonly settings?: Partial<BenchSettings>
  /** Told before each run: so many of so many are done, and what comes next. */
  readonly onProgress?: (done: number, total: number, label: string) => void
  /** An `AbortSignal`: ends it after the run that is under way, with what there is. */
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

/** See the head of this file. Rejects where a target cannot be started or reached, and with a `TypeError` options that there are not. */
export async function benchmark(options: BenchmarkOptions = {}): Promise<ClusterBenchmark> {
  const checked = checkedOptions(options, 'the argument of benchmark', fields)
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
