/**
 * Runs the consumer groups (KIP-848) of one partition of `__consumer_offsets`: it computes a step, writes its records,
 * and responds when they are committed. The logic is in `consumer/`, and in `mixed/` for members that use the classic
 * protocol.
 */

import { CONFIG_RESOURCE, MEMBER_EPOCH } from '../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { decodeGroupRecord, encodeGroupRecord, type GroupRecordInput } from '../../protocol/group-records/table.ts'
import { assert } from '../../world/assert.ts'
import { isPending, type Timer } from '../../world/clock.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import { assignmentIntervalOf, groupResourceValue } from '../config/group-resource-settings.ts'
import type { ShardLog } from '../coordinator/shard.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Observer } from '../observe/observer.ts'
import type { ClassicGroup } from './classic/classic-group.ts'
import type {
  HeartbeatAnswer as ClassicHeartbeatAnswer,
  HeartbeatRequest,
  JoinAnswer,
  JoinRequest,
  LeaveAnswer,
  LeavingMember,
  SyncAnswer,
  SyncRequest,
} from './classic/group-events.ts'
import { groupTombstone } from './classic/group-record.ts'
import { failedJoin, failedSync } from './classic/group-step.ts'
import { assignedAtUsOf, defersAssignment } from './consumer/assignment-pace.ts'
import { servedAssignors } from './consumer/assignors/table.ts'
import { ConsumerGroup, type ConsumerGroupRecord, type ConsumerGroupRecordInput } from './consumer/consumer-group.ts'
import { commitProblem, fetchProblem, stateOf } from './consumer/group-description.ts'
import { groupTombstones } from './consumer/group-records.ts'
import {
  type Change,
  type GroupTimer,
  type Heartbeat,
  type HeartbeatAnswer,
  type Migration,
  refused,
  type Step,
  type Surroundings,
} from './consumer/group-step.ts'
import { onHeartbeat, onStarted } from './consumer/heartbeat.ts'
import { onLeave, onRemoval, onTimeout } from './consumer/leaving.ts'
import type { Committer, GroupKind, GroupSummary } from './group-kind.ts'
import type { GroupReporter } from './members/group-reporter.ts'
import { onJoin } from './mixed/joining.ts'
import { onHeartbeat as onClassicHeartbeat, onSync } from './mixed/requests.ts'
import { upgraded } from './mixed/upgrade.ts'
import { encoded } from './records/encoded.ts'
import type { GroupRules } from './rules.ts'
import { TopicMatching } from './topic-matching.ts'

export interface ConsumerGroupsOptions {
  readonly world: Pick<World, 'clock' | 'patterns'>
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly rules: GroupRules
  readonly image: MetadataImage
  readonly log: ShardLog
  readonly reporter: GroupReporter
  /** Receives a group that was downgraded to the classic protocol. */
  readonly becameClassic: (groupId: string, group: ClassicGroup) => void
}

/** The delay before a member is removed again if its removal could not be written. */
const REMOVAL_RETRY_MS = 1000

interface Served {
  readonly group: ConsumerGroup
  readonly timers: Map<string, Timer>
  /** Whether the cluster's topics may have changed since a heartbeat last checked them. */
  hasNewTopics: boolean
  /** When the target assignment was last computed, in monotonic time. */
  assignedAtUs: number
}

export class ConsumerGroups implements GroupKind {
  readonly #options: ConsumerGroupsOptions
  readonly #groups = new Map<string, Served>()
  readonly #matching: TopicMatching
  #isOver = false

  constructor(options: ConsumerGroupsOptions) {
    this.#options = options
    this.#matching = new TopicMatching({
      groupOf: (groupId) => this.get(groupId),
      ...options,
      write: (groupId, change, done) => this.#write(groupId, change, done),
    })
  }

  heartbeat(groupId: string, heartbeat: Heartbeat, answered: (answer: HeartbeatAnswer) => void): void {
    const served = this.#groups.get(groupId)
    const { memberEpoch } = heartbeat
    if (served === undefined && memberEpoch !== MEMBER_EPOCH.join) {
      const message = `${memberEpoch < 0 ? 'Group' : 'Consumer group'} ${groupId} not found.`
      return answered(refused(errorCode.GROUP_ID_NOT_FOUND, message).answer)
    }
    const group = served?.group ?? new ConsumerGroup(groupId)
    const around = this.#around(groupId)
    const hasNewTopics = served?.hasNewTopics ?? true
    const step =
      memberEpoch < 0 ? onLeave(group, heartbeat, around) : onHeartbeat(group, heartbeat, hasNewTopics, around)
    const isApplied = this.#perform(groupId, step, answered, (error) => refused(error).answer)
    const current = this.get(groupId)
    if (isApplied && memberEpoch >= 0 && current !== undefined) this.#matching.heard(current, heartbeat.mayDescribe)
    if (isApplied && memberEpoch >= 0) this.#topicsChecked(groupId)
  }

  /** Handles a consumer-protocol member that joins a classic group. The group is upgraded, or replaced if it is empty. */
  takeOver(
    groupId: string,
    classic: ClassicGroup,
    heartbeat: Heartbeat,
    answered: (answer: HeartbeatAnswer) => void,
  ): void {
    const around = this.#around(groupId)
    const upgrade = classic.phase.kind === 'empty' ? [] : upgraded(groupId, classic, around)
    if (typeof upgrade === 'string') return answered(refused(errorCode.GROUP_ID_NOT_FOUND, upgrade).answer)
    const group = new ConsumerGroup(groupId)
    for (const record of upgrade) group.apply(reread(record))
    const step = onHeartbeat(group, heartbeat, true, around)
    const conversion = upgrade.length === 0 ? [] : [{ type: 'GroupConverted', groupType: 'consumer' } as const]
    const whole = {
      records: [groupTombstone(groupId), ...upgrade, ...step.records],
      timers: [...onStarted(group, around), ...step.timers],
      answer: step.answer,
      reports: [...conversion, ...(step.reports ?? [])],
    }
    this.#perform(groupId, whole, answered, (error) => refused(error).answer)
  }

  /** This method and the next two serve classic members of a consumer group. */
  join(groupId: string, request: JoinRequest, answered: (answer: JoinAnswer) => void): void {
    const { group, hasNewTopics } = this.#groups.get(groupId)!
    const step = onJoin(group, request, hasNewTopics, this.#around(groupId))
    // As in Kafka, a join whose records cannot be written starts no timeouts.
    if (!this.#perform(groupId, { ...step, timers: [] }, answered, failedJoin)) return
    for (const timer of step.timers) this.#setTimer(groupId, timer)
    this.#topicsChecked(groupId)
  }

  sync(groupId: string, request: SyncRequest, answered: (answer: SyncAnswer) => void): void {
    this.#perform(groupId, onSync(this.get(groupId)!, request, this.#around(groupId)), answered, failedSync)
  }

  classicHeartbeat(
    groupId: string,
    request: HeartbeatRequest,
    answered: (answer: ClassicHeartbeatAnswer) => void,
  ): void {
    const step = onClassicHeartbeat(this.get(groupId)!, request, this.#around(groupId))
    this.#perform(groupId, step, answered, (error) => ({ kind: 'heartbeat' as const, error }))
  }

  /** Handles LeaveGroup from members or from an administrator, who may name a static member by its instance id alone. */
  remove(groupId: string, names: readonly LeavingMember[], answered: (answer: LeaveAnswer) => void): void {
    const { members, ...change } = onRemoval(this.get(groupId)!, names, this.#around(groupId))
    const answer: LeaveAnswer = { kind: 'leave', error: errorCode.NONE, members }
    this.#perform(groupId, { ...change, timers: [], answer }, answered, (error) => ({ ...answer, error, members: [] }))
  }

  get(groupId: string): ConsumerGroup | undefined {
    return this.#groups.get(groupId)?.group
  }

  has(groupId: string): boolean {
    return this.#groups.has(groupId)
  }

  ids(): IterableIterator<string> {
    return this.#groups.keys()
  }

  summaryOf(groupId: string): GroupSummary {
    return { groupType: 'consumer', groupState: stateOf(this.get(groupId)!), protocolType: 'consumer' }
  }

  tombstonesOf(groupId: string): readonly GroupRecordInput[] | undefined {
    const group = this.get(groupId)!
    return group.members.size === 0 ? groupTombstones(group) : undefined
  }

  check(): void {
    for (const { group } of this.#groups.values()) group.check()
  }

  checkBetweenEvents(): void {
    this.#matching.check()
    for (const { group, timers } of this.#groups.values()) {
      for (const { id } of group.members.values())
        assert(isPending(timers.get(`session ${id}`)), 'each member of a consumer group has a session')
    }
  }

  checkStopped(): void {
    assert(this.#isOver, 'a shard that has stopped sets no more timers')
    this.#matching.checkStopped()
  }

  /** Applies a record. Its bytes are borrowed. */
  apply(record: ConsumerGroupRecord): void {
    const { groupId } = record.key
    if (record.type === 'ConsumerGroupMetadata' && record.value === null) return this.#forget(groupId)
    const served = this.#groups.get(groupId)
    if (served !== undefined && record.type === 'ConsumerGroupTargetAssignmentMetadata') {
      served.assignedAtUs = assignedAtUsOf(record.value?.assignmentTimestamp ?? 0, this.#options.world.clock)
    }
    if (served !== undefined) return served.group.apply(record)
    // Leftover records of a deleted group do not create it again.
    if (record.value === null || record.type === 'ConsumerGroupPartitionMetadata') return
    const group = new ConsumerGroup(groupId)
    this.#groups.set(groupId, { group, timers: new Map(), hasNewTopics: true, assignedAtUs: Number.NEGATIVE_INFINITY })
    group.apply(record)
  }

  started(): void {
    for (const [groupId, { group }] of this.#groups) {
      for (const timer of onStarted(group, this.#around(groupId))) this.#setTimer(groupId, timer)
    }
  }

  stopped(): void {
    this.#isOver = true
    this.#matching.stop()
    for (const groupId of [...this.#groups.keys()]) this.#forget(groupId)
  }

  /**
   * Notes that topics were created, deleted or given more partitions. The next heartbeat of each group checks its
   * subscription.
   */
  topicsChanged(hasNewNames: boolean): void {
    if (hasNewNames) this.#matching.topicsCreated()
    for (const served of this.#groups.values()) served.hasNewTopics = true
  }

  commitProblem(groupId: string, committer: Committer): ErrorCode | undefined {
    return commitProblem(this.#groups.get(groupId)!.group, committer, this.#options.rules)
  }

  /** The error for an OffsetFetch from this member, if any. Groups that are not consumer groups have no such check. */
  fetchProblem(groupId: string, memberId: string | null, epoch: number): ErrorCode | undefined {
    const group = this.get(groupId)
    return group === undefined ? undefined : fetchProblem(group, memberId, epoch, this.#options.rules)
  }

  /** Offsets of an active group can be deleted, except those of subscribed topics. */
  deletionProblem(): ErrorCode | undefined {
    return undefined
  }

  isSubscribed(groupId: string, topic: string): boolean {
    return this.get(groupId)?.topics.has(topic) === true
  }

  retainedSinceMs(_groupId: string, committedMs: number): number {
    return committedMs
  }

  deleteIfEmpty(groupId: string): boolean {
    const group = this.get(groupId)
    return group?.members.size === 0 && this.#options.log.write(encoded(groupTombstones(group)), () => undefined)
  }

  #around(groupId: string): Surroundings {
    const { world, settings, rules, image } = this.#options
    const own = image.settings(CONFIG_RESOURCE.group, groupId)
    const served = this.#groups.get(groupId)
    const nowUs = world.clock.monotonicUs()
    const smallSize = settings.value('internal.group.small.members')
    const intervalMs = assignmentIntervalOf(settings, own, 'consumer')
    return {
      rules,
      defersAssignment:
        served !== undefined &&
        defersAssignment(served.group, (nowUs - served.assignedAtUs) / 1000, smallSize, intervalMs),
      topics: image,
      patterns: world.patterns,
      sizeMax: settings.value('group.consumer.max.size'),
      assignors: servedAssignors(settings),
      heartbeatIntervalMs: groupResourceValue(settings, own, 'consumer.heartbeat.interval.ms'),
      sessionTimeoutMs: groupResourceValue(settings, own, 'consumer.session.timeout.ms'),
      migration: migrationIn(settings),
      nowMs: world.clock.wallMs(),
    }
  }

  /** Performs a step, and returns whether its records were applied. `failed` builds the response if the write fails. */
  #perform<A extends { readonly error: ErrorCode }>(
    groupId: string,
    step: Step<A>,
    answered: (answer: A) => void,
    failed: (error: ErrorCode) => A,
  ): boolean {
    const { timers, answer } = step
    const isTaken = answer.error === errorCode.NONE
    const isApplied =
      isTaken && this.#write(groupId, step, (error) => answered(error === errorCode.NONE ? answer : failed(error)))
    for (const timer of timers) this.#setTimer(groupId, timer)
    const group = this.get(groupId)
    if (group !== undefined) this.#matching.heard(group)
    if (!isTaken) answered(answer)
    return isApplied
  }

  #write(groupId: string, { records, classic, reports = [] }: Change, done: (error: ErrorCode) => void): boolean {
    const { log, reporter, becameClassic } = this.#options
    const isApplied = log.write(encoded(records), (error) => {
      reporter.written(groupId, error)
      done(error)
    })
    if (!isApplied) return false
    for (const change of reports) reporter.report(groupId, change)
    const group = reports.length > 0 ? this.get(groupId) : undefined
    if (group !== undefined && reports.at(-1)?.type === 'MemberReconciled' && group.epoch > group.targetEpoch) {
      reporter.enter(groupId, 'assignment-deferred')
    }
    if (classic !== undefined) becameClassic(groupId, classic)
    return true
  }

  #setTimer(groupId: string, timer: GroupTimer): void {
    const timers = this.#groups.get(groupId)?.timers
    if (timers === undefined || this.#isOver) return
    const { kind, memberId, delayMs } = timer
    const key = `${kind} ${memberId}`
    if (kind === 'join' && delayMs !== undefined && timers.has(key)) return
    timers.get(key)?.cancel()
    timers.delete(key)
    if (delayMs === undefined) return
    const fire = (): void => {
      assert(this.#groups.get(groupId)?.timers === timers, 'the timers of a group end with it')
      timers.delete(key)
      this.#timedOut(groupId, timer)
    }
    timers.set(key, this.#options.world.clock.setTimer(Math.max(0, delayMs) * 1000, fire))
  }

  #timedOut(groupId: string, timer: GroupTimer): void {
    const group = this.get(groupId)
    if (group === undefined) return
    const around = this.#around(groupId)
    const change = onTimeout(group, timer, around)
    if (change.records.length === 0) return
    this.#write(groupId, change, () => undefined)
    if (change.classic !== undefined && group.members.has(timer.memberId)) {
      // A classic group is stored as one record, which was too large. The group stays a consumer group.
      const migration = { ...around.migration, mayDowngrade: false }
      this.#write(groupId, onTimeout(group, timer, { ...around, migration }), () => undefined)
    }
    // The write failed, so the removal is retried.
    if (group.members.has(timer.memberId)) this.#setTimer(groupId, { ...timer, delayMs: REMOVAL_RETRY_MS })
  }

  /** Notes that a step has checked the cluster's topics, and that its records are applied. */
  #topicsChecked(groupId: string): void {
    const served = this.#groups.get(groupId)
    if (served !== undefined) served.hasNewTopics = false
  }

  /** Drops a group that was deleted or is no longer coordinated here. */
  #forget(groupId: string): void {
    for (const timer of this.#groups.get(groupId)?.timers.values() ?? []) timer.cancel()
    this.#groups.delete(groupId)
    this.#matching.forget(groupId)
  }
}

/** The record as it is read back from the log. */
function reread(record: ConsumerGroupRecordInput): ConsumerGroupRecord {
  const { key, value } = encodeGroupRecord(record)
  return decodeGroupRecord(key, value) as ConsumerGroupRecord
}

function migrationIn(settings: BrokerSettings): Migration {
  const policy = settings.value('group.consumer.migration.policy')
  return {
    mayUpgrade: policy === 'bidirectional' || policy === 'upgrade',
    mayDowngrade: policy === 'bidirectional' || policy === 'downgrade',
    classicSizeMax: settings.value('group.max.size'),
  }
}
