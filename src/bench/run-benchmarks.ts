/**
 * `samsa bench --micro`: runs micro-benchmarks one after another in this process. It reports medians, because other
 * processes distort the mean on a shared machine.
 */

import { setImmediate } from 'node:timers/promises'
import { Bench } from 'tinybench'
import { messageOf } from '../world/message-of.ts'
import type { Benchmark } from './benchmark.ts'
import type { BenchWatcher } from './cluster/bench-session.ts'
import type { MachineCard } from './cluster/cluster-benchmark.ts'
import { cardWithoutDisk, loadAverage } from './cluster/machine-card.ts'
import { OtherWork } from './verdict/other-work.ts'

/** Each benchmark runs for this long and this often, at least. A quarter of that time comes before, to warm up. */
interface MicroSettings {
  readonly measureMs: number
  readonly runsMin: number
}

export interface MicroResult extends Pick<Benchmark, 'name' | 'unit' | 'compressionRatio'> {
  /** The duration of one call, in the median run. */
  readonly medianUs: number
  readonly unitsPerSecond: number
  /** The median deviation of a run from the median, in percent of the median. */
  readonly deviationPercent: number
  readonly runs: number
}

/** The result, as `--json` writes it. */
export interface MicroBenchmark {
  readonly version: 1
  readonly command: string
  readonly machine: Omit<MachineCard, 'disk'>
  readonly settings: MicroSettings
  readonly results: readonly MicroResult[]
  readonly failures: readonly string[]
  readonly wasInterrupted: boolean
  /** The share of the machine's CPU time that other programs used. */
  readonly otherCpuShare: number | undefined
}

interface MicroOptions {
  readonly settings: MicroSettings
  readonly command: string
  readonly watcher: BenchWatcher
}

export async function runBenchmarks(benchmarks: readonly Benchmark[], options: MicroOptions): Promise<MicroBenchmark> {
  const { settings, command, watcher } = options
  const loadBefore = loadAverage()
  const otherWork = new OtherWork([])
  const results: MicroResult[] = []
  const failures: string[] = []
  for (const [index, benchmark] of benchmarks.entries()) {
    if (watcher.isInterrupted()) break
    watcher.progress(index, benchmarks.length, benchmark.name)
    try {
      const result = await measure(benchmark, options)
      if (result !== undefined) results.push(result)
    } catch (error) {
      failures.push(`${benchmark.name}: ${messageOf(error)}`)
    }
  }
  return {
    version: 1,
    command,
    machine: cardWithoutDisk(loadBefore),
    settings,
    results,
    failures,
    wasInterrupted: watcher.isInterrupted(),
    otherCpuShare: await otherWork.end(),
  }
}

/** Returns undefined if it was interrupted. */
async function measure(benchmark: Benchmark, { settings, watcher }: MicroOptions): Promise<MicroResult | undefined> {
  const { call, callsPerRun, unitsPerCall, ...description } = benchmark
  const { measureMs: time, runsMin: iterations } = settings
  const stop = new AbortController()
  const kept: { last?: unknown } = {}
  const keep = (value: unknown): void => {
    kept.last = value
  }
  const run = async (): Promise<void> => {
    for (let count = 0; count < callsPerRun; count++) {
      const pending = call(keep)
      if (pending !== undefined) await pending
    }
  }
  // Signals and the progress display need turns of the event loop, which are not timed.
  const afterEach = async (): Promise<void> => {
    await setImmediate()
    if (watcher.isInterrupted()) stop.abort()
  }
  const bench = new Bench({ time, iterations, warmupTime: time / 4, warmupIterations: 1, throws: true })
  const [task] = await bench.add(benchmark.name, run, { afterEach, signal: stop.signal }).run()
  if (task?.result.state !== 'completed') return undefined
  const { p50, mad, samplesCount: runs } = task.result.latency
  const medianUs = (p50 * 1_000) / callsPerRun
  const unitsPerSecond = (unitsPerCall * 1e6) / medianUs
  return { ...description, medianUs, unitsPerSecond, deviationPercent: (100 * mad) / p50, runs }
}
