/**
 * The state that all measurements of a benchmark share: the targets, the load generator, the topics and the failures. Each run
 * has its own topic. A run fails if the records that it reads back differ from the acknowledged ones.
 */

import { messageOf } from '../../world/message-of.ts'
import type { World } from '../../world/world.ts'
import type { LoadGenerator } from '../load/load-generator.ts'
import type { LoadJob, LoadOutcome, LoadPlace, Tally } from '../load/load-jobs.ts'
import { tallyProblem } from '../load/tally-keeper.ts'
import { Disturbances } from '../rounds/disturbances.ts'
import { Measurement, type MeasurementPlan } from '../rounds/measurement.ts'
import { Settling } from '../rounds/settling.ts'
import { clusterLayout } from '../targets/cluster-layout.ts'
import { uniqueName } from '../targets/name-prefix.ts'
import type { Target } from '../targets/target.ts'
import { BenchTopics } from '../targets/topics.ts'
import { type OtherWork, otherShareFromNow } from '../verdict/other-work.ts'
import { THROTTLED_SHARE } from '../verdict/verdict.ts'
import type { FullSettings } from './settings.ts'

/** Observes a running benchmark. */
export interface BenchWatcher {
  /** Reports that `done` of `total` steps are finished. `label` names the current step. `total` may be an estimate. */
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

/** The topic of a run. */
export interface RunTopic {
  readonly partitions: number
  readonly acks: '1' | 'all'
  /** Default: that of the settings. */
  readonly replicas?: number
}

export interface SessionParts {
  readonly world: World
  readonly settings: FullSettings
  readonly targets: readonly Target[]
  readonly generator: LoadGenerator
  /** Further processes that generate load. */
  readonly clients?: readonly Pick<Target, 'usage'>[]
  readonly prefix: string | undefined
  /** See `BenchProgress`. */
  readonly progress: { step(label: string): boolean; readonly isMeasuring: boolean; readonly isInterrupted: boolean }
}

/** Runs the jobs of one benchmark, and collects their failures. */
export class BenchSession {
  readonly settings: FullSettings
  readonly targets: readonly Target[]
  readonly failures: string[] = []
  /** What was left out, and why. */
  readonly omissions: string[] = []
  /** Set for the rounds, so that it can sample the machine between their runs. */
  otherWork: OtherWork | undefined
  readonly settling = new Settling()
  readonly disturbances = new Disturbances()
  /** The names of its topics and transactional ids begin with this. */
  readonly prefix: string
  readonly #parts: SessionParts
  readonly #topics = new Map<Target, BenchTopics>()
  /** The name of the target, for each run that a quota has throttled. */
  readonly #throttledRuns: string[] = []
  #topicNumber = 0
  #measurements = 0

  constructor(parts: SessionParts) {
    this.#parts = parts
    this.settings = parts.settings
    this.targets = parts.targets
    this.prefix = uniqueName(parts.prefix)
  }

  /** See `BenchTopics.failures`. */
  get topicFailures(): readonly string[] {
    return [...this.#topics.values()].flatMap(({ failures }) => failures)
  }

  get isInterrupted(): boolean {
    return this.#parts.progress.isInterrupted
  }

  /** The targets whose quotas have paused the load, and in how many runs. */
  get throttled(): readonly { readonly target: string; readonly runs: number }[] {
    return this.targets
      .map(({ name }) => ({ target: name, runs: this.#throttledRuns.filter((each) => each === name).length }))
      .filter(({ runs }) => runs > 0)
  }

  /** A new measurement. Neighbouring measurements start with different targets. */
  measurement<Sample>(plan: MeasurementPlan<Target, Sample>): Measurement<Target, Sample> {
    const isCompared = this.targets.length > 1 && plan.targets.length > 1
    return new Measurement({ isCompared, startsReversed: isCompared && this.#measurements++ % 2 === 1, ...plan })
  }

  /** Runs one step. If it fails, records the failure and returns undefined. */
  async step<T>(label: string, measure: () => Promise<T>): Promise<T | undefined> {
    if (!this.#parts.progress.step(label)) return undefined
    try {
      await this.otherWork?.rest()
      return await measure()
    } catch (error) {
      this.failures.push(`${label}: ${messageOf(error)}`)
      return undefined
    }
  }

  /** Runs one step with a topic of its own, and repeats it if other programs have disturbed it. */
  withTopic<T>(
    target: Target,
    topic: RunTopic,
    label: string,
    measure: (place: LoadPlace) => Promise<T>,
  ): Promise<T | undefined> {
    const attempt = async () => {
      const ran = await this.#withNewTopic(target, topic, async (place) => {
        const otherWork = otherShareFromNow([target, this.#parts.generator, ...(this.#parts.clients ?? [])])
        const result = await measure(place)
        return { result, otherShare: this.#parts.progress.isMeasuring ? otherWork() : undefined }
      })
      return { result: ran?.result, otherShare: ran?.otherShare }
    }
    return this.step(`${target.name}, ${label}`, () => this.disturbances.avoid(attempt))
  }

  /** Runs a job in the load generator. Rejects if the job fails. */
  async run<Outcome extends LoadOutcome>(target: Target | undefined, job: LoadJob): Promise<Run<Outcome>> {
    const before = target?.usage()
    const startedMs = performance.now()
    const { throttledMs = 0, ...outcome } = await this.#parts.generator.run(job)
    const after = target?.usage()
    if (target !== undefined && throttledMs > THROTTLED_SHARE * (performance.now() - startedMs))
      this.#throttledRuns.push(target.name)
    if (outcome.kind === 'failed') throw new Error(outcome.reason)
    const cpuMs = before && after && after.cpuMs - before.cpuMs
    return { outcome: outcome as Outcome, cpuMs, residentBytes: after?.residentBytes }
  }

  close(): void {
    for (const topics of this.#topics.values()) topics.close()
  }

  /** Resolves when the topic is deleted and the machine is quiet again; with undefined if the target forbids topics. */
  async #withNewTopic<T>(
    target: Target,
    { partitions, acks, replicas = this.settings.replicas }: RunTopic,
    measure: (place: LoadPlace) => Promise<T>,
  ): Promise<T | undefined> {
    const create = () => new BenchTopics(this.#parts.world, target)
    const topics = target.brokers === 0 ? undefined : this.#topics.getOrInsertComputed(target, create)
    const topic = `${this.prefix}-${this.#topicNumber++}`
    const settle = this.settling.begin(target)
    try {
      if ((await topics?.create(topic, { partitions, replicas })) === false) return undefined
      const leaders =
        target.brokers > 1
          ? (await clusterLayout(this.#parts.world, target, topic)).leaders
          : Array.from({ length: partitions }, () => target.address)
      return await measure({
        leaders,
        security: target.security,
        clientId: target.clientId,
        topic,
        acks: acks === '1' ? 1 : -1,
      })
    } finally {
      await settle(async () => topics?.remove())
    }
  }
}

/** @throws {Error} if the records that were read differ from the acknowledged ones */
export function mustAgree(acknowledged: Tally, read: Tally): void {
  const problem = tallyProblem(acknowledged, read)
  if (problem !== undefined) throw new Error(problem)
}
