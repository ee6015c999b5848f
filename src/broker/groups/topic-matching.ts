/**
 * Looks for the topics that members of the groups of one partition read by pattern. A heartbeat begins it: where a pattern is new, or topics of
 * the cluster are; one group after the other.
 *
 * Left out: Kafka's `group.consumer.regex.refresh.interval.ms`, which is for permissions that have changed.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { World } from '../../world/world.ts'
import type { Written } from '../coordinator/shard.ts'
import { inSlices } from '../delayed/slices.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Observer } from '../observe/observer.ts'
import type { ConsumerGroup } from './consumer/consumer-group.ts'
import type { Change } from './consumer/group-step.ts'
import { matchTopics, onMatched } from './consumer/patterns.ts'

/** Between two looks for a group: Kafka's `REGEX_BATCH_REFRESH_MIN_INTERVAL_MS`, so that many new topics are one rebalance. */
const INTERVAL_US = 10_000_000

export interface TopicMatchingOptions {
  readonly world: Pick<World, 'clock' | 'patterns'>
  readonly observer: Observer
  readonly image: MetadataImage
  readonly groupOf: (groupId: string) => ConsumerGroup | undefined
  readonly write: (groupId: string, change: Change, done: Written) => void
}

/** When topics were looked for, and how many had been created until then. */
interface Look {
  readonly atUs: number
  readonly creations: number
  /** What was found may not be on record: the look is repeated. */
  readonly hasFailed?: true
}

export class TopicMatching {
  readonly #options: TopicMatchingOptions
  readonly #looks = new Map<string, Look>()
  /** Groups whose turn comes; the first one is being looked at. */
  readonly #waiting = new Set<string>()
  /** Counts how often topics were created. */
  #creations = 0
  #isOver = false

  constructor(options: TopicMatchingOptions) {
    this.#options = options
  }

  /** A member was heard. */
  heard(group: ConsumerGroup): void {
    if (!this.#isDue(group) || this.#waiting.has(group.id)) return
    this.#waiting.add(group.id)
    if (this.#waiting.size === 1) this.#goOn()
  }

  topicsCreated(): void {
    this.#creations++
  }

  forget(groupId: string): void {
    this.#looks.delete(groupId)
  }

  stop(): void {
    this.#isOver = true
  }

  #isDue({ id, patterns, matches }: ConsumerGroup): boolean {
    if (patterns.size === 0) this.forget(id)
    if (patterns.size === 0) return false
    const last = this.#looks.get(id)
    // Who has loaded the group does not know what topics there were before.
    if (last === undefined) return true
    if (this.#options.world.clock.monotonicUs() - last.atUs <= INTERVAL_US) return false
    if (last.hasFailed) return true
    return last.creations < this.#creations || [...patterns.keys()].some((pattern) => !matches.has(pattern))
  }

  #goOn(): void {
    this.#options.world.clock.setTimer(0, () => {
      const [groupId] = this.#waiting
      if (groupId !== undefined && !this.#isOver) this.#look(groupId)
    })
  }

  #look(groupId: string): void {
    const { world, image, groupOf, write } = this.#options
    const { clock, patterns } = world
    const looked = { version: image.endOffset - 1, timestamp: clock.wallMs() }
    const names = Array.from(image.topics(), ({ name }) => name)
    const wanted = [...(groupOf(groupId)?.patterns.keys() ?? [])]
    this.#looks.set(groupId, { atUs: clock.monotonicUs(), creations: this.#creations })
    const slices = { clock, stepsMax: 1, goesOn: () => !this.#isOver }
    inSlices(slices, matchTopics(wanted, names, patterns), (found) => {
      this.#waiting.delete(groupId)
      const group = groupOf(groupId)
      if (group === undefined) this.#looks.delete(groupId)
      else write(groupId, onMatched(group, found, looked, image), (error) => this.#written(groupId, error))
      if (this.#waiting.size > 0) this.#goOn()
    })
  }

  #written(groupId: string, error: ErrorCode): void {
    const last = this.#looks.get(groupId)
    if (error === errorCode.UNKNOWN_SERVER_ERROR) {
      this.#options.observer.warn(
        `the patterns of group ${groupId} match more topics than fit a batch: it does not get them`,
      )
    } else if (error !== errorCode.NONE && last !== undefined) this.#looks.set(groupId, { ...last, hasFailed: true })
  }
}
