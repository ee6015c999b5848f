/**
 * Judges the mirrors of a run. A checkpoint is judged when a broker appends it; all else at the end, by reading both clusters
 * until the mirrors have caught up.
 */

import { failureOf } from '../../../mirror/mirror-error.ts'
import { decodeCheckpoint } from '../../../mirror/records.ts'
import type { MirrorSettings } from '../../../mirror/settings.ts'
import { partitionName, remoteTopic } from '../../../mirror/topic-names.ts'
import { batchLastOffset } from '../../../protocol/record-batch.ts'
import { decodeRecords } from '../../../protocol/records.ts'
import type { ClusterIndex, Machine, Stage } from '../program.ts'
import { ClusterContent, isCheckpoints } from './cluster-content.ts'
import {
  CATCHES_UP,
  IN_ORDER,
  type Logs,
  NEVER_SKIPS,
  NO_LOOPS,
  orderProblem,
  RECORDS_FIRST,
  repeated,
  skippedBackward,
  skippedForward,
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

/** Longer than a request, a delivery and the longest back-off of a mirror, one after the other. */
const CAUGHT_UP_US = 200_000_000
const LOOK_MS = 1000

export class MirrorJudge {
  readonly #stage: Stage
  /** By the index of their source. */
  readonly #mirrors: readonly MirrorSettings[]
  readonly #processed: ReadonlySet<string>
  /** The highest end that any replica has had, by cluster and partition. */
  readonly #ends = [new Map<string, number>(), new Map<string, number>()] as const

  constructor(stage: Stage, mirrors: readonly MirrorSettings[], processed: ReadonlySet<string>) {
    this.#stage = stage
    this.#mirrors = mirrors
    this.#processed = processed
  }

  onAppended(cluster: ClusterIndex, appendedTo: string, batch: Uint8Array): void {
    const ends = this.#ends[cluster]
    ends.set(appendedTo, Math.max(ends.get(appendedTo) ?? 0, batchLastOffset(batch, 0) + 1))
    if (!isCheckpoints(appendedTo)) return
    for (const record of decodeRecords(batch, 0)) {
      const { downstream: offset, ...place } = decodeCheckpoint(record)!
      const partition = partitionName(place)
      const end = ends.get(partition) ?? 0
      if (offset <= end) continue
      const message = `a checkpoint puts group ${GROUP} at offset ${offset} of ${partition} in the ${ALIASES[cluster]}, which ends at ${end}`
      return this.#stage.broken(RECORDS_FIRST, message, { partition, offset })
    }
  }

  async finish(judge: Machine): Promise<void> {
    const stage = this.#stage
    const clusters = [new ClusterContent(judge.client(0)), new ClusterContent(judge.client(1))] as const
    const deadlineUs = stage.nowUs() + CAUGHT_UP_US
    for (;;) {
      await judge.sleep(LOOK_MS)
      const failure = (await failureOf(clusters[1].update())) ?? (await failureOf(clusters[0].update()))
      const pairs = this.#pairsOf(clusters)
      if (this.#findsLoop(clusters, pairs)) return
      const missing = failure?.message ?? pairs.map((pair) => this.#missingOf(pair)).find((text) => text !== undefined)
      if (missing !== undefined && stage.nowUs() < deadlineUs) continue
      if (missing !== undefined) return stage.late(CATCHES_UP, `${missing}, long after the last fault`)
      for (const pair of pairs) this.#judge(pair)
      return
    }
  }

  #pairsOf(clusters: readonly ClusterContent[]): readonly Pair[] {
    return this.#mirrors.flatMap((settings, index) => {
      const [source, target, topic] = [clusters[index]!, clusters[1 - index]!, TOPICS[index]!]
      const remote = remoteTopic(settings, topic)
      const hasSameSettings = source.settings.get(topic) === target.settings.get(remote)
      return Array.from({ length: source.topics.get(topic) ?? 0 }, (_, partition) => {
        const [name, copyName] = [`${topic}-${partition}`, `${remote}-${partition}`]
        const [original = [], copy = []] = [source.logs.get(name), target.logs.get(copyName)]
        return { source, target, name, copyName, original, copy, hasSameSettings }
      })
    })
  }

  #findsLoop(clusters: readonly ClusterContent[], pairs: readonly Pair[]): boolean {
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
    if (problem !== undefined) this.#stage.broken(NO_LOOPS, problem)
    return problem !== undefined
  }

  /** What the mirrors still have to do for a partition. */
  #missingOf(pair: Pair): string | undefined {
    const { source, target, name, copyName, original, copy } = pair
    if (!target.logs.has(copyName)) return `there is no ${copyName}`
    if (!pair.hasSameSettings) return `${copyName} does not have the settings of ${name}`
    // The last record shows how far the mirror is. One that is missing before it is no matter of time.
    const last = original.at(-1)?.value
    if (last !== undefined && !copy.some(({ value }) => value === last)) return `${copyName} lacks ${last}`
    const forward = positionProblem(source.positions.get(name), target, copyName, repeated(copy) === undefined)
    if (forward !== undefined || this.#mirrors.length === 1 || original.length === 0) return forward
    return positionProblem(target.positions.get(copyName), source, name, false)
  }

  #judge(pair: Pair): void {
    const { source, target, name, copyName } = pair
    const disorder = orderProblem(pair)
    if (disorder !== undefined) return this.#stage.broken(IN_ORDER, `${copyName}: ${disorder}`, { partition: copyName })
    if (new Set(pair.copy.map(({ value }) => value)).size < pair.copy.length)
      this.#stage.covered('a mirror doubled records')
    const unprocessed = { ...pair, original: pair.original.filter(({ value }) => !this.#processed.has(value)) }
    for (const [cluster, partition, skippedBy] of [
      [target, copyName, skippedForward],
      [source, name, skippedBackward],
    ] as const) {
      const skips = (offset: number, why: string, value: string): void => {
        const message = `group ${GROUP} resumes at offset ${offset} of ${partition} ${why}, and never reads ${value}`
        this.#stage.broken(NEVER_SKIPS, message, { partition, offset })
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

/** Whether the group's position on the other cluster has arrived at this one; exactly, where both logs are the same. */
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
