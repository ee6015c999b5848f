/**
 * The state that all measurements of a benchmark share: the targets, the load generator, the topics and the progress
 * display. Each measurement has its own topic. A run fails if the records that it reads back differ from the
 * acknowledged ones.
 */

import type { World } from '../../world/world.ts'
import type { LoadGenerator } from '../load/load-generator.ts'
import type { LoadJob, LoadOutcome, LoadPlace, Tally } from '../load/load-jobs.ts'
import { tallyProblem } from '../load/tally-keeper.ts'
import { clusterLayout } from '../targets/cluster-layout.ts'
import type { Target } from '../targets/target.ts'
import { BenchTopics } from '../targets/topics.ts'
import type { BenchSettings, SweepPoint } from './cluster-benchmark.ts'

/** Observes a running benchmark. */
export interface BenchWatcher {
  /** Reports that `done` of `total` steps are finished. `label` names the current step. */
  progress(done: number, total: number, label: string): void
  /** If this returns true, the benchmark ends after the current run. */
  isInterrupted(): boolean
}

/** The outcome of one job, and the resources that the target used for it. */
export interface Run<Outcome> {
  readonly outcome: Outcome
  /** Undefined if the target's processes are not visible. */
  readonly cpuMs: number | undefined
  readonly residentBytes: number | undefined
}

/** Runs the jobs of one benchmark, and collects their failures. */
export class BenchSession {
  readonly settings: BenchSettings
  readonly targets: readonly Target[]
  readonly watcher: BenchWatcher
  readonly failures: string[] = []
  readonly #world: World
  readonly #generator: LoadGenerator
  readonly #topics: ReadonlyMap<Target, BenchTopics>
  readonly #prefix: string
  #topicNumber = 0
  #done = 0
  #total = 0

  constructor(
    world: World,
    settings: BenchSettings,
    targets: readonly Target[],
    generator: LoadGenerator,
    watcher: BenchWatcher,
  ) {
    this.#world = world
    this.settings = settings
    this.targets = targets
    this.watcher = watcher
    this.#generator = generator
    this.#topics = new Map(targets.map((target) => [target, new BenchTopics(world, target.address, settings.replicas)]))
    this.#prefix = `samsa-bench-${world.clock.wallMs().toString(36)}`
  }

  /** Adds steps to the expected total. */
  expect(steps: number): void {
    this.#total += steps
  }

  /** Reports the start of a step. */
  step(label: string): void {
    this.watcher.progress(this.#done++, this.#total, label)
  }

  /** Calls `measure` with a topic of its own. If anything fails, records the failure and returns undefined. */
  async withTopic<T>(
    target: Target,
    { partitions, acks }: SweepPoint,
    label: string,
    measure: (place: LoadPlace) => Promise<T>,
  ): Promise<T | undefined> {
    const topics = this.#topics.get(target)
    const topic = `${this.#prefix}-${this.#topicNumber++}`
    try {
      await topics?.create(topic, partitions)
      const leaders =
        this.settings.replicas === 1 || topics === undefined
          ? Array.from({ length: partitions }, () => target.address)
          : (await clusterLayout(this.#world, target.address, topic)).leaders
      return await measure({ leaders, topic, acks: acks === '1' ? 1 : -1 })
    } catch (error) {
      this.failures.push(`${target.name}, ${label}: ${error instanceof Error ? error.message : String(error)}`)
      return undefined
    } finally {
      await topics?.delete(topic)
    }
  }

  /** Runs a job in the load generator. Rejects if the job fails. */
  async run<Outcome extends LoadOutcome>(target: Target, job: LoadJob): Promise<Run<Outcome>> {
    const before = target.usage()
    const outcome = await this.#generator.run(job)
    const after = target.usage()
    if (outcome.kind === 'failed') throw new Error(outcome.reason)
    const cpuMs = before && after && after.cpuMs - before.cpuMs
    return { outcome: outcome as Outcome, cpuMs, residentBytes: after?.residentBytes }
  }

  close(): void {
    for (const topics of this.#topics.values()) topics.close()
  }
}

/** @throws {Error} if the records that were read differ from the acknowledged ones */
export function mustAgree(acknowledged: Tally, read: Tally): void {
  const problem = tallyProblem(acknowledged, read)
  if (problem !== undefined) throw new Error(problem)
}
