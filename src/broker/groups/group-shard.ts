/**
 * The state of one partition of `__consumer_offsets`: its groups with their members and offsets.
 *
 * Each group belongs to one kind of the table `#kinds`. A consumer group (KIP-848) can have members of both protocols. Records of
 * streams groups are ignored and stay in the log.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { assert } from '../../world/assert.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { LoggedRecord, Shard, ShardLog } from '../coordinator/shard.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Observer } from '../observe/observer.ts'
import type { ClassicGroups } from './classic-groups.ts'
import { type ConsumerGroupRecord, isConsumerGroupRecord } from './consumer/consumer-group.ts'
import type { ConsumerGroups, ConsumerGroupsOptions } from './consumer-groups.ts'
import type { Committer, GroupKind } from './group-kind.ts'
import { CommittedOffsets } from './offsets/committed-offsets.ts'
import { offsetFrom } from './offsets/offset-records.ts'
import { OffsetUpkeep } from './offsets/offset-upkeep.ts'
import { ReplicatedOffsets } from './offsets/replicated-offsets.ts'
import type { OffsetsRules } from './offsets/rules.ts'
import { UnreadableRecords } from './records/unreadable-records.ts'
import { isShareGroupRecord } from './share/share-group.ts'
import type { ShareGroups } from './share-groups.ts'
import { SimpleGroups } from './simple-groups.ts'

export interface GroupShardOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly rules: OffsetsRules
  readonly image: MetadataImage
  readonly newClassic: (log: ShardLog, hasOffsets: (groupId: string) => boolean) => ClassicGroups
  readonly newConsumers: (log: ShardLog, becameClassic: ConsumerGroupsOptions['becameClassic']) => ConsumerGroups
  readonly newShares: (log: ShardLog, isTaken: (groupId: string) => boolean) => ShareGroups
}

export class GroupShard implements Shard {
  readonly log: ShardLog
  readonly offsets: CommittedOffsets
  readonly replicatedOffsets: ReplicatedOffsets
  readonly classic: ClassicGroups
  readonly consumers: ConsumerGroups
  readonly shares: ShareGroups
  readonly upkeep: OffsetUpkeep
  readonly #rules: OffsetsRules
  readonly #simple: SimpleGroups
  /** A group belongs to the first kind that has it. */
  readonly #kinds: readonly GroupKind[]
  readonly #unreadable: UnreadableRecords
  #isLoaded = false

  constructor(options: GroupShardOptions, log: ShardLog) {
    this.log = log
    this.#rules = options.rules
    this.offsets = new CommittedOffsets(options.rules)
    this.replicatedOffsets = new ReplicatedOffsets(
      this.offsets,
      log,
      options.settings.value('internal.offsets.unreplicated.changes'),
    )
    this.#unreadable = new UnreadableRecords(options.observer, log.name)
    this.#simple = new SimpleGroups(this.offsets)
    this.classic = options.newClassic(log, (group) => this.#simple.has(group))
    this.consumers = options.newConsumers(log, (groupId, group) => this.classic.takeOver(groupId, group))
    this.shares = options.newShares(log, (group) => !this.shares.has(group) && this.has(group))
    this.#kinds = [this.shares, this.consumers, this.classic, this.#simple]
    this.upkeep = new OffsetUpkeep({
      kindOf: (group) => this.kindOf(group),
      ...options,
      log,
      offsets: this.offsets,
      groupIds: () => this.ids(),
      deleteIfUnused: (group) => this.#deleteIfUnused(group),
    })
  }

  apply(logged: LoggedRecord): void {
    const record = this.#unreadable.decode(logged)
    if (record === undefined) return
    if (record.type === 'GroupMetadata') {
      const { group } = record.key
      if (record.value === null) this.#simple.deleteIfEmpty(group)
      return this.classic.apply(group, record.value)
    }
    if (isConsumerGroupRecord(record)) return this.#applyToConsumers(record)
    if (isShareGroupRecord(record)) return this.shares.apply(record)
    const { offset: recordOffset, producerId } = logged
    const value = record.value === null ? undefined : offsetFrom(record.value, recordOffset)
    const isPending = producerId >= 0 && value !== undefined
    if (!this.#isLoaded) this.replicatedOffsets.loaded(recordOffset)
    else if (!isPending) this.replicatedOffsets.appended({ key: record.key, value, recordOffset })
    if (value === undefined) return this.offsets.delete(record.key)
    this.#simple.add(record.key.group)
    this.offsets.set(record.key, value, producerId)
  }

  transactionEnded(producerId: number, isCommitted: boolean, markerOffset: number): void {
    if (!this.#isLoaded) this.replicatedOffsets.loaded(markerOffset)
    for (const [key, value] of this.#rules.takesEffect(isCommitted) ? this.offsets.takingEffect(producerId) : []) {
      if (this.#isLoaded) this.replicatedOffsets.appended({ key, value, recordOffset: markerOffset })
      this.offsets.set(key, value, -1)
    }
    this.offsets.endTransaction(producerId)
  }

  started(): void {
    this.#isLoaded = true
    this.#unreadable.loaded()
    for (const kind of this.#kinds.toReversed()) kind.started()
    this.upkeep.start()
  }

  stopped(): void {
    this.upkeep.stop()
    for (const kind of this.#kinds.toReversed()) kind.stopped()
  }

  check(): void {
    this.offsets.check()
    this.replicatedOffsets.check()
    for (const kind of this.#kinds) kind.check()
  }

  checkBetweenEvents(): void {
    this.classic.checkBetweenEvents()
    this.consumers.checkBetweenEvents()
    this.shares.checkBetweenEvents()
  }

  checkStopped(): void {
    assert(this.ids().next().done === true, 'a shard that stops drops its groups')
    this.classic.checkStopped()
    this.consumers.checkStopped()
    this.upkeep.checkStopped()
  }

  /** The id of every group, each once. */
  *ids(): Generator<string, void> {
    for (const kind of this.#kinds) for (const group of kind.ids()) if (this.kindOf(group) === kind) yield group
  }

  /** Whether the group exists: it has or had members or offsets. */
  has(group: string): boolean {
    return this.kindOf(group).has(group)
  }

  /** The kind of a group. A group that does not exist would be a simple one. */
  kindOf(group: string): GroupKind {
    return this.#kinds.find((kind) => kind.has(group)) ?? this.#simple
  }

  /** The error for a commit, if any. It is GROUP_ID_NOT_FOUND if a member commits for a group that does not exist. */
  commitProblem(group: string, committer: Committer): ErrorCode | undefined {
    if (committer.isTransactional && !this.#rules.fencesTransactionsByGeneration) return undefined
    if (this.has(group)) return this.kindOf(group).commitProblem(group, committer)
    if (committer.generation >= 0) return errorCode.GROUP_ID_NOT_FOUND
    this.#simple.add(group)
    return undefined
  }

  #deleteIfUnused(group: string): boolean {
    if (this.offsets.has(group)) return false
    this.#simple.deleteIfEmpty(group)
    return this.kindOf(group).deleteIfEmpty(group)
  }

  #applyToConsumers(record: ConsumerGroupRecord): void {
    const isGone = record.type === 'ConsumerGroupMetadata' && record.value === null
    if (isGone) this.#simple.deleteIfEmpty(record.key.groupId)
    this.consumers.apply(record)
  }
}
