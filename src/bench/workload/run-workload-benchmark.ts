/** `samsa bench --workload`: measures each profile on each target in turn, and deletes the topics and groups that it created. */

import { Client } from '../../client/client.ts'
import { duration } from '../../render/figures.ts'
import { changelogTopicOf } from '../../services/streams/changelog-topic.ts'
import { Processor } from '../../services/streams/processor.ts'
import type { TrafficProfile } from '../../workloads/traffic/profiles.ts'
import { messageOf } from '../../world/message-of.ts'
import { sleep } from '../../world/sleep.ts'
import type { World } from '../../world/world.ts'
import type { BenchWatcher } from '../cluster/bench-session.ts'
import type { MachineCard } from '../cluster/cluster-benchmark.ts'
import { uniqueName } from '../targets/name-prefix.ts'
import type { Target } from '../targets/target.ts'
import { BENCH_CLIENT_ID } from '../targets/target.ts'
import { BenchTopics } from '../targets/topics.ts'
import { type TargetChoice, withTargets } from '../targets/with-targets.ts'
import { OtherWork } from '../verdict/other-work.ts'
import { ThrottledTime } from '../verdict/throttled-time.ts'
import { countInto, type TrafficFigures, TrafficRun } from './traffic-run.ts'

export interface WorkloadSettings {
  readonly partitions: number
  readonly replicas: number
  readonly repeats: number
  readonly warmUpMs: number
  readonly measureMs: number
}

export interface WorkloadBenchmarkOptions extends TargetChoice {
  readonly profiles: readonly TrafficProfile[]
  readonly settings: WorkloadSettings
  readonly command: string
  readonly watcher: BenchWatcher
}

export interface WorkloadRun extends TrafficFigures {
  readonly workload: string
  readonly target: string
  readonly offeredPerSecond: number
  /** In percent of one core, including the warm-up. Undefined if the target's processes are not visible. */
  readonly brokerCpuPercent: number | undefined
  /** For how long a quota paused a client, including the warm-up. */
  readonly throttledMs?: number
}

/** The result, as `--json` writes it. */
export interface WorkloadBenchmark {
  readonly version: 1
  readonly command: string
  readonly machine: MachineCard
  readonly settings: WorkloadSettings
  readonly runs: readonly WorkloadRun[]
  readonly failures: readonly string[]
  readonly wasInterrupted: boolean
  /** The share of the machine's CPU time that other programs used. */
  readonly otherCpuShare?: number | undefined
}

/** The lag keeps the cleaner away from records that a reader has yet to verify. */
const COMPACTED = { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': '120000' }
const JOIN_MS_MAX = 60_000

/** Rejects if a target cannot be started or reached. */
export function runWorkloadBenchmark(options: WorkloadBenchmarkOptions): Promise<WorkloadBenchmark> {
  const { profiles, settings, command, watcher } = options
  return withTargets(options, settings.replicas, async ({ world, targets, opened, machine }) => {
    const places = targets.map((target) => ({ target, topics: opened(new BenchTopics(world, target)) }))
    const turns = Array.from({ length: settings.repeats }, () => places).flat()
    const steps = profiles.flatMap((profile) => turns.map((place) => ({ profile, place })))
    const runs: WorkloadRun[] = []
    const failures: string[] = []
    const otherWork = new OtherWork(targets)
    for (const [index, { profile, place }] of steps.entries()) {
      if (watcher.isInterrupted()) break
      const label = `${place.target.name}, ${profile.name}`
      watcher.progress(index, steps.length, label)
      await otherWork.rest()
      const throttled = new ThrottledTime()
      try {
        const run = await measure(world, { throttled, ...place }, profile, options)
        if (run !== undefined) runs.push(run)
      } catch (error) {
        const quota = throttled.ms > 0 ? `; a quota throttled it for ${duration(throttled.ms)}` : ''
        failures.push(`${label}: ${messageOf(error)}${quota}`)
      }
    }
    return {
      version: 1,
      command,
      machine: machine(),
      settings,
      runs,
      failures: [...failures, ...places.flatMap(({ topics }) => topics.failures)],
      wasInterrupted: watcher.isInterrupted(),
      otherCpuShare: await otherWork.end(),
    }
  })
}

/** Returns undefined if the target forbids topics. */
async function measure(
  world: World,
  {
    target,
    topics,
    throttled,
  }: { readonly target: Target; readonly topics: BenchTopics; readonly throttled: ThrottledTime },
  profile: TrafficProfile,
  { settings, prefix }: WorkloadBenchmarkOptions,
): Promise<WorkloadRun | undefined> {
  const input = uniqueName(prefix)
  const output = profile.isProcessed ? `${input}-counts` : input
  const application = { applicationId: input, input, process: countInto(output) }
  const connect = () =>
    new Client(world, {
      bootstrap: [target.address],
      security: target.security ?? {},
      clientId: target.clientId ?? BENCH_CLIENT_ID,
      allowAutoCreateTopics: false,
      onThrottle: throttled.onThrottle,
    })
  const client = connect()
  let processor: Processor<number> | undefined
  try {
    for (const name of new Set([input, output]))
      if (!(await topics.create(name, settings, profile.isCompacted ? COMPACTED : {}))) return undefined
    if (profile.isProcessed) {
      topics.own.claim('topic', changelogTopicOf(application))
      topics.own.claim('group', application.applicationId)
      processor = new Processor({ world, connect }, application)
      await awaitAssignment(world, processor, settings.partitions)
    }
    const before = target.usage()
    const figures = await new TrafficRun(world, client, { ...settings, profile, input, output }).measure()
    const after = target.usage()
    const brokerCpuPercent =
      before && after && (100 * (after.cpuMs - before.cpuMs)) / (settings.warmUpMs + figures.tookMs)
    return {
      workload: profile.name,
      target: target.name,
      offeredPerSecond: profile.recordsPerSecond,
      brokerCpuPercent,
      throttledMs: throttled.ms,
      ...figures,
    }
  } finally {
    client.close()
    await Promise.allSettled([processor?.stop()])
    await topics.remove()
    // If the processor failed, that explains the run's failure best.
    await processor?.done
  }
}

async function awaitAssignment(world: World, processor: Processor<number>, partitions: number): Promise<void> {
  for (let waitedMs = 0; processor.partitions.length < partitions; waitedMs += 50) {
    if (waitedMs > JOIN_MS_MAX) throw new Error(`the processor did not get its partitions in ${JOIN_MS_MAX} ms`)
    await Promise.race([processor.done, sleep(world, 50)])
  }
}
