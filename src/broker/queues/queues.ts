/**
 * The share sessions and share partitions of one broker.
 *
 * A share partition is loaded by its first fetch. It is unloaded once its group has no session here and its changes are
 * stored. A session can outlive its membership, so a loaded state may have been reset: fetches have it confirmed, and the
 * state epoch fences writes.
 */

import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import { assert } from '../../world/assert.ts'
import type { BufferPool } from '../../world/buffer-pool.ts'
import type { Clock } from '../../world/clock.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import { type QueueSettings, queueSettingsOf } from '../config/queue-settings.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Observer } from '../observe/observer.ts'
import type { Partition } from '../replication/partition.ts'
import type { Partitions } from '../replication/partitions.ts'
import type { Acknowledgement } from './acknowledgements.ts'
import { sizeOf } from './in-flight.ts'
import { type Outcome, outcomeOf } from './outcome.ts'
import type { QueueRules } from './rules.ts'
import { SharePartition, type SharePartitionHost } from './share-partition.ts'
import { type ShareSession, ShareSessions } from './share-sessions.ts'
import type { StateClient } from './stored-state.ts'

export interface QueuesOptions {
  readonly clock: Clock
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly rules: QueueRules
  readonly image: MetadataImage
  readonly partitions: Partitions
  readonly buffers: BufferPool
  readonly client: StateClient
}

export class Queues {
  readonly sessions: ShareSessions
  /** Records since the start. `acknowledged` is indexed by `ACKNOWLEDGE_TYPE`. */
  readonly counts = { acknowledged: [0, 0, 0, 0, 0], expired: 0 }
  readonly #options: QueuesOptions
  readonly #host: SharePartitionHost
  readonly #byGroup = new Map<string, Map<Partition, SharePartition>>()
  readonly #byPartition = new Map<Partition, Set<SharePartition>>()
  /** By a group's overrides, which the image replaces on every change. */
  readonly #settings = new WeakMap<object, QueueSettings>()
  #isStopped = false

  constructor(options: QueuesOptions) {
    const { observer, settings, partitions } = options
    this.#options = options
    this.sessions = new ShareSessions(settings.value('group.share.max.share.sessions'), (session) =>
      this.#sessionEnded(session),
    )
    this.#host = {
      ...options,
      settingsOf: (group) => this.settingsOf(group),
      report: (change, subject) => {
        if (change.type === 'ShareRecordsSettled' && change.cause === 'lock-expired')
          for (const range of change.ranges) this.counts.expired += sizeOf(range)
        if (observer.watching) observer.tell({ ...change, ...subject })
      },
      drained: (share) => this.#unloadIfUnused(share),
      closed: (share) => this.#forget(share),
    }
    partitions.watchAll((partition) => {
      const shares = this.#byPartition.get(partition)
      if (shares !== undefined) for (const share of [...shares]) share.followPartition()
    })
  }

  all(): readonly SharePartition[] {
    return [...this.#byPartition.values()].flatMap((shares) => [...shares])
  }

  settingsOf(group: string): QueueSettings {
    const own = this.#options.image.settings(CONFIG_RESOURCE.group, group)
    if (!this.#settings.has(own)) this.#settings.set(own, queueSettingsOf(this.#options.settings, own))
    return this.#settings.get(own)!
  }

  /** Returns the group's share partition for a partition that this broker leads. It may still be loading. */
  open(group: string, partition: Partition): SharePartition {
    const ofGroup = this.#byGroup.get(group) ?? new Map<Partition, SharePartition>()
    const known = ofGroup.get(partition)
    if (known !== undefined) return known
    const share = new SharePartition(this.#host, group, partition)
    this.#byGroup.set(group, ofGroup.set(partition, share))
    this.#byPartition.set(partition, (this.#byPartition.get(partition) ?? new Set<SharePartition>()).add(share))
    if (this.#isStopped) unload(share)
    else share.load()
    return share
  }

  /** Calls `done` when the acknowledgements are stored or have failed. */
  acknowledge(
    { group, member }: ShareSession,
    partition: Partition,
    ranges: readonly Acknowledgement[],
    done: (outcome: Outcome) => void,
  ): void {
    const share = this.#byGroup.get(group)?.get(partition)
    if (share?.deliveries === undefined) {
      const code = share === undefined ? errorCode.UNKNOWN_TOPIC_OR_PARTITION : errorCode.INVALID_RECORD_STATE
      return done(outcomeOf(code, 'The group has acquired no records of this partition from this leader.'))
    }
    share.deliveries.acknowledge(member, ranges, (outcome) => {
      if (outcome.errorCode === errorCode.NONE)
        for (const range of ranges) this.counts.acknowledged[range.type]! += sizeOf(range)
      done(outcome)
    })
  }

  /** Ends the locks that have expired by the wall clock, for a caller that has moved it. */
  expireNow(): void {
    for (const share of this.all()) share.deliveries?.expireNow()
  }

  stop(): void {
    this.#isStopped = true
    for (const share of this.all()) unload(share)
  }

  checkBetweenEvents(): void {
    this.sessions.check()
    const shares = this.all()
    const listed = [...this.#byGroup.values()].reduce((sum, { size }) => sum + size, 0)
    assert(listed === shares.length, 'as many share partitions are listed by group as by partition')
    for (const share of shares) {
      assert(this.#byGroup.get(share.group)?.get(share.partition) === share, 'a share partition is listed by its group')
      assert(share.isWriting || this.sessions.hasGroup(share.group), 'an unused share partition is unloaded')
      share.checkBetweenEvents()
    }
  }

  checkStopped(): void {
    assert(this.#isStopped && this.#byPartition.size === 0, 'all share partitions are unloaded when the broker stops')
  }

  #sessionEnded({ group, member }: ShareSession): void {
    this.#options.observer.tell({ type: 'ShareSessionEnded', group, member })
    for (const share of [...(this.#byGroup.get(group)?.values() ?? [])]) {
      share.deliveries?.release(member)
      this.#unloadIfUnused(share)
    }
  }

  #unloadIfUnused(share: SharePartition): void {
    if (!share.isWriting && !this.sessions.hasGroup(share.group)) unload(share)
  }

  #forget(share: SharePartition): void {
    const ofGroup = this.#byGroup.get(share.group)
    assert(ofGroup?.get(share.partition) === share, 'only the current share partition of a group is forgotten')
    const ofPartition = this.#byPartition.get(share.partition)!
    ofGroup.delete(share.partition)
    ofPartition.delete(share)
    if (ofGroup.size === 0) this.#byGroup.delete(share.group)
    if (ofPartition.size === 0) this.#byPartition.delete(share.partition)
  }
}

function unload(share: SharePartition): void {
  share.close(outcomeOf(errorCode.NOT_LEADER_OR_FOLLOWER))
}
