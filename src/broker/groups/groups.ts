/** The group coordinator of this broker, and the topic that stores its groups. */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import { Coordinator } from '../coordinator/coordinator.ts'
import { InternalTopic } from '../coordinator/internal-topic.ts'
import { internalTopics } from '../coordinator/internal-topics.ts'
import type { CoordinatorRules } from '../coordinator/rules.ts'
import type { Counters } from '../counters/counters.ts'
import { whenAll } from '../delayed/when-all.ts'
import type { TransactionMarker } from '../log/producers/transaction-marker.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Observer } from '../observe/observer.ts'
import type { AskController } from '../replication/ask-controller.ts'
import type { Partition } from '../replication/partition.ts'
import type { Partitions } from '../replication/partitions.ts'
import { ClassicGroups } from './classic-groups.ts'
import { ConsumerGroups } from './consumer-groups.ts'
import { GroupShard, type GroupShardOptions } from './group-shard.ts'
import { GroupReporter } from './members/group-reporter.ts'
import type { OffsetsRules } from './offsets/rules.ts'
import type { GroupRules } from './rules.ts'
import type { ShareGroupRules } from './share/rules.ts'
import { ShareGroups, type ShareGroupsOptions } from './share-groups.ts'

export interface GroupsOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly rules: {
    readonly coordinator: CoordinatorRules
    readonly offsets: OffsetsRules
    readonly groups: GroupRules
    readonly shareGroups: ShareGroupRules
  }
  readonly image: MetadataImage
  readonly partitions: Partitions
  /** Whether this node is one of several voters of the quorum. */
  readonly hasFellowVoters: boolean
  readonly askController: AskController
  readonly shareState: ShareGroupsOptions['shareState']
  readonly counters?: Counters | undefined
}

const LOADING_POLL_US = 1000

export class Groups {
  readonly topic: InternalTopic
  readonly #coordinator: Coordinator<GroupShard>
  readonly #clock: World['clock']

  /** Must be constructed before the partitions are loaded. */
  constructor(options: GroupsOptions) {
    const { rules, image, settings } = options
    this.topic = new InternalTopic(internalTopics.offsets, options)
    this.#clock = options.world.clock
    const ofMembers = {
      ...options,
      rules: rules.groups,
      reporter: new GroupReporter(options.world.clock, options.observer),
    }
    const shardOptions: GroupShardOptions = {
      ...options,
      rules: rules.offsets,
      newClassic: (log, hasOffsets) => new ClassicGroups({ log, ...ofMembers, hasOffsets }),
      newConsumers: (log, becameClassic) => new ConsumerGroups({ log, ...ofMembers, becameClassic }),
      newShares: (log, isTaken) => new ShareGroups({ log, ...ofMembers, rules: rules.shareGroups, isTaken }),
    }
    this.#coordinator = new Coordinator({
      topic: internalTopics.offsets,
      ...options,
      rules: rules.coordinator,
      loadMs: options.counters?.groupLoadMs,
      commitTimeoutMs: () => settings.value('offsets.commit.timeout.ms'),
      newShard: (log) => new GroupShard(shardOptions, log),
    })
    image.onPublished(({ createdTopics, removedTopics, changedPartitions }) => {
      if (removedTopics.length > 0) this.#topicsRemoved(new Set(removedTopics.map(({ name }) => name)))
      const hasGrown = changedPartitions.some(({ before }) => before === undefined)
      if (!hasGrown && createdTopics.length + removedTopics.length === 0) return
      for (const { consumers, shares } of this.#coordinator.shards()) {
        consumers.topicsChanged(createdTopics.length > 0)
        shares.topicsChanged()
      }
    })
  }

  /** Returns the shard of a group, or NOT_COORDINATOR or COORDINATOR_LOAD_IN_PROGRESS. */
  shardOf(group: string): GroupShard | ErrorCode {
    return this.#coordinator.shardOf(group)
  }

  /** This broker's replica of the partition that stores the group, if it has one. */
  partitionOf(group: string): Partition | undefined {
    return this.#coordinator.partitionOf(group)
  }

  /**
   * Ends a transaction in a partition of `__consumer_offsets`, and calls `done` when the marker is committed. The errors are
   * those of WriteTxnMarkers: after NOT_LEADER_OR_FOLLOWER, the transaction coordinator looks up the leader and retries.
   */
  writeMarker(partitionIndex: number, marker: TransactionMarker, done: (error: ErrorCode) => void): void {
    const shard = this.#coordinator.shardAt(partitionIndex)
    if (typeof shard === 'number') return done(errorCode.NOT_LEADER_OR_FOLLOWER)
    shard.log.writeMarker(marker, (error) => {
      const isUnavailable = error === errorCode.NOT_COORDINATOR || error === errorCode.COORDINATOR_NOT_AVAILABLE
      done(isUnavailable ? errorCode.NOT_LEADER_OR_FOLLOWER : error)
    })
  }

  /** Returns all shards, or COORDINATOR_LOAD_IN_PROGRESS if one is still loading. */
  shards(): readonly GroupShard[] | ErrorCode {
    return this.#coordinator.isLoading ? errorCode.COORDINATOR_LOAD_IN_PROGRESS : this.#coordinator.shards()
  }

  /** Deletes expired offsets and unused groups now, after the shards that are still loading have been loaded. */
  expireNow(done: () => void): void {
    if (this.#coordinator.isLoading) return void this.#clock.setTimer(LOADING_POLL_US, () => this.expireNow(done))
    whenAll(this.#coordinator.shards(), ({ upkeep }, finished) => upkeep.expireNow(finished), done)
  }

  /** Called before a clean shutdown. */
  stop(): void {
    this.#coordinator.stop()
  }

  checkBetweenEvents(): void {
    this.#coordinator.checkBetweenEvents()
  }

  checkStopped(): void {
    this.#coordinator.checkStopped()
  }

  #topicsRemoved(names: ReadonlySet<string>): void {
    // A shard that is still loading checks for deleted topics when it starts.
    for (const { upkeep } of this.#coordinator.shards()) upkeep.topicsRemoved(names)
  }
}
