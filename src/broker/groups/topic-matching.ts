/**
 * Resolves the subscription patterns of the groups of one partition, one group at a time. A heartbeat starts the
 * matching if the group has a new pattern or the cluster has new topics.
 *
 * Kafka's `group.consumer.regex.refresh.interval.ms` is not implemented, because it only serves to pick up changed
 * permissions.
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
  readonly world: Pick<World, 'clock' | 'patterns'>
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

export class TopicMatching {
  readonly #options: TopicMatchingOptions
  readonly #refreshes = new Map<string, Refresh>()
  /** The groups that wait for a refresh. The first one is being refreshed. */
  readonly #waiting = new Set<string>()
  /** The number of metadata updates that created topics. */
  #creations = 0
  #isOver = false

  constructor(options: TopicMatchingOptions) {
    this.#options = options
  }

  /** Called for each heartbeat of the group. */
  heard(group: ConsumerGroup): void {
    if (!this.#isDue(group) || this.#waiting.has(group.id)) return
    this.#waiting.add(group.id)
    if (this.#waiting.size === 1) this.#scheduleNext()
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
    for (const groupId of this.#refreshes.keys()) {
      const isKnown = this.#options.groupOf(groupId) !== undefined || this.#waiting.has(groupId)
      assert(isKnown, 'the last refresh of a group is forgotten with it')
    }
  }

  checkStopped(): void {
    assert(this.#isOver, 'the matching of patterns ends with its shard')
  }

  #isDue({ id, patterns, matches }: ConsumerGroup): boolean {
    if (patterns.size === 0) this.forget(id)
    if (patterns.size === 0) return false
    const last = this.#refreshes.get(id)
    // After loading, the coordinator does not know which topics existed at the last refresh.
    if (last === undefined) return true
    const { world, settings } = this.#options
    // Kafka's `REGEX_BATCH_REFRESH_MIN_INTERVAL_MS`.
    if (world.clock.monotonicUs() - last.atUs <= settings.value('internal.group.regex.interval.ms') * 1000) return false
    if (last.hasFailed) return true
    return last.creations < this.#creations || [...patterns.keys()].some((pattern) => !matches.has(pattern))
  }

  #scheduleNext(): void {
    this.#options.world.clock.setTimer(0, () => {
      const [groupId] = this.#waiting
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
    inSlices(slices, matchTopics(wanted, names, patterns), (found) => {
      this.#waiting.delete(groupId)
      const group = groupOf(groupId)
      if (group === undefined) this.#refreshes.delete(groupId)
      else write(groupId, onMatched(group, found, looked, image), (error) => this.#written(groupId, error))
      if (this.#waiting.size > 0) this.#scheduleNext()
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
