/** The final check of the mirrors. It reads both clusters until the mirrors have caught up, and then compares the logs. */

import { partitionName } from '../../../client/topic-partition.ts'
import { failureOf } from '../../../services/mirror/mirror-error.ts'
import type { MirrorSettings } from '../../../services/mirror/settings.ts'
import { remoteTopic } from '../../../services/mirror/topic-names.ts'
import { CheckFailed } from '../check-failed.ts'
import type { Machine, ProgramContext } from '../program.ts'
import { ClusterContent } from './cluster-content.ts'
import {
  CATCHES_UP,
  ENDS_IN_ORDER,
  IN_ORDER,
  type Logs,
  NEVER_SKIPS,
  NO_LOOPS,
  orderProblem,
  repeated,
  skippedBackward,
  skippedForward,
  staleProblem,
} from './invariants.ts'
import { ALIASES, GROUP, TOPICS } from './plan.ts'

/** A partition and its copy, with their clusters and names. */
interface Pair extends Logs {
  readonly source: ClusterContent
  readonly target: ClusterContent
  readonly name: string
  readonly copyName: string
  readonly hasSameSettings: boolean
}

/** Longer than the sum of a mirror's request time-out, delivery time-out and longest back-off. */
const CAUGHT_UP_US = 200_000_000
const POLL_MS = 1000

export class MirrorCheck {
  /** The partitions that have forgotten a producer. */
  readonly expiries = new Set<string>()
  readonly #context: ProgramContext
  /** By the index of their source. */
  readonly #mirrors: readonly MirrorSettings[]
  readonly #processed: ReadonlySet<string>

  constructor(context: ProgramContext, mirrors: readonly MirrorSettings[], processed: ReadonlySet<string>) {
    this.#context = context
    this.#mirrors = mirrors
    this.#processed = processed
  }

  async run(machine: Machine): Promise<void> {
    const context = this.#context
    // Brokers with this default give the copies of records their own time.
    const keepsTimestamps = context.plan.settings['log.message.timestamp.type'] !== 'LogAppendTime'
    const contentOf = (cluster: 0 | 1) => new ClusterContent(machine.client(cluster), keepsTimestamps)
    const clusters = [contentOf(0), contentOf(1)] as const
    const deadlineUs = context.nowUs() + CAUGHT_UP_US
    for (;;) {
      await machine.sleep(POLL_MS)
      const failure = (await failureOf(clusters[1].update())) ?? (await failureOf(clusters[0].update()))
      const pairs = this.#pairsOf(clusters)
      this.#checkLoops(clusters, pairs)
      const missing = failure?.message ?? pairs.map((pair) => this.#missingOf(pair)).find((text) => text !== undefined)
      // A mirror that copies records again may not have reached the last one yet, although an earlier incarnation has copied it.
      if (
        (missing !== undefined || pairs.some((pair) => staleProblem(pair) !== undefined)) &&
        context.nowUs() < deadlineUs
      )
        continue
      if (missing !== undefined)
        throw new CheckFailed(CATCHES_UP, `${missing}, long after the last fault`, { kind: 'liveness' })
      for (const pair of pairs) this.#compare(pair)
      return
    }
  }

  #pairsOf(clusters: readonly ClusterContent[]): readonly Pair[] {
    return this.#mirrors.flatMap((settings, index) => {
      const source = clusters[index]!
      const target = clusters[1 - index]!
      const topic = TOPICS[index]!
      const remote = remoteTopic(settings, topic)
      const hasSameSettings = source.settings.get(topic) === target.settings.get(remote)
      return Array.from({ length: source.topics.get(topic) ?? 0 }, (_, partition) => {
        const name = `${topic}-${partition}`
        const copyName = `${remote}-${partition}`
        const original = source.logs.get(name) ?? []
        const copy = target.logs.get(copyName) ?? []
        return { source, target, name, copyName, original, copy, hasSameSettings }
      })
    })
  }

  #checkLoops(clusters: readonly ClusterContent[], pairs: readonly Pair[]): void {
    const [problem] = [
      ...clusters.flatMap(({ topics }, index) => {
        const returned = [...topics.keys()].filter((name) => name.includes(`${ALIASES[index]}.`))
        return returned.map((name) => `the ${ALIASES[index]} has ${name}, a copy of its own topic`)
      }),
      ...pairs.flatMap(({ name, original }) => {
        const again = repeated(original)
        return again === undefined
          ? []
          : [`offset ${again.offset} of ${name} has ${again.value}, which came from its copy`]
      }),
    ]
    if (problem !== undefined) throw new CheckFailed(NO_LOOPS, problem)
  }

  /** What the mirrors still have to do for a partition. */
  #missingOf(pair: Pair): string | undefined {
    const { source, target, name, copyName, original, copy } = pair
    if (!target.logs.has(copyName)) return `there is no ${copyName}`
    if (!pair.hasSameSettings) return `${copyName} does not have the settings of ${name}`
    // The last record shows the mirror's progress. Waiting would not bring an earlier record that is missing.
    const last = original.at(-1)?.value
    if (last !== undefined && !copy.some(({ value }) => value === last)) return `${copyName} lacks ${last}`
    const isExact = repeated(copy) === undefined && original.every(({ offset }, index) => offset === index)
    const forward = positionProblem(source.positions.get(name), target, copyName, isExact)
    if (forward !== undefined || this.#mirrors.length === 1 || original.length === 0) return forward
    return positionProblem(target.positions.get(copyName), source, name, false)
  }

  #compare(pair: Pair): void {
    const { source, target, name, copyName } = pair
    const disorder = orderProblem(pair)
    if (disorder !== undefined) throw new CheckFailed(IN_ORDER, `${copyName}: ${disorder}`, { partition: copyName })
    const stale = staleProblem(pair)
    if (stale !== undefined && !this.#context.isExcused('a retry that is stored twice', this.expiries.has(copyName)))
      throw new CheckFailed(ENDS_IN_ORDER, `${copyName}: ${stale}`, { partition: copyName })
    if (new Set(pair.copy.map(({ value }) => value)).size < pair.copy.length)
      this.#context.covered('a mirror doubled records')
    const unprocessed = { ...pair, original: pair.original.filter(({ value }) => !this.#processed.has(value)) }
    for (const [cluster, partition, skippedBy] of [
      [target, copyName, skippedForward],
      [source, name, skippedBackward],
    ] as const) {
      const skips = (offset: number, why: string, value: string): never => {
        const message = `group ${GROUP} resumes at offset ${offset} of ${partition} ${why}, and never reads ${value}`
        throw new CheckFailed(NEVER_SKIPS, message, { partition, offset })
      }
      for (const { upstream, downstream } of cluster.checkpoints.filter((each) => partitionName(each) === partition)) {
        const skipped = skippedBy(pair, upstream, downstream)
        if (skipped !== undefined)
          return skips(downstream, `from the checkpoint of its offset ${upstream}`, skipped.value)
      }
      const position = cluster.positions.get(partition) ?? 0
      const missed = skippedBy(unprocessed, 0, position)
      if (missed !== undefined) return skips(position, 'from its committed offset', missed.value)
    }
  }
}

/** Checks that the group's position on the other cluster has reached this one. It must be exact if both logs are equal. */
function positionProblem(
  position: number | undefined,
  here: ClusterContent,
  partition: string,
  isExact: boolean,
): string | undefined {
  if (position === undefined) return undefined
  const last = here.checkpoints.findLast((checkpoint) => partitionName(checkpoint) === partition)
  if (last?.upstream !== position) return `${partition} has no checkpoint for offset ${position} of group ${GROUP}`
  if (isExact && last.downstream < position)
    return `offset ${position} is translated to ${last.downstream} of ${partition}`
  const isCommitted = (here.positions.get(partition) ?? -1) >= last.downstream
  return isCommitted ? undefined : `offset ${last.downstream} of ${partition} is not committed for group ${GROUP}`
}
