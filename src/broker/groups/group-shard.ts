/**
 * The state of one partition of `__consumer_offsets`: its groups with their members and offsets.
 *
 * A group is either a classic group or a consumer group (KIP-848), which can have members of both protocols. Records of
 * share groups and streams groups are ignored and stay in the log.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { LoggedRecord, Shard, ShardLog } from '../coordinator/shard.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Observer } from '../observe/observer.ts'
import type { ClassicGroups } from './classic-groups.ts'
import { type ConsumerGroupRecord, isConsumerGroupRecord } from './consumer/consumer-group.ts'
import type { ConsumerGroups, ConsumerGroupsOptions } from './consumer-groups.ts'
import { type Committer, type GroupMembers, problemWithoutMembers } from './group-kind.ts'
import { CommittedOffsets } from './offsets/committed-offsets.ts'
import { offsetFrom } from './offsets/offset-records.ts'
import { OffsetUpkeep } from './offsets/offset-upkeep.ts'
import { ReplicatedOffsets } from './offsets/replicated-offsets.ts'
import type { OffsetsRules } from './offsets/rules.ts'
import { UnreadableRecords } from './records/unreadable-records.ts'

export interface GroupShardOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly rules: OffsetsRules
  readonly image: MetadataImage
  readonly newMembers: (log: ShardLog, hasOffsets: (groupId: string) => boolean) => ClassicGroups
  readonly newConsumers: (log: ShardLog, becameClassic: ConsumerGroupsOptions['becameClassic']) => ConsumerGroups
}

export class GroupShard implements Shard {
  readonly log: ShardLog
  readonly offsets: CommittedOffsets
  readonly replicatedOffsets: ReplicatedOffsets
  /** The classic groups. */
  readonly members: ClassicGroups
  /** The consumer groups. */
  readonly consumers: ConsumerGroups
  readonly upkeep: OffsetUpkeep
  /**
   * Groups that were created by an offset commit. As in Kafka, they outlive their last offset until the next retention
   * check.
   */
  readonly #simple = new Set<string>()
  readonly #unreadable: UnreadableRecords
  #isLoaded = false

  constructor(options: GroupShardOptions, log: ShardLog) {
    this.log = log
    this.offsets = new CommittedOffsets(options.rules)
    this.replicatedOffsets = new ReplicatedOffsets(this.offsets, log)
    this.#unreadable = new UnreadableRecords(options.observer, log.partition)
    this.members = options.newMembers(log, (group) => this.#simple.has(group))
    this.consumers = options.newConsumers(log, (groupId, group) => this.members.takeOver(groupId, group))
    this.upkeep = new OffsetUpkeep({
      ...options,
      log,
      offsets: this.offsets,
      membersOf: (group) => this.membersOf(group),
      groupIds: () => this.ids(),
      deleteIfUnused: (group) => this.#deleteIfUnused(group),
    })
  }

  apply(logged: LoggedRecord): void {
    const record = this.#unreadable.decode(logged)
    if (record === undefined) return
    if (record.type === 'GroupMetadata') {
      const { group } = record.key
      if (record.value === null && !this.offsets.has(group)) this.#simple.delete(group)
      return this.members.apply(group, record.value)
    }
    if (isConsumerGroupRecord(record)) return this.#applyToConsumers(record)
    const { offset: recordOffset, producerId } = logged
    const value = record.value === null ? undefined : offsetFrom(record.value, recordOffset)
    if (this.#isLoaded) this.replicatedOffsets.appended({ key: record.key, value, recordOffset })
    else this.replicatedOffsets.loaded(recordOffset)
    if (value === undefined) return this.offsets.delete(record.key)
    this.#simple.add(record.key.group)
    this.offsets.set(record.key, value, producerId)
  }

  transactionEnded(producerId: number, isCommitted: boolean, markerOffset: number): void {
    this.replicatedOffsets.loaded(markerOffset)
    this.offsets.transactionEnded(producerId, isCommitted)
  }

  started(): void {
    this.#isLoaded = true
    this.#unreadable.loaded()
    this.members.started()
    this.consumers.started()
    this.upkeep.start()
  }

  stopped(): void {
    this.upkeep.stop()
    this.members.stopped()
    this.consumers.stopped()
  }

  /** The id of every group, each once. */
  *ids(): Generator<string, void> {
    yield* this.consumers.ids()
    for (const group of this.members.ids()) if (!this.consumers.has(group)) yield group
    for (const group of this.#simple) if (!this.membersOf(group).has(group)) yield group
  }

  /** Whether the group exists: it has or had members or offsets. */
  has(group: string): boolean {
    return this.membersOf(group).has(group) || this.#simple.has(group)
  }

  /** The membership that is responsible for the group's protocol. */
  membersOf(group: string): GroupMembers {
    return this.consumers.has(group) ? this.consumers : this.members
  }

  /** The error for a commit, if any. It is GROUP_ID_NOT_FOUND if a member commits for a group that does not exist. */
  commitProblem(group: string, committer: Committer): ErrorCode | undefined {
    const members = this.membersOf(group)
    if (members.has(group)) return members.commitProblem(group, committer)
    if (this.#simple.has(group)) return problemWithoutMembers(committer)
    if (committer.generation >= 0) return errorCode.GROUP_ID_NOT_FOUND
    this.#simple.add(group)
    return undefined
  }

  #deleteIfUnused(group: string): boolean {
    if (this.offsets.has(group)) return false
    this.#simple.delete(group)
    return this.membersOf(group).deleteIfEmpty(group)
  }

  #applyToConsumers(record: ConsumerGroupRecord): void {
    const isGone = record.type === 'ConsumerGroupMetadata' && record.value === null
    if (isGone && !this.offsets.has(record.key.groupId)) this.#simple.delete(record.key.groupId)
    this.consumers.apply(record)
  }
}
