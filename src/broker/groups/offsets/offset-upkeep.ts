/**
 * Deletes offsets that are no longer needed. Offsets of a deleted topic go at once. Every `offsets.retention.check.interval.ms`,
 * offsets that were unused for `offsets.retention.minutes` expire, and groups without members and offsets are deleted.
 *
 * An offset does not expire while an open transaction has one for its partition.
 *
 * The work is done in slices of bounded cost. If a tombstone cannot be written, the next check tries again.
 * Source: Kafka's `GroupCoordinatorShard.cleanupGroupMetadata`, KIP-211.
 */

import { assert } from '../../../world/assert.ts'
import type { Timer } from '../../../world/clock.ts'
import type { World } from '../../../world/world.ts'
import type { BrokerSettings } from '../../config/broker-settings.ts'
import type { ShardLog } from '../../coordinator/shard.ts'
import { writeInBatches } from '../../coordinator/write-in-batches.ts'
import { inSlices } from '../../delayed/slices.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import type { Observer } from '../../observe/observer.ts'
import type { GroupKind } from '../group-kind.ts'
import { encoded } from '../records/encoded.ts'
import type { CommittedOffsets } from './committed-offsets.ts'
import { isOfEarlierTopic, type LoggedOffset, type OffsetKey, offsetTombstone } from './offset-records.ts'

export interface OffsetUpkeepOptions {
  readonly world: Pick<World, 'clock'>
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly image: Pick<MetadataImage, 'topic'>
  readonly log: ShardLog
  readonly offsets: CommittedOffsets
  readonly kindOf: (group: string) => GroupKind
  /** The ids of all groups. Groups may come and go during the iteration. */
  readonly groupIds: () => Iterable<string>
  /** Deletes the group if it has neither members nor offsets, and returns whether it did. */
  readonly deleteIfUnused: (group: string) => boolean
}

/**
 * Checking an offset or a group costs 1. By default a slice takes about half a millisecond, because the checks of all partitions
 * on a broker can run at the same time.
 */
const OFFSET_DELETION_COST = 20
const GROUP_DELETION_COST = 100
const MINUTE_MS = 60_000

type IsUnneeded = (key: OffsetKey, offset: LoggedOffset) => boolean

export class OffsetUpkeep {
  readonly #options: OffsetUpkeepOptions
  #timer: Timer | undefined
  #isOver = false
  /** Callers of `expireNow` whose pass has not ended. */
  readonly #awaited = new Set<() => void>()

  constructor(options: OffsetUpkeepOptions) {
    this.#options = options
  }

  /** Starts the periodic check, and deletes offsets of topics that were deleted while the partition had no coordinator. */
  start(): void {
    this.#run(this.#deleteOffsets((key, offset) => this.#isTopicGone(key, offset)))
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
    this.#run(this.#deleteExpired(), () => this.#options.log.whenCommitted(finish))
  }

  /** Deletes the offsets of deleted topics. New topics may already have the same names. */
  topicsRemoved(names: ReadonlySet<string>): void {
    const before = this.#options.offsets.newestRecord
    this.#run(this.#deleteOffsets(({ topic }, { recordOffset }) => names.has(topic) && recordOffset <= before))
  }

  checkStopped(): void {
    assert(this.#isOver && this.#awaited.size === 0, 'nobody waits for a retention check after its shard has stopped')
  }

  get #sliceCost(): number {
    return this.#options.settings.value('internal.coordinator.slice.records')
  }

  #arm(): void {
    const { world, settings } = this.#options
    this.#timer = world.clock.setTimer(settings.value('offsets.retention.check.interval.ms') * 1000, () =>
      this.#run(this.#deleteExpired(), () => this.#arm()),
    )
  }

  /** Runs work that yields after each slice. */
  #run(work: Generator<void, void>, done: () => void = () => undefined): void {
    assert(!this.#isOver, 'no offsets are deleted after the shard has stopped')
    inSlices({ clock: this.#options.world.clock, stepsMax: 1, goesOn: () => !this.#isOver }, work, done)
  }

  *#deleteExpired(): Generator<void, void> {
    const { world, settings, offsets, kindOf, groupIds, deleteIfUnused } = this.#options
    const nowMs = world.clock.wallMs()
    const shorterMs = settings.value('internal.offsets.retention.ms')
    const retentionMs = shorterMs < 0 ? settings.value('offsets.retention.minutes') * MINUTE_MS : shorterMs
    const isExpired: IsUnneeded = (key, { expiresMs, committedMs }) => {
      const kind = kindOf(key.group)
      if (kind.isSubscribed(key.group, key.topic) || offsets.isPending(key)) return false
      const sinceMs = kind.retainedSinceMs(key.group, committedMs)
      if (sinceMs === undefined) return false
      return expiresMs < 0 ? nowMs - sinceMs >= retentionMs : nowMs >= expiresMs
    }
    yield* this.#deleteOffsets((key, offset) => this.#isTopicGone(key, offset) || isExpired(key, offset))
    let cost = 0
    for (const group of groupIds()) {
      cost += deleteIfUnused(group) ? GROUP_DELETION_COST : 1
      if (cost < this.#sliceCost) continue
      cost = 0
      yield
    }
  }

  #isTopicGone({ topic }: OffsetKey, offset: LoggedOffset): boolean {
    const id = this.#options.image.topic(topic)?.id
    return id === undefined || isOfEarlierTopic(offset, id)
  }

  /**
   * A tombstone is written in the slice that checked its key, so it cannot delete a later commit. It also deletes the pending
   * offsets of its key, so none of them may be needed: they can belong to a newer topic with the same name.
   */
  *#deleteOffsets(isUnneeded: IsUnneeded): Generator<void, void> {
    const { offsets } = this.#options
    const unneeded: OffsetKey[] = []
    let checked = 0
    for (const key of offsets.keys()) {
      const all = offsets.allOf(key)
      if (all.length > 0 && all.every((offset) => isUnneeded(key, offset))) unneeded.push(key)
      if (++checked + unneeded.length * OFFSET_DELETION_COST < this.#sliceCost) continue
      this.#writeTombstones(unneeded.splice(0))
      checked = 0
      yield
    }
    this.#writeTombstones(unneeded)
  }

  #writeTombstones(keys: readonly OffsetKey[]): void {
    if (keys.length === 0) return
    const { log, observer } = this.#options
    observer.tell({ type: 'OffsetsExpired', partition: log.name, offsets: keys.length })
    observer.enter('offsets-expiring', { partition: log.name })
    writeInBatches(log, encoded(keys.map(offsetTombstone)), () => undefined)
  }
}
