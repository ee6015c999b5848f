/** One period in which a node coordinates a partition of `__consumer_offsets`, and the groups as that coordinator must see them. */

import type { BrokerSettingName } from '../../../broker/config/broker-setting-table.ts'
import type { MemberTimeout } from '../../../broker/observe/group-events.ts'
import { CONFIG_RESOURCE } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { getOrInsert } from '../../../world/maps.ts'
import type { Basis } from '../basis.ts'
import type { Node, Replica } from '../nodes/node.ts'
import type { Call, Deadline, GroupApi, ResponseOf } from './call.ts'
import type { Catalog, PartitionKeys } from './catalog.ts'
import type { ClassicGroup } from './classic/classic-group.ts'
import { type ConsumerGroup, type Identity, membersOf } from './consumer-group.ts'
import type { StoredGroup } from './stored-group.ts'

type Needs = Pick<Basis, 'nowUs' | 'settings' | 'catalogs' | 'clock' | 'isExcused'>

/** A coordinator retries the removal of a member after this time, if it could not write it. */
const WRITE_RETRY_US = 1_000_000

/** Slices for the offsets that a sweep has already deleted. */
const SWEEP_SLICES_SPARE = 50

/** A call at its coordinator. `term` and `group` are undefined if the broker does not serve the group. */
export type RoutedCall<Name extends GroupApi = GroupApi> = Call<Name> & {
  readonly term: Term | undefined
  readonly group: GroupState | undefined
}

/** A call with the response that it got. `error` is the error for its group. */
export type AnsweredCall<Name extends GroupApi = GroupApi> = {
  readonly [Each in Name]: RoutedCall<Each> & { readonly response: ResponseOf<Each>; readonly error: number }
}[Name]

export type Timeouts = Partial<Record<MemberTimeout, Deadline | undefined>>

export class GroupState {
  readonly id: string
  /** The stored group after each batch that changed it, oldest first. */
  readonly versions = [{ endOffset: 0, stored: { offsets: [] } as StoredGroup }]
  /** A classic group has more state than its record. */
  classic: ClassicGroup | undefined
  /** The timeouts of the members of a consumer group or a share group, by member id. */
  readonly deadlines = new Map<string, Timeouts>()
  /** The unanswered resets of a share group. */
  readonly resets = new Set<Call>()
  /** Whether it may still exist without members and offsets, until the next retention check. */
  mayLinger = false
  /** When it was last committed to or joined, and when its membership last changed. */
  usedUs: number
  changedUs: number
  /** When its record as a classic group was last written in this term, or 0. */
  classicStoredUs = 0
  /** When a marker last ended a transaction with offsets of the group, in this term. */
  markedUs: number | undefined
  /** When the target assignment was last computed in this term. */
  assignedUs: number | undefined
  /** The subscribed partitions when the group epoch was last raised in this term. */
  keysAtEpoch: PartitionKeys | undefined

  constructor(id: string, nowUs: number) {
    this.id = id
    this.usedUs = this.changedUs = nowUs
  }

  get stored(): StoredGroup {
    return this.versions.at(-1)!.stored
  }

  get exists(): boolean {
    return (this.classic ?? this.consumer ?? this.stored.share) !== undefined || this.stored.offsets.length > 0
  }

  get consumer(): ConsumerGroup | undefined {
    return this.stored.consumer
  }

  get members(): readonly Identity[] {
    return this.classic?.all ?? this.stored.share?.all ?? membersOf(this.consumer)
  }

  timeoutsOf(memberId: string): Timeouts {
    if (!this.deadlines.has(memberId)) this.deadlines.set(memberId, {})
    return this.deadlines.get(memberId)!
  }

  get hasMembers(): boolean {
    return (this.classic?.phase ?? 'Empty') !== 'Empty' || ((this.consumer ?? this.stored.share)?.members.size ?? 0) > 0
  }
}

export class Term {
  readonly node: Node
  readonly replica: Replica
  readonly startedUs: number
  /** `damaged`: the log is corrupt, so the model does not know what the coordinator has loaded. */
  state: 'loading' | 'serving' | 'failed' | 'damaged' | 'over' = 'loading'
  readonly groups = new Map<string, GroupState>()
  loadedUs = 0
  loadedEnd = 0
  appliedEnd = 0
  /** When a write last failed. */
  failedUs: number | undefined
  /** Whether a write has failed because it was too large. */
  hasRefusedBatch = false
  /** The latest wall time of the node. Its clock may have jumped back since. */
  latestWallMs = 0
  readonly #model: Needs

  constructor(model: Needs, replica: Replica) {
    this.#model = model
    this.node = replica.node
    this.replica = replica
    this.startedUs = model.nowUs
  }

  get nowUs(): number {
    return this.#model.nowUs
  }

  get catalog(): Catalog {
    return this.#model.catalogs.at(this.node.imageEnd)
  }

  text(name: BrokerSettingName): string {
    return this.#model.settings.brokerValue(this.node.id, name, this.node.imageEnd)
  }

  allowsMigration(direction: 'upgrade' | 'downgrade'): boolean {
    return ['bidirectional', direction].includes(this.text('group.consumer.migration.policy').toLowerCase())
  }

  deadline(ms: number): Deadline {
    return { sinceUs: this.nowUs, ms }
  }

  /** A setting of a consumer group or a share group. The broker's setting is its default. */
  groupMs(
    groupId: string,
    name: 'session.timeout' | 'heartbeat.interval' | 'assignment.interval',
    { state } = this.catalog,
    type: 'consumer' | 'share' = 'consumer',
  ): number {
    const own = state.configsOf(groupId, CONFIG_RESOURCE.group).get(`${type}.${name}.ms`)
    return Number(own ?? this.node.setting(`group.${type}.${name}.ms`))
  }

  /** Undefined unless the group or the node sets one. */
  assignmentIntervalMs(groupId: string, type: 'consumer' | 'share'): number | undefined {
    const isOwn = this.catalog.state.configsOf(groupId, CONFIG_RESOURCE.group).has(`${type}.assignment.interval.ms`)
    return isOwn || this.node.isSet(`group.${type}.assignment.interval.ms`)
      ? this.groupMs(groupId, 'assignment.interval', this.catalog, type)
      : undefined
  }

  hasRoom(limit: `group.${'' | 'consumer.' | 'share.'}max.size`, members: readonly Identity[], id: string): boolean {
    return members.length < this.node.setting(limit) || members.some((member) => member.id === id)
  }

  /** Whether the timeout can have expired by the node's clock. */
  mayHaveExpired(deadline: Deadline | undefined): boolean {
    return deadline !== undefined && this.nowUs - deadline.sinceUs >= deadline.ms * 1000 - this.#driftUs(deadline)
  }

  /** Whether the coordinator must have acted on the timeout, because it has had that much undisturbed time. */
  hasHadTime(deadline: Deadline): boolean {
    const dueUs = this.#dueUs(deadline)
    return this.#postponedUs(deadline) < dueUs && this.#retriedUs < dueUs
  }

  /** `hasHadTime` for a timeout on which it has not acted. It counts the excuse if only that keeps it from being late. */
  mustHaveExpired(deadline: Deadline | undefined): boolean {
    if (deadline === undefined) return false
    const dueUs = this.#dueUs(deadline)
    if (Math.max(deadline.sinceUs, this.loadedUs) >= dueUs) return false
    const { isExcused } = this.#model
    if (isExcused('a delay', this.#postponedUs(deadline) >= dueUs)) return false
    return !isExcused("a coordinator's errors and delays", this.#retriedUs >= dueUs)
  }

  /** A timeout of this length that began before this time is over. */
  #dueUs(deadline: Deadline): number {
    return this.nowUs - Math.max(0, deadline.ms) * 1000 - this.#driftUs(deadline) - 2 * this.node.momentUs
  }

  #postponedUs({ sinceUs }: Pick<Deadline, 'sinceUs'>): number {
    return this.#model.clock.postponedUs(this.node.id, Math.max(sinceUs, this.loadedUs))
  }

  get #retriedUs(): number {
    return this.failedUs === undefined ? 0 : this.#postponedUs({ sinceUs: this.failedUs }) + WRITE_RETRY_US
  }

  #driftUs({ ms }: Deadline): number {
    return 2 + Math.abs((ms * (this.node.options.driftPpm ?? 0)) / 500)
  }

  /** How long work may take that yields to other events this number of times. */
  slicesMs(slices: number): number {
    return (slices * (1000 + this.node.options.timersLateUs)) / 1000
  }

  /** How long it may take to look at every offset and group once. */
  get sweepMs(): number {
    const offsets = [...this.groups.values()].reduce((sum, { stored }) => sum + stored.offsets.length, 0)
    return this.slicesMs(this.groups.size + offsets + SWEEP_SLICES_SPARE)
  }

  /** The time for a whole retention check from then on. It works in slices, and the next one is set when it ends. */
  retentionCheckFrom(sinceUs: number): Deadline {
    return { sinceUs, ms: this.node.setting('offsets.retention.check.interval.ms') + 2 * this.sweepMs }
  }

  isCommitted(endOffset: number): boolean {
    return endOffset <= this.replica.highWatermark
  }

  commitDeadlineOf({ waitsSinceUs }: Call): Deadline {
    return { sinceUs: waitsSinceUs, ms: this.node.setting('offsets.commit.timeout.ms') }
  }

  /** The errors with which the wait of a call for its commit may end now. */
  commitFailuresOf(call: Call): readonly number[] {
    const failures = call.writes.filter((error) => error !== errorCode.NONE)
    if (!this.mayHaveExpired(this.commitDeadlineOf(call))) return failures
    return [...failures, call.api === 'OffsetFetch' ? errorCode.NOT_COORDINATOR : errorCode.COORDINATOR_NOT_AVAILABLE]
  }

  group(id: string): GroupState {
    return getOrInsert(this.groups, id, () => new GroupState(id, this.nowUs))
  }
}
