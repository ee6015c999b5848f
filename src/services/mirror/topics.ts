/**
 * Finds the topics to copy and maintains their copies: it creates them, adds partitions and copies settings. It never
 * deletes a topic. If the target refuses a topic, that is logged and does not delay the others.
 */

import type { TopicDescription } from '../../client/admin.ts'
import type { TopicConfigs } from '../../client/topic-changes.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { type MirrorContext, nameFilter } from './context.ts'
import { HeartbeatTopics } from './heartbeat-topics.ts'
import { allSucceed, failureOf, MirrorError, resultOf } from './mirror-error.ts'
import type { OffsetSyncs } from './offset-syncs.ts'
import type { TopicIds } from './records.ts'
import {
  cameFromTarget,
  checkpointsTopic,
  HEARTBEATS,
  hasInternalName,
  isMirrorState,
  remoteTopic,
} from './topic-names.ts'

/** A partition of the source, and the target's topic that has its copy under the same partition number. */
export interface Route extends TopicPartition, TopicIds {
  readonly remote: string
  /** Heartbeats are copied, but not counted or waited for. */
  readonly isHeartbeats: boolean
}

/** The result of one refresh. */
export interface Survey {
  readonly routes: readonly Route[]
  /** Topics whose copy lacks a partition or a setting. */
  readonly pending: readonly string[]
  readonly sourceTopics: ReadonlyMap<string, TopicDescription>
  readonly targetTopics: ReadonlyMap<string, TopicDescription>
  /** The clusters on which the topic `heartbeats` belongs to a user. */
  readonly heartbeatsTakenAt: readonly ('source' | 'target')[]
}

/** These settings depend on the source's brokers, or would change or reject the timestamps of old records. */
const NEVER_COPIED =
  /^(message\.timestamp\..*|(leader|follower)\.replication\.throttled\.replicas|min\.insync\.replicas|unclean\.leader\.election\.enable)$/

type Settings = Readonly<Record<string, string>>

export class Topics {
  readonly #context: MirrorContext
  readonly #syncs: OffsetSyncs
  readonly #reverse: OffsetSyncs
  readonly #isSelected: (topic: string) => boolean
  readonly #isCopiedSetting: (name: string) => boolean
  /** The settings that the mirror has given each copy since its start. It never removes any others. */
  readonly #applied = new Map<string, Settings>()
  readonly #heartbeats: Readonly<Record<'source' | 'target', HeartbeatTopics>>
  /** The selected topics that were left out at the last refresh. Each is reported once. */
  #leftOut: ReadonlySet<string> = new Set()

  /** `reverse` belongs to the mirror in the other direction, if there is one. */
  constructor(context: MirrorContext, syncs: OffsetSyncs, reverse: OffsetSyncs) {
    const { world, settings } = context
    this.#context = context
    this.#syncs = syncs
    this.#reverse = reverse
    this.#heartbeats = { source: new HeartbeatTopics(context.source), target: new HeartbeatTopics(context.target) }
    this.#isSelected = nameFilter(world, settings.topics, settings.excludeTopics)
    this.#isCopiedSetting = nameFilter(world, '.*', settings.excludeSettings)
  }

  /** Describes both clusters, and changes the target to match the source. @throws {MirrorError} */
  async refresh(): Promise<Survey> {
    const { source, target, settings, log } = this.#context
    const sourceTopics = byName(await resultOf(source.describeTopics()))
    let targetTopics = byName(await resultOf(target.describeTopics()))
    const heartbeats = await this.#heartbeats.source.among(sourceTopics)
    const names = await this.#withoutLoops(this.#select(sourceTopics, heartbeats), heartbeats)
    const remoteOf = (name: string) => remoteTopic(settings, name, heartbeats.has(name))
    const copyOf = (name: string) => targetTopics.get(remoteOf(name))
    const lacksPartitions = (name: string) =>
      (copyOf(name)?.partitions.length ?? 0) < sourceTopics.get(name)!.partitions.length
    const unprepared = new Set<string>()
    for (const name of this.#applied.keys()) if (!sourceTopics.has(name)) this.#applied.delete(name)
    await this.#readAppliedSettings(new Map(names.filter(copyOf).map((name) => [remoteOf(name), name])))
    for (const configs of names.length === 0 ? [] : await resultOf(source.describeTopicConfigs(names))) {
      const { name } = configs
      const prepared = this.#prepare(sourceTopics.get(name)!, remoteOf(name), copyOf(name), this.#settingsIn(configs))
      const failure = await failureOf(prepared)
      if (failure === undefined) continue
      unprepared.add(name)
      log('warn', `cannot prepare the copy of ${name}: ${failure.message}`)
    }
    if (names.some(lacksPartitions)) targetTopics = byName(await resultOf(target.describeTopics()))
    const routes = names.flatMap((name) => routesOf(sourceTopics.get(name)!, copyOf(name), heartbeats.has(name)))
    const pending = names.filter((name) => lacksPartitions(name) || unprepared.has(name))
    const heartbeatsTakenAt = [
      ...(sourceTopics.has(HEARTBEATS) && !heartbeats.has(HEARTBEATS) ? (['source'] as const) : []),
      ...((await this.#isTakenAtTarget(targetTopics, routes)) ? (['target'] as const) : []),
    ]
    return { routes, pending, sourceTopics, targetTopics, heartbeatsTakenAt }
  }

  /** Whether the target's `heartbeats` is a user's topic, or the copy of one. */
  async #isTakenAtTarget(topics: Survey['targetTopics'], routes: readonly Route[]): Promise<boolean> {
    const topic = topics.get(HEARTBEATS)
    if (topic === undefined) return false
    if (routes.some(({ remote }) => remote === HEARTBEATS)) return true
    return (await this.#heartbeats.target.among(byName([topic]))).size === 0
  }

  /** The topics to copy. Reports topics that match the patterns but are left out because of their names. */
  #select(topics: Survey['sourceTopics'], heartbeats: ReadonlySet<string>): readonly string[] {
    const { settings, log } = this.#context
    const leftOut = new Set<string>()
    const selected = [...topics.values()].filter(({ name, isInternal }) => {
      if (isInternal || isMirrorState(name) || !(heartbeats.has(name) || this.#isSelected(name))) return false
      if (!hasInternalName(name) && !cameFromTarget(settings, name, heartbeats.has(name))) return true
      leftOut.add(name)
      return false
    })
    const hasReverseMirror = topics.has(checkpointsTopic(settings.targetAlias))
    for (const name of leftOut) {
      if (this.#leftOut.has(name)) continue
      if (hasInternalName(name)) log('info', `not copying ${name}: names that begin with __ or a dot are internal`)
      else {
        const why = `its name marks it as a copy from the cluster "${settings.targetAlias}"`
        if (hasReverseMirror) log('debug', `not copying ${name}: ${why}`)
        else log('warn', `not copying ${name}: ${why}; if it is not one, choose another --target-alias`)
      }
    }
    this.#leftOut = leftOut
    return selected.map(({ name }) => name)
  }

  /**
   * Under the identity policy, a name does not show where a topic came from. Each mirror claims a topic and then looks
   * for the other's claim, so if two start at once, at least one sees the other.
   */
  async #withoutLoops(names: readonly string[], heartbeats: ReadonlySet<string>): Promise<readonly string[]> {
    const { settings, log } = this.#context
    if (settings.policy !== 'identity') return names
    const isFree = (name: string): boolean => !this.#reverse.isClaimed(name)
    await this.#reverse.load()
    const fresh = names.filter((name) => isFree(name) && !heartbeats.has(name) && !this.#syncs.isClaimed(name))
    if (fresh.length > 0) {
      await this.#syncs.claim(fresh)
      await this.#reverse.load()
    }
    for (const name of names.filter((each) => !isFree(each))) {
      const why = `a mirror from ${settings.targetAlias} writes it, and its records would be copied in a loop`
      log('warn', `not copying ${name}: ${why}; exclude it here, or use the default policy`)
    }
    return names.filter(isFree)
  }

  /**
   * Updates the applied settings with their values at the target, where a delayed request may have overwritten them.
   * `originals` has the source's topics by the names of their copies.
   */
  async #readAppliedSettings(originals: ReadonlyMap<string, string>): Promise<void> {
    const { target, log } = this.#context
    const appliedTo = (copy: string) => Object.entries(this.#applied.get(originals.get(copy)!) ?? {})
    const copies = [...originals.keys()].filter((copy) => appliedTo(copy).length > 0)
    if (copies.length === 0) return
    const described = await target.describeTopicConfigs(copies)
    // Copying continues, and the next refresh tries again.
    if (described.kind === 'failed')
      return log('debug', `cannot check the settings of the copies: ${described.message}`)
    for (const { name: copy, configs } of described.value) {
      const current = appliedTo(copy).map(([name, value]) => [name, configs.get(name) ?? value] as const)
      this.#applied.set(originals.get(copy)!, Object.fromEntries(current))
    }
  }

  async #prepare(
    original: TopicDescription,
    name: string,
    copy: TopicDescription | undefined,
    configs: Settings,
  ): Promise<void> {
    const { target, settings, log } = this.#context
    const numPartitions = original.partitions.length
    if (copy === undefined) {
      const { replicationFactor } = settings
      const [made] = await target.createTopics([{ name, numPartitions, replicationFactor, configs }])
      // The broker that described the topics may not have known this one yet.
      if (made?.kind === 'failed' && made.error === 'TOPIC_ALREADY_EXISTS') return
      if (made?.kind === 'failed') throw new MirrorError(made)
      log('info', `created ${name}`)
    } else {
      if (copy.partitions.length < numPartitions) await allSucceed([target.createPartitions(name, numPartitions)])
      const changes = changesOf(this.#applied.get(original.name) ?? {}, configs)
      if (Object.keys(changes).length > 0) await allSucceed([target.setTopicConfigs(name, changes)])
    }
    this.#applied.set(original.name, configs)
  }

  #settingsIn({ own, configs }: TopicConfigs): Settings {
    const names = own.filter((name) => !NEVER_COPIED.test(name) && this.#isCopiedSetting(name))
    return Object.fromEntries(
      names.filter((name) => configs.get(name) !== null).map((name) => [name, configs.get(name)!]),
    )
  }
}

function routesOf(
  original: TopicDescription,
  copy: TopicDescription | undefined,
  isHeartbeats: boolean,
): readonly Route[] {
  if (copy === undefined) return []
  const both = { topic: original.name, remote: copy.name, sourceId: original.topicId, targetId: copy.topicId }
  const length = Math.min(original.partitions.length, copy.partitions.length)
  return Array.from({ length }, (_, partition) => ({ ...both, partition, isHeartbeats }))
}

/** Null removes a setting. */
function changesOf(before: Settings, now: Settings): Record<string, string | null> {
  const changed = Object.keys({ ...before, ...now }).filter((name) => before[name] !== now[name])
  return Object.fromEntries(changed.map((name) => [name, now[name] ?? null]))
}

function byName(topics: readonly TopicDescription[]): ReadonlyMap<string, TopicDescription> {
  return new Map(topics.map((topic) => [topic.name, topic]))
}
