/**
 * Translates the committed offsets of the source's groups and writes them to the target as checkpoints. With
 * `syncGroups` it also commits them there. A group that continues at the target may read a record again, but never
 * misses one. Source: KIP-382, KIP-545.
 */

import type { CommittedOffset } from '../../client/group/committed-offsets.ts'
import { partitionName } from '../../client/topic-partition.ts'
import { getOrInsert } from '../../world/maps.ts'
import { type MirrorContext, nameFilter } from './context.ts'
import { failureOf, MirrorError, resultOf } from './mirror-error.ts'
import type { OffsetSyncs } from './offset-syncs.ts'
import { type Checkpoint, decodeCheckpoint, encodeCheckpoint, mayBeSameTopic, type Run } from './records.ts'
import { StateTopic } from './state-topic.ts'
import { checkpointsTopic, originalTopic } from './topic-names.ts'
import type { Route, Survey } from './topics.ts'

/** The target's topic that corresponds to a committed offset, and the run that translates the offset. */
interface Counterpart extends Pick<Checkpoint, 'topic' | 'targetId'> {
  readonly run: Run | undefined
  /** The offset in that topic after the last record in the offset map. */
  readonly end: number
}

interface Position {
  readonly at: CommittedOffset
  /** Undefined if the partition is not mirrored. */
  readonly counterpart: Counterpart | undefined
}

/**
 * Unchanged checkpoints are rewritten at this interval, because a delayed write of an earlier incarnation may have
 * replaced them.
 */
const ROUNDS_UNTIL_REPEATED = 12
/** The errors with which a coordinator rejects a commit from outside a group that has members. */
const hasMembers: ReadonlySet<string> = new Set(['UNKNOWN_MEMBER_ID', 'REBALANCE_IN_PROGRESS', 'ILLEGAL_GENERATION'])

export class Checkpoints {
  readonly #context: MirrorContext
  readonly #syncs: OffsetSyncs
  readonly #reverse: OffsetSyncs
  readonly #topic: StateTopic
  readonly #isSelected: (group: string) => boolean
  /** The latest checkpoints, by group and partition of the target. */
  readonly #written = new Map<string, Map<string, Checkpoint>>()
  #rounds = 0
  #hasSeenShareGroup = false

  /** `reverse` belongs to the mirror in the other direction, if there is one. */
  constructor(context: MirrorContext, syncs: OffsetSyncs, reverse: OffsetSyncs) {
    const { world, target, settings } = context
    this.#context = context
    this.#syncs = syncs
    this.#reverse = reverse
    this.#topic = new StateTopic(target, checkpointsTopic(settings.sourceAlias))
    this.#isSelected = nameFilter(world, settings.groups, settings.excludeGroups)
  }

  /** Creates the topic and reads the checkpoints of earlier incarnations. @throws {MirrorError} */
  async load(): Promise<void> {
    await this.#topic.create(this.#context.settings.replicationFactor)
    await this.#topic.readNew((record) => {
      const checkpoint = decodeCheckpoint(record)
      if (checkpoint !== undefined) this.#remember(checkpoint)
    })
  }

  /** Writes checkpoints for all groups. @throws {MirrorError} with the first failure, after it has tried every group */
  async emit(survey: Survey): Promise<void> {
    const { source, settings } = this.#context
    const selected = (await resultOf(source.groups())).filter(({ groupId }) => this.#isSelected(groupId))
    const groups = selected.flatMap(({ groupId, type }) => (type === 'share' ? [] : groupId))
    const shared = selected.find(({ type }) => type === 'share')?.groupId
    if (shared !== undefined && !this.#hasSeenShareGroup) {
      this.#hasSeenShareGroup = true
      this.#context.log('info', `the offsets of share groups, such as ${shared}, are not mirrored`)
    }
    const routes = new Map(survey.routes.map((route) => [partitionName(route), route]))
    const counterpartOf = (at: CommittedOffset): Counterpart | undefined => {
      const route = routes.get(partitionName(at))
      return route === undefined ? this.#backward(at, survey) : this.#forward(at, route)
    }
    this.#rounds++
    let first: MirrorError | undefined
    const committed = new Map<string, readonly CommittedOffset[]>()
    for (const group of groups) {
      const outcome = await source.committedOffsets(group)
      if (outcome.kind === 'failed') first ??= new MirrorError(outcome)
      else committed.set(group, outcome.value)
    }
    // An offset may point into records that were copied twice. Translating it back with a map that lacks the second copy
    // would skip records. So a map is saved before its offsets are published, and loaded after they have been read.
    if (settings.failback) await this.#reverse.load()
    const positions = [...committed].map(
      ([group, offsets]) => [group, offsets.map((at) => ({ at, counterpart: counterpartOf(at) }))] as const,
    )
    if (positions.length > 0) await this.#syncs.save()
    for (const [group, ofGroup] of positions) {
      const failure = await failureOf(this.#emitGroup(group, ofGroup))
      first ??= failure
    }
    if (first !== undefined) throw first
  }

  #forward({ offset }: CommittedOffset, route: Route): Counterpart {
    const map = this.#syncs.mapOf(route)
    return { topic: route.remote, targetId: route.targetId, run: map?.runAt(offset), end: map?.end?.downstream ?? 0 }
  }

  #backward({ topic, partition, offset }: CommittedOffset, survey: Survey): Counterpart | undefined {
    const { settings } = this.#context
    const copy = survey.sourceTopics.get(topic)
    const original = survey.targetTopics.get(originalTopic(settings, topic) ?? '')
    if (!settings.failback || copy === undefined || original === undefined) return undefined
    const map = this.#reverse.mapOf({
      topic: original.name,
      partition,
      sourceId: original.topicId,
      targetId: copy.topicId,
    })
    return (
      map && {
        topic: original.name,
        targetId: original.topicId,
        run: map.reversedRunAt(offset),
        end: map.end?.upstream ?? 0,
      }
    )
  }

  async #emitGroup(group: string, positions: readonly Position[]): Promise<void> {
    const { settings, log } = this.#context
    const checkpoints: Checkpoint[] = []
    for (const { at, counterpart } of positions) {
      if (counterpart !== undefined) checkpoints.push(await this.#translate(group, at, counterpart))
    }
    const changed = checkpoints.filter((checkpoint) => !this.#isWritten(checkpoint))
    for (const { upstream, downstream, ...place } of changed) {
      log('debug', `translates offset ${upstream} of group ${group} to offset ${downstream} of ${partitionName(place)}`)
    }
    const rounds = this.#context.world.sizes?.mirrorCheckpointRounds ?? ROUNDS_UNTIL_REPEATED
    await this.#topic.write((this.#rounds % rounds === 0 ? checkpoints : changed).map(encodeCheckpoint))
    for (const checkpoint of changed) this.#remember(checkpoint)
    if (settings.syncGroups && checkpoints.length > 0) await this.#commit(group, checkpoints)
  }

  async #translate(
    group: string,
    at: CommittedOffset,
    { topic, targetId, run, end }: Counterpart,
  ): Promise<Checkpoint> {
    const { target, rules } = this.#context
    const { partition, offset: upstream, metadata = '' } = at
    // An offset before the first known run translates to the log start. Without any offset, the group might skip to the
    // end.
    let downstream =
      run === undefined
        ? (await resultOf(target.offsets([{ topic, partition }], 'earliest')))[0]!.offset
        : rules.translate(run, upstream)
    // The map may have dropped the run that translated an earlier offset.
    const before = this.#written.get(group)?.get(partitionName({ topic, partition }))
    const isExact = run !== undefined && upstream <= run.upstream + run.count
    if (!isExact && before !== undefined && before.upstream <= upstream && mayBeSameTopic(before.targetId, targetId)) {
      if (before.downstream <= end) downstream = Math.max(downstream, before.downstream)
    }
    return { group, topic, partition, upstream, downstream, metadata, targetId }
  }

  /** Offsets only move forward, because the group may have consumed at the target in the meantime. */
  async #commit(group: string, checkpoints: readonly Checkpoint[]): Promise<void> {
    const { target } = this.#context
    const there = new Map((await resultOf(target.committedOffsets(group))).map((at) => [partitionName(at), at.offset]))
    const ahead = checkpoints.filter(
      (checkpoint) => checkpoint.downstream > (there.get(partitionName(checkpoint)) ?? -1),
    )
    if (ahead.length === 0) return
    const outcome = await target.setCommittedOffsets(
      group,
      ahead.map((each) => ({ ...each, offset: each.downstream })),
    )
    if (outcome.kind === 'failed' && !hasMembers.has(outcome.error)) throw new MirrorError(outcome)
  }

  #isWritten(now: Checkpoint): boolean {
    const before = this.#written.get(now.group)?.get(partitionName(now))
    return (['upstream', 'downstream', 'metadata', 'targetId'] as const).every(
      (field) => before?.[field] === now[field],
    )
  }

  #remember(checkpoint: Checkpoint): void {
    getOrInsert(this.#written, checkpoint.group, () => new Map()).set(partitionName(checkpoint), checkpoint)
  }
}
