/**
 * Deletes offsets that nobody needs: of topics that are gone, at once, and of groups that have not used them for
 * `offsets.retention.minutes`, every `offsets.retention.check.interval.ms`. Some hundred groups are looked at in an event.
 *
 * What could not be written is deleted in a later round. Source: Kafka's `GroupCoordinatorShard.cleanupGroupMetadata`, KIP-211.
 */

import type { Timer } from '../../../world/clock.ts'
import type { World } from '../../../world/world.ts'
import type { BrokerSettings } from '../../config/broker-settings.ts'
import type { ShardLog } from '../../coordinator/shard.ts'
import { inSlices } from '../../delayed/slices.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import type { GroupMembers } from '../group-members.ts'
import type { CommittedOffsets } from './committed-offsets.ts'
import { type LoggedOffset, type OffsetKey, offsetTombstone } from './offset-records.ts'
import type { GroupOffsets } from './offset-table.ts'

export interface OffsetUpkeepOptions {
  readonly world: Pick<World, 'clock'>
  readonly settings: BrokerSettings
  readonly image: Pick<MetadataImage, 'topic'>
  readonly log: ShardLog
  readonly offsets: CommittedOffsets
  readonly membersOf: (group: string) => GroupMembers
  /** Forgets groups that have nothing any more. */
  readonly deleteUnused: () => void
}

/** Groups looked at in one event. */
const EVENT_GROUPS = 200
/** Tombstones in one batch: with the longest names they are 600 KB. */
const BATCH_RECORDS = 1000
const MINUTE_MS = 60_000

export class OffsetUpkeep {
  readonly #options: OffsetUpkeepOptions
  #timer: Timer | undefined
  #isOver = false
  /** Callers of `expireNow` whose pass has not ended. */
  readonly #awaited = new Set<() => void>()

  constructor(options: OffsetUpkeepOptions) {
    this.#options = options
  }

  /** A topic may have gone while nobody led the partition. */
  start(): void {
    this.#deleteWhere((key) => this.#isGone(key))
    this.#arm()
  }

  stop(): void {
    this.#isOver = true
    this.#timer?.cancel()
    for (const finish of [...this.#awaited]) finish()
  }

  /** Runs the retention check now. Calls `done` when its tombstones are committed, or this broker stops coordinating. */
  expireNow(done: () => void): void {
    const finish = (): void => {
      if (this.#awaited.delete(finish)) done()
    }
    this.#awaited.add(finish)
    this.#deleteExpired(() => this.#options.log.whenCommitted(finish))
  }

  /** Topics are gone; others may have their names already. */
  topicsRemoved(names: ReadonlySet<string>): void {
    const before = this.#options.offsets.newestRecord
    this.#deleteWhere(({ topic }, { recordOffset }) => names.has(topic) && recordOffset <= before)
  }

  #arm(): void {
    const { world, settings } = this.#options
    this.#timer = world.clock.setTimer(settings.value('offsets.retention.check.interval.ms') * 1000, () => {
      this.#deleteExpired()
      this.#arm()
    })
  }

  #deleteExpired(done: () => void = () => undefined): void {
    const { world, settings, offsets, membersOf, deleteUnused } = this.#options
    const nowMs = world.clock.wallMs()
    const retentionMs = settings.value('offsets.retention.minutes') * MINUTE_MS
    const isExpired = (key: OffsetKey, { expiresMs, committedMs }: LoggedOffset): boolean => {
      const members = membersOf(key.group)
      if (members.isSubscribed(key.group, key.topic) || offsets.isPending(key)) return false
      const sinceMs = members.retainedSinceMs(key.group, committedMs)
      if (sinceMs === undefined) return false
      return expiresMs < 0 ? nowMs - sinceMs >= retentionMs : nowMs >= expiresMs
    }
    this.#deleteWhere(
      (key, offset) => this.#isGone(key) || isExpired(key, offset),
      () => {
        deleteUnused()
        done()
      },
    )
  }

  #isGone({ topic }: OffsetKey): boolean {
    return this.#options.image.topic(topic) === undefined
  }

  /** Deletes offsets that are not needed, a group a step. */
  #deleteWhere(
    isUnneeded: (key: OffsetKey, offset: LoggedOffset) => boolean,
    done: () => void = () => undefined,
  ): void {
    const { world, offsets } = this.#options
    const each = function* (look: (group: string, topics: GroupOffsets) => void): Generator<void, void> {
      for (const [group, topics] of offsets.groups()) {
        look(group, topics)
        yield
      }
    }
    const look = (group: string, topics: GroupOffsets): void => {
      const keys: OffsetKey[] = []
      for (const [topic, partitions] of topics) {
        for (const [partition, offset] of partitions) {
          const key = { group, topic, partition }
          if (isUnneeded(key, offset)) keys.push(key)
        }
      }
      this.#delete(keys)
    }
    inSlices({ clock: world.clock, stepsMax: EVENT_GROUPS, goesOn: () => !this.#isOver }, each(look), done)
  }

  #delete(keys: readonly OffsetKey[]): void {
    for (let from = 0; from < keys.length; from += BATCH_RECORDS) {
      this.#options.log.write(keys.slice(from, from + BATCH_RECORDS).map(offsetTombstone), () => undefined)
    }
  }
}
