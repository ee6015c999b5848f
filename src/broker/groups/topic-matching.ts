/**
 * Resolves the subscription patterns of the groups of one partition, one group at a time. A heartbeat starts the
 * matching if the group has a new pattern or the cluster has new topics.
 *
 * With an authorizer, patterns match only the topics that the member whose heartbeat started the matching may describe, as in
 * Kafka. They are then also matched every `group.consumer.regex.refresh.interval.ms`, because ACLs change.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { assert } from '../../world/assert.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { Written } from '../coordinator/shard.ts'
import { inSlices } from '../delayed/slices.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Observer } from '../observe/observer.ts'
import type { ConsumerGroup } from './consumer/consumer-group.ts'
import type { Change } from './consumer/group-step.ts'
import { matchTopics, onMatched } from './consumer/patterns.ts'

export interface TopicMatchingOptions {
  readonly world: Pick<World, 'clock' | 'patterns' | 'sizes'>
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly image: MetadataImage
  readonly groupOf: (groupId: string) => ConsumerGroup | undefined
  readonly write: (groupId: string, change: Change, done: Written) => void
}

/** When a group's patterns were last matched, and the value of `#creations` at that time. */
interface Refresh {
  readonly atUs: number
  readonly creations: number
  /** The result may not have been committed, so the refresh is repeated. */
  readonly hasFailed?: true
}

type MayDescribe = (topic: string) => boolean

/** How many topics are checked in one slice. */
const SLICE_TOPICS = 1000

export class TopicMatching {
  readonly #options: TopicMatchingOptions
  readonly #refreshes = new Map<string, Refresh>()
  /** The groups that wait for a refresh. The first one is being refreshed. */
  readonly #waiting = new Map<string, MayDescribe | undefined>()
  /** The number of metadata updates that created topics. */
  #creations = 0
  #isOver = false
  /** A refresh is scheduled or in progress. */
  #isBusy = false

  constructor(options: TopicMatchingOptions) {
    this.#options = options
  }

  /** Called for each request to the group. With an authorizer, only those that come with `mayDescribe` count. */
  heard(group: ConsumerGroup, mayDescribe?: MayDescribe): void {
    if (this.#hasAuthorizer && mayDescribe === undefined) return
    if (!this.#isDue(group) || this.#waiting.has(group.id)) return
    this.#waiting.set(group.id, this.#hasAuthorizer ? mayDescribe : undefined)
    if (!this.#isBusy) this.#scheduleNext()
  }

  topicsCreated(): void {
    this.#creations++
  }

  forget(groupId: string): void {
    this.#refreshes.delete(groupId)
  }

  stop(): void {
    this.#isOver = true
  }

  check(): void {
    assert(this.#isBusy === this.#waiting.size > 0, 'a refresh is under way exactly while a group waits for one')
    for (const groupId of this.#refreshes.keys()) {
      const isKnown = this.#options.groupOf(groupId) !== undefined || this.#waiting.has(groupId)
      assert(isKnown, 'the last refresh of a group is forgotten with it')
    }
  }

  checkStopped(): void {
    assert(this.#isOver, 'the matching of patterns ends with its shard')
  }

  get #hasAuthorizer(): boolean {
    return this.#options.settings.value('authorizer.class.name') !== ''
  }

  #isDue({ id, patterns, matches }: ConsumerGroup): boolean {
    if (patterns.size === 0) this.forget(id)
    if (patterns.size === 0) return false
    const last = this.#refreshes.get(id)
    // After loading, the coordinator does not know which topics existed at the last refresh.
    if (last === undefined) return true
    const { world, settings } = this.#options
    const ageMs = (world.clock.monotonicUs() - last.atUs) / 1000
    // Kafka's `REGEX_BATCH_REFRESH_MIN_INTERVAL_MS`.
    if (ageMs <= settings.value('internal.group.regex.interval.ms')) return false
    if (last.hasFailed) return true
    if (this.#hasAuthorizer && ageMs > settings.value('group.consumer.regex.refresh.interval.ms')) return true
    return last.creations < this.#creations || [...patterns.keys()].some((pattern) => !matches.has(pattern))
  }

  #scheduleNext(): void {
    this.#isBusy = true
    this.#options.world.clock.setTimer(0, () => {
      const [groupId] = this.#waiting.keys()
      if (groupId !== undefined && !this.#isOver) this.#refresh(groupId)
    })
  }

  #refresh(groupId: string): void {
    const { world, image, groupOf, write } = this.#options
    const { clock, patterns } = world
    const looked = { version: image.endOffset - 1, timestamp: clock.wallMs() }
    const names = Array.from(image.topics(), ({ name }) => name)
    const wanted = [...(groupOf(groupId)?.patterns.keys() ?? [])]
    this.#refreshes.set(groupId, { atUs: clock.monotonicUs(), creations: this.#creations })
    this.#options.observer.enter('matching-patterns', { group: groupId })
    const slices = { clock, stepsMax: 1, goesOn: () => !this.#isOver }
    const mayDescribe = this.#waiting.get(groupId)
    function* match() {
      const visible = mayDescribe ? yield* describable(names, mayDescribe, world.sizes?.matchedTopicsAtOnce) : names
      return yield* matchTopics(wanted, visible, patterns)
    }
    inSlices(slices, match(), (found) => {
      this.#waiting.delete(groupId)
      this.#isBusy = false
      const group = groupOf(groupId)
      if (group === undefined) this.#refreshes.delete(groupId)
      else write(groupId, onMatched(group, found, looked, image), (error) => this.#written(groupId, error))
      if (this.#waiting.size > 0 && !this.#isBusy) this.#scheduleNext()
    })
  }

  #written(groupId: string, error: ErrorCode): void {
    const last = this.#refreshes.get(groupId)
    if (error === errorCode.UNKNOWN_SERVER_ERROR) {
      this.#options.observer.warn(
        `the patterns of group ${groupId} match more topics than fit in one record batch, so they are not assigned; narrow the patterns, or raise max.message.bytes of __consumer_offsets`,
      )
    } else if (error !== errorCode.NONE && last !== undefined)
      this.#refreshes.set(groupId, { ...last, hasFailed: true })
  }
}

function* describable(
  names: readonly string[],
  mayDescribe: MayDescribe,
  atOnce = SLICE_TOPICS,
): Generator<void, readonly string[]> {
  const found: string[] = []
  for (let at = 0; at < names.length; at += atOnce) {
    found.push(...names.slice(at, at + atOnce).filter((name) => mayDescribe(name)))
    yield
  }
  return found
}
