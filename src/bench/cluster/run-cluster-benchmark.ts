/**
 * Runs a whole benchmark: it starts the targets, sweeps, compares, and cleans up, also after an interrupt or a failure.
 * Start here. `src/reporters` writes the page and the file, and `src/cli` parses the options.
 */

import { join } from 'node:path'
import { LoadGenerator } from '../load/load-generator.ts'
import { startMinimalPath } from '../targets/child-target.ts'
import { type OpenTargets, type TargetChoice, withTargets } from '../targets/with-targets.ts'
import { BenchSession, type BenchWatcher } from './bench-session.ts'
import type { BenchSettings, ClusterBenchmark } from './cluster-benchmark.ts'
import { compareTargets } from './compare-targets.ts'
import { latencyRuns, sweepLatency } from '../sweeps/latency-sweep.ts'
import { sweepTail, tailRuns } from '../sweeps/tail-sweep.ts'
import { sweepThroughput } from '../sweeps/throughput-sweep.ts'

/** The targets and settings of a benchmark. */
export interface ClusterBenchmarkOptions extends TargetChoice {
  readonly settings: BenchSettings
  /** Shown in the report. */
  readonly command: string
  readonly watcher: BenchWatcher
}

/** Runs the benchmark. Rejects if a target cannot be started. */
export function runClusterBenchmark(options: ClusterBenchmarkOptions): Promise<ClusterBenchmark> {
  const startedMs = Date.now()
  return withTargets(options, options.settings.replicas, (open) => measure(options, open, startedMs))
}

async function measure(
  { settings, command, watcher }: ClusterBenchmarkOptions,
  { world, targets, directory, opened, machine }: OpenTargets,
  startedMs: number,
): Promise<ClusterBenchmark> {
  const hasFloor = settings.floor && settings.replicas === 1
  const floor = hasFloor ? opened(await startMinimalPath(join(directory, 'minimal-path'))) : undefined
  const generator = opened(new LoadGenerator())
  const session = opened(new BenchSession(world, settings, targets, generator, watcher))
  // The first sweep adds its own runs, so the total is known before the first run.
  session.expect(tailRuns(session) + latencyRuns(session))
  const { results, rates } = await sweepThroughput(session, floor)
  const tail = await sweepTail(session)
  const latency = await sweepLatency(session)
  const [one, other] = targets
  return {
    version: 1,
    command,
    startedMs,
    tookMs: Date.now() - startedMs,
    wasInterrupted: watcher.isInterrupted(),
    machine: machine(),
    settings,
    targets: targets.map(({ name }) => name),
    throughput: results,
    tail,
    latency,
    failures: session.failures,
    ratios: one !== undefined && other !== undefined ? compareTargets(rates, one.name, other.name) : [],
  }
}
