/**
 * Finds the topics to copy, and keeps their copies in shape: creates them, adds partitions, copies settings. It deletes no
 * topic. A topic that the target refuses is reported and holds up no other.
 */

import type { TopicDescription } from '../client/admin.ts'
import type { TopicPartition } from '../client/consumer.ts'
import type { TopicConfigs } from '../client/topic-changes.ts'
import { type MirrorContext, nameFilter } from './context.ts'
import { allSucceed, failureOf, MirrorError, resultOf } from './mirror-error.ts'
import type { OffsetSyncs } from './offset-syncs.ts'
import type { TopicIds } from './records.ts'
import { cameFromTarget, isHeartbeats, isInternal, remoteTopic } from './topic-names.ts'

/** A partition of the source, and the topic of the target that has its copy under the same number. */
export interface Route extends TopicPartition, TopicIds {
  readonly remote: string
}

/** What one look at both clusters found. */
export interface Survey {
  readonly routes: readonly Route[]
  /** Topics of which some partition has no route yet. */
  readonly pending: readonly string[]
  readonly sourceTopics: ReadonlyMap<string, TopicDescription>
  readonly targetTopics: ReadonlyMap<string, TopicDescription>
}

/** They are about the source's brokers, or would change or refuse the timestamps of old records. */
const NEVER_COPIED =
  /^(message\.timestamp\..*|(leader|follower)\.replication\.throttled\.replicas|min\.insync\.replicas|unclean\.leader\.election\.enable)$/

type Settings = Readonly<Record<string, string>>

export class Topics {
  readonly #context: MirrorContext
  readonly #syncs: OffsetSyncs
  readonly #reverse: OffsetSyncs
  readonly #isSelected: (topic: string) => boolean
  readonly #isCopiedSetting: (name: string) => boolean
  /** The settings that this life gave the copy of each topic. Only these are ever removed there. */
  readonly #applied = new Map<string, Settings>()

  /** `reverse` belongs to the mirror in the other direction, if there is one. */
  constructor(context: MirrorContext, syncs: OffsetSyncs, reverse: OffsetSyncs) {
    const { world, settings } = context
    this.#context = context
    this.#syncs = syncs
    this.#reverse = reverse
    this.#isSelected = nameFilter(world, settings.topics, settings.excludeTopics)
    this.#isCopiedSetting = nameFilter(world, '.*', settings.excludeSettings)
  }

  /** Looks at both clusters, and changes the target where it differs. @throws {MirrorError} */
  async refresh(): Promise<Survey> {
    const { source, target, settings, log } = this.#context
    const sourceTopics = byName(await resultOf(source.describeTopics()))
    let targetTopics = byName(await resultOf(target.describeTopics()))
    const names = await this.#withoutLoops([...sourceTopics.keys()].filter((name) => this.#isWanted(name)))
    const copyOf = (name: string) => targetTopics.get(remoteTopic(settings, name))
    const isPending = (name: string) =>
      (copyOf(name)?.partitions.length ?? 0) < sourceTopics.get(name)!.partitions.length
    for (const name of this.#applied.keys()) if (!sourceTopics.has(name)) this.#applied.delete(name)
    for (const configs of names.length === 0 ? [] : await resultOf(source.describeTopicConfigs(names))) {
      const { name } = configs
      const failure = await failureOf(this.#shape(sourceTopics.get(name)!, copyOf(name), this.#settingsIn(configs)))
      if (failure !== undefined) log('warn', `cannot prepare the copy of ${name}: ${failure.message}`)
    }
    if (names.some(isPending)) targetTopics = byName(await resultOf(target.describeTopics()))
    const routes = names.flatMap((name) => routesOf(sourceTopics.get(name)!, copyOf(name)))
    return { routes, pending: names.filter(isPending), sourceTopics, targetTopics }
  }

  #isWanted(name: string): boolean {
    if (isInternal(name) || cameFromTarget(this.#context.settings, name)) return false
    return isHeartbeats(name) || this.#isSelected(name)
  }

  /**
   * Where names stay the same, they do not show where a topic came from. Each mirror claims a topic and then looks for the
   * other's claim, so of two that start at once at least one sees the other.
   */
  async #withoutLoops(names: readonly string[]): Promise<readonly string[]> {
    const { settings, log } = this.#context
    if (settings.policy !== 'identity') return names
    const isFree = (name: string): boolean => !this.#reverse.isClaimed(name)
    await this.#reverse.load()
    const fresh = names.filter((name) => isFree(name) && !isHeartbeats(name) && !this.#syncs.isClaimed(name))
    if (fresh.length > 0) {
      await this.#syncs.claim(fresh)
      await this.#reverse.load()
    }
    for (const name of names.filter((each) => !isFree(each))) {
      const why = `a mirror from ${settings.targetAlias} writes it, and its records would go round for ever`
      log('warn', `does not copy ${name}: ${why}; exclude it here, or use the default policy`)
    }
    return names.filter(isFree)
  }

  async #shape(original: TopicDescription, copy: TopicDescription | undefined, configs: Settings): Promise<void> {
    const { target, settings, log } = this.#context
    const name = remoteTopic(settings, original.name)
    const numPartitions = original.partitions.length
    if (copy === undefined) {
      const { replicationFactor } = settings
      const [made] = await target.createTopics([{ name, numPartitions, replicationFactor, configs }])
      // The broker that was asked may not have known of it yet.
      if (made?.kind === 'failed' && made.error === 'TOPIC_ALREADY_EXISTS') return
      if (made?.kind === 'failed') throw new MirrorError(made)
      log('info', `creates ${name}`)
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

function routesOf(original: TopicDescription, copy: TopicDescription | undefined): readonly Route[] {
  if (copy === undefined) return []
  const both = { topic: original.name, remote: copy.name, sourceId: original.topicId, targetId: copy.topicId }
  const length = Math.min(original.partitions.length, copy.partitions.length)
  return Array.from({ length }, (_, partition) => ({ ...both, partition }))
}

/** Null removes a setting. */
function changesOf(before: Settings, now: Settings): Record<string, string | null> {
  const changed = Object.keys({ ...before, ...now }).filter((name) => before[name] !== now[name])
  return Object.fromEntries(changed.map((name) => [name, now[name] ?? null]))
}

function byName(topics: readonly TopicDescription[]): ReadonlyMap<string, TopicDescription> {
  return new Map(topics.map((topic) => [topic.name, topic]))
}
