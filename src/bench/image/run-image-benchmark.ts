/**
 * Runs a whole image benchmark: every setup and size in turn, repeated several times. Start here. `src/render`
 * writes the page and the file, and `src/cli` parses the options.
 */

import { join } from 'node:path'
import { TemporaryFolder } from '../../real/processes/temporary-folder.ts'
import { createRealWorld } from '../../real/world.ts'
import { messageOf } from '../../world/message-of.ts'
import type { World } from '../../world/world.ts'
import type { BenchWatcher } from '../cluster/bench-session.ts'
import { probeDisk } from '../cluster/disk-probe.ts'
import { loadAverage, machineCard } from '../cluster/machine-card.ts'
import { summaryOf } from '../figures/statistics.ts'
import { OtherWork } from '../verdict/other-work.ts'
import {
  type Growth,
  type ImageBenchmark,
  type ImageResult,
  type ImageSettings,
  type ImageSetup,
  type ImageStep,
  imageSteps,
  type StepFigures,
} from './image-benchmark.ts'
import { type ImageRun, runImage } from './image-run.ts'
import { imageSetups } from './image-settings.ts'

/** The options of an image benchmark. */
export interface ImageBenchmarkOptions {
  readonly settings: ImageSettings
  /** Shown in the report. */
  readonly command: string
  readonly watcher: BenchWatcher
}

/** The runs of one size in one setup. */
interface Point {
  readonly setup: ImageSetup
  readonly partitions: number
  readonly runs: ImageRun[]
}

/** Runs the benchmark. A run that fails produces no figure, and is listed among the failures. */
export async function runImageBenchmark(options: ImageBenchmarkOptions): Promise<ImageBenchmark> {
  const folder = new TemporaryFolder('samsa-bench-')
  const remove = (): void => folder.remove()
  process.on('exit', remove)
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  try {
    return await measure(options, world, folder.path)
  } finally {
    world.close()
    process.off('exit', remove)
    remove()
  }
}

async function measure(
  { settings, command, watcher }: ImageBenchmarkOptions,
  world: World,
  folder: string,
): Promise<ImageBenchmark> {
  const startedMs = Date.now()
  const before = loadAverage()
  const disk = probeDisk(folder)
  const points = imageSetups.flatMap((setup) =>
    settings.sizes.map((partitions): Point => ({ setup, partitions, runs: [] })),
  )
  const failures: string[] = []
  // Each run has a process of its own, which is gone afterwards.
  const otherWork = new OtherWork(undefined)
  let done = 0
  for (let repeat = 0; repeat < settings.repeats; repeat++) {
    for (const { setup, partitions, runs } of points) {
      if (watcher.isInterrupted()) break
      watcher.progress(done, points.length * settings.repeats, `${partitions} partitions, ${setup.name}`)
      await otherWork.rest()
      try {
        runs.push(await runImage(world, setup, partitions, join(folder, `run-${done}`)))
      } catch (error) {
        failures.push(`${partitions} partitions, ${setup.name}: ${messageOf(error)}`)
      }
      done++
    }
  }
  return {
    version: 1,
    command,
    startedMs,
    tookMs: Date.now() - startedMs,
    wasInterrupted: watcher.isInterrupted(),
    machine: machineCard(before, disk),
    otherCpuShare: await otherWork.end(),
    settings,
    setups: imageSetups,
    failures,
    results: points.filter(({ runs }) => runs.length > 0).map(resultOf),
    growth: imageSetups.flatMap((setup) => growthOf(points.filter((point) => point.setup === setup))),
  }
}

function resultOf({ setup, partitions, runs }: Point): ImageResult {
  const each = (of: (run: ImageRun) => number) => summaryOf(runs.map((run) => of(run) / partitions))
  return {
    setup: setup.name,
    partitions,
    steps: {
      create: figuresOf(runs, 'create'),
      snapshot: figuresOf(runs, 'snapshot'),
      load: figuresOf(runs, 'load'),
      delete: figuresOf(runs, 'delete'),
    },
    memory:
      setup.roles === 'controller'
        ? { image: each(({ imageBytes }) => imageBytes), node: each(({ nodeBytes }) => nodeBytes) }
        : undefined,
    snapshotBytesEach: each(({ snapshotBytes }) => snapshotBytes),
  }
}

function figuresOf(runs: readonly ImageRun[], step: ImageStep): StepFigures {
  const cpu = runs.flatMap(({ steps }) => steps[step].longestCpuMs ?? [])
  return {
    ms: summaryOf(runs.map(({ steps }) => steps[step].ms)),
    longestMs: summaryOf(runs.map(({ steps }) => steps[step].longestMs)),
    longestCpuMs: cpu.length === 0 ? undefined : summaryOf(cpu),
  }
}

/** The growth from the smallest size to the largest, between runs of the same round. */
function growthOf(points: readonly Point[]): readonly Growth[] {
  const first = points[0]
  const last = points.at(-1)
  if (first === undefined || last === undefined || first === last) return []
  const rounds = Math.min(first.runs.length, last.runs.length)
  if (rounds === 0) return []
  const ofAll = (what: Growth['what'], of: (run: ImageRun) => number): Growth => {
    const exponents = Array.from({ length: rounds }, (_, round) =>
      growthExponent([first.partitions, of(first.runs[round]!)], [last.partitions, of(last.runs[round]!)]),
    )
    return { setup: first.setup.name, what, exponent: summaryOf(exponents) }
  }
  return [
    ...imageSteps.map((step) => ofAll(step, ({ steps }) => steps[step].ms)),
    ...(first.setup.roles === 'controller' ? [ofAll('memory', ({ imageBytes }) => imageBytes)] : []),
  ]
}

/** The exponent of n with which a cost grows between two points. Each point is a size and a cost, both above 0. */
export function growthExponent(
  [smaller, low]: readonly [number, number],
  [larger, high]: readonly [number, number],
): number {
  return Math.log(high / low) / Math.log(larger / smaller)
}
