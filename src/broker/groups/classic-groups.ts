/**
 * Runs the classic groups of one partition of `__consumer_offsets`: it feeds events to the state machine in `classic/`
 * and performs the effects.
 *
 * A response may start the next request of its connection synchronously. Responses are therefore sent last, when all other
 * effects of a step are done, so that every request sees a consistent group and is handled at once.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { GroupRecordInput } from '../../protocol/group-records/table.ts'
import { assert } from '../../world/assert.ts'
import { isPending, type Timer } from '../../world/clock.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import { Fifo } from '../coordinator/fifo.ts'
import type { ShardLog } from '../coordinator/shard.ts'
import { checkGroup } from './classic/check-group.ts'
import { type ClassicGroup, emptyGroup } from './classic/classic-group.ts'
import { CONSUMERS } from './classic/consumer-metadata.ts'
import { isSubscribed, summarizeGroup } from './classic/group-description.ts'
import type {
  Answer,
  GroupEffect,
  GroupEvent,
  GroupTimer,
  HeartbeatAnswer,
  HeartbeatRequest,
  JoinAnswer,
  JoinRequest,
  LeaveAnswer,
  LeavingMember,
  LoadedMetadata,
  SyncAnswer,
  SyncRequest,
} from './classic/group-events.ts'
import { groupFrom, groupTombstone } from './classic/group-record.ts'
import { NO_ASSIGNMENT, refuseWaiting, type Surroundings } from './classic/group-step.ts'
import { admitCommit } from './classic/members.ts'
import { refuseRequest, step } from './classic/step.ts'
import type { Committer, GroupKind, GroupSummary } from './group-kind.ts'
import type { GroupReporter } from './members/group-reporter.ts'
import { encoded } from './records/encoded.ts'
import type { GroupRules } from './rules.ts'

export interface ClassicGroupsOptions {
  readonly world: Pick<World, 'clock' | 'checksState'>
  readonly settings: BrokerSettings
  readonly rules: GroupRules
  readonly log: ShardLog
  readonly reporter: GroupReporter
  /** Whether the group has committed offsets. If so, it exists even without members. */
  readonly hasOffsets: (groupId: string) => boolean
}

interface Served {
  group: ClassicGroup
  readonly timers: Map<string, Timer>
}

export class ClassicGroups implements GroupKind {
  readonly #options: ClassicGroupsOptions
  readonly #groups = new Map<string, Served>()
  /** The callbacks of pending requests, by token. */
  readonly #waiting = new Map<number, (answer: Answer) => void>()
  #nextToken = 1
  /** Responses that are ready to be sent. */
  readonly #responses = new Fifo<() => void>()
  #isResponding = false
  #isWriting = false
  /** Whether all loaded records are committed. */
  #isSettled = false
  #isOver = false

  constructor(options: ClassicGroupsOptions) {
    this.#options = options
  }

  join(groupId: string, request: JoinRequest, answered: (answer: JoinAnswer) => void): void {
    this.#take(groupId, { type: 'join', token: this.#await(answered), request })
  }

  sync(groupId: string, request: SyncRequest, answered: (answer: SyncAnswer) => void): void {
    const respond = (answer: SyncAnswer): void => this.#respondWhenCommitted(answer, answered)
    this.#take(groupId, { type: 'sync', token: this.#await(respond), request })
  }

  heartbeat(groupId: string, request: HeartbeatRequest, answered: (answer: HeartbeatAnswer) => void): void {
    this.#take(groupId, { type: 'heartbeat', token: this.#await(answered), request })
  }

  /** The error of a member is final for an admin client, so it waits until the state that it follows from is committed. */
  leave(groupId: string, members: readonly LeavingMember[], answered: (answer: LeaveAnswer) => void): void {
    const respond = (answer: LeaveAnswer): void => {
      if (answer.members.every(({ error }) => error === errorCode.NONE)) return answered(answer)
      this.#options.log.whenCommitted((error) =>
        answered(error === errorCode.NONE ? answer : { ...answer, error, members: [] }),
      )
    }
    this.#take(groupId, { type: 'leave', token: this.#await(respond), members })
  }

  /** Called after an upgrade to the consumer protocol. Members with a pending request must rejoin. */
  handedOver(groupId: string, { members }: ClassicGroup): void {
    const waiting = [...members.values()]
    this.#perform(
      groupId,
      waiting.flatMap((member) => refuseWaiting(member, errorCode.REBALANCE_IN_PROGRESS)),
    )
    this.#respond()
  }

  /** Takes over a downgraded group, whose record has already been written. */
  takeOver(groupId: string, group: ClassicGroup): void {
    this.#groups.get(groupId)!.group = group
    this.#take(groupId, { type: 'started' })
  }

  /** Returns undefined if the group has never had members, or was deleted. */
  get(groupId: string): ClassicGroup | undefined {
    return this.#groups.get(groupId)?.group
  }

  has(groupId: string): boolean {
    return this.#groups.has(groupId)
  }

  ids(): IterableIterator<string> {
    return this.#groups.keys()
  }

  summaryOf(groupId: string): GroupSummary {
    return { groupType: 'classic', ...summarizeGroup(this.get(groupId)!) }
  }

  tombstonesOf(groupId: string): readonly GroupRecordInput[] | undefined {
    return this.get(groupId)?.phase.kind === 'empty' ? [groupTombstone(groupId)] : undefined
  }

  /** Each group is also checked with its timers after each of its steps. */
  check(): void {
    for (const { group } of this.#groups.values()) group.members.check()
  }

  checkBetweenEvents(): void {
    assert(this.#responses.size === 0 && !this.#isResponding, 'responses are sent in the event that decides them')
    assert(!this.#isWriting, 'a write is applied within its event')
  }

  checkStopped(): void {
    assert(this.#isOver, 'a shard that has stopped takes no more steps')
    assert(this.#responses.size === 0 || this.#isResponding, 'a shard that stops sends its last responses')
  }

  /** Applies a GroupMetadata record, or its tombstone if `metadata` is null. Its bytes are borrowed. */
  apply(groupId: string, metadata: LoadedMetadata | null): void {
    // A record that this class writes describes state that it already has.
    if (this.#isWriting) return
    this.#forget(groupId)
    if (metadata !== null) this.#groups.set(groupId, { group: groupFrom(metadata), timers: new Map() })
  }

  started(): void {
    for (const groupId of [...this.#groups.keys()]) this.#take(groupId, { type: 'started' })
  }

  stopped(): void {
    this.#isOver = true
    for (const [groupId, { group }] of [...this.#groups]) {
      this.#perform(groupId, step(group, { type: 'stopped' }, this.#around()).effects)
      this.#forget(groupId)
    }
    assert(this.#waiting.size === 0 && this.#groups.size === 0, 'a shard that stops responds to all waiting members')
    this.#respond()
  }

  commitProblem(groupId: string, committer: Committer): ErrorCode | undefined {
    const served = this.#groups.get(groupId)
    assert(served !== undefined, 'a commit is validated only against an existing group')
    const { error, effects } = admitCommit(served.group, committer, this.#around())
    this.#perform(groupId, effects)
    return error === errorCode.NONE ? undefined : error
  }

  /**
   * Unused offsets of an active group can be deleted only if its members are consumers, because other subscriptions are
   * opaque.
   */
  deletionProblem(groupId: string): ErrorCode | undefined {
    const group = this.get(groupId)
    const isInUse = group !== undefined && group.phase.kind !== 'empty' && group.protocolType !== CONSUMERS
    return isInUse ? errorCode.NON_EMPTY_GROUP : undefined
  }

  isSubscribed(groupId: string, topic: string): boolean {
    const group = this.get(groupId)
    return group !== undefined && isSubscribed(group, topic)
  }

  retainedSinceMs(groupId: string, committedMs: number): number | undefined {
    const group = this.get(groupId)
    if (group === undefined || group.protocolType === null) return committedMs
    if (group.phase.kind === 'empty') return group.sinceMs < 0 ? committedMs : group.sinceMs
    return group.phase.kind === 'stable' && group.protocolType === CONSUMERS ? committedMs : undefined
  }

  deleteIfEmpty(groupId: string): boolean {
    const group = this.get(groupId)
    if (group?.phase.kind !== 'empty' || group.expected.size > 0) return false
    return this.#options.log.write(encoded([groupTombstone(groupId)]), () => undefined)
  }

  /**
   * Delays an assignment until the loaded records are committed. The previous coordinator may have failed before it
   * committed them, and another failover could then lose an assignment that a member already uses.
   */
  #respondWhenCommitted(answer: SyncAnswer, answered: (answer: SyncAnswer) => void): void {
    const { rules, log } = this.#options
    if (this.#isSettled || answer.error !== errorCode.NONE || !rules.tellsCommittedOnly) return answered(answer)
    log.whenCommitted((error) => {
      this.#isSettled ||= error === errorCode.NONE
      answered(error === errorCode.NONE ? answer : { ...answer, error, assignment: NO_ASSIGNMENT })
    })
  }

  /** The state machine responds to each request with the matching kind of response. */
  #await<A extends Answer>(answered: (answer: A) => void): number {
    const token = this.#nextToken++
    this.#waiting.set(token, answered as (answer: Answer) => void)
    return token
  }

  #take(groupId: string, event: GroupEvent): void {
    this.#step(groupId, event)
    this.#respond()
  }

  /** A request that a response starts only adds to the queue, so the stack does not grow with the group. */
  #respond(): void {
    if (this.#isResponding) return
    this.#isResponding = true
    while (this.#responses.size > 0) this.#responses.shift()!()
    this.#isResponding = false
  }

  #step(groupId: string, event: GroupEvent): void {
    if (this.#isOver) {
      if ('token' in event) this.#perform(groupId, [refuseRequest(event, errorCode.NOT_COORDINATOR)])
      return
    }
    const around = this.#around()
    const served = this.#groups.get(groupId)
    const before = served?.group ?? (this.#options.hasOffsets(groupId) ? emptyGroup(around.nowMs) : undefined)
    const { group, effects } = step(before, event, around)
    if (served !== undefined && group !== undefined) served.group = group
    else if (group !== undefined && group !== before) this.#groups.set(groupId, { group, timers: new Map() })
    this.#perform(groupId, effects)
    if (this.#options.world.checksState) this.#checkGroup(groupId)
  }

  #checkGroup(groupId: string): void {
    const served = this.#groups.get(groupId)
    if (served === undefined || this.#isOver) return
    checkGroup(served.group, (timer) => isPending(served.timers.get(timerKey(timer))), served.timers.size)
    let held = 0
    for (const { group } of this.#groups.values()) {
      for (const { joining, syncing } of group.members.values())
        held += Number(joining !== undefined) + Number(syncing !== undefined)
    }
    assert(this.#waiting.size === held, 'each request without a response is a JoinGroup or SyncGroup of a member')
  }

  #around(): Surroundings {
    const { world, settings, rules } = this.#options
    return {
      rules,
      nowMs: world.clock.wallMs(),
      sizeMax: settings.value('group.max.size'),
      expectedMax: settings.value('internal.group.pending.members'),
      newMemberTimeoutMs: settings.value('internal.group.new.member.timeout.ms'),
      initialDelayMs: Math.max(0, settings.value('group.initial.rebalance.delay.ms')),
    }
  }

  #perform(groupId: string, effects: readonly GroupEffect[]): void {
    for (const effect of effects) {
      switch (effect.type) {
        case 'answer': {
          const answered = this.#waiting.get(effect.token)
          assert(answered !== undefined, 'a request is answered once')
          this.#waiting.delete(effect.token)
          this.#responses.push(() => answered(effect.answer))
          break
        }
        case 'write':
          this.#write(groupId, effect)
          break
        case 'report':
          this.#options.reporter.report(groupId, effect.change)
          break
        case 'set-timer':
          this.#setTimer(groupId, effect.timer, effect.delayMs)
          break
        case 'cancel-timer':
          this.#cancelTimer(groupId, effect.timer)
      }
    }
  }

  #write(groupId: string, { write, metadata }: Extract<GroupEffect, { readonly type: 'write' }>): void {
    const records = encoded([{ type: 'GroupMetadata', key: { group: groupId }, value: metadata }])
    const served = this.#groups.get(groupId)
    this.#isWriting = true
    this.#options.log.write(records, (error) => {
      this.#isSettled ||= error === errorCode.NONE
      this.#options.reporter.written(groupId, error)
      // The group may have been deleted and created again, and then it reuses the generations.
      if (this.#groups.get(groupId) === served) this.#take(groupId, { type: 'written', write, error })
    })
    this.#isWriting = false
    if (write.reason === 'assigned') this.#options.reporter.enter(groupId, 'assignment-uncommitted')
  }

  #setTimer(groupId: string, timer: GroupTimer, delayMs: number): void {
    const timers = this.#groups.get(groupId)?.timers
    if (timers === undefined || this.#isOver) return
    const key = timerKey(timer)
    timers.get(key)?.cancel()
    const fire = (): void => {
      assert(this.#groups.get(groupId)?.timers === timers, 'the timers of a group end with it')
      timers.delete(key)
      this.#take(groupId, { type: 'timeout', timer })
    }
    timers.set(key, this.#options.world.clock.setTimer(Math.max(0, delayMs) * 1000, fire))
  }

  #cancelTimer(groupId: string, timer: GroupTimer): void {
    const timers = this.#groups.get(groupId)?.timers
    timers?.get(timerKey(timer))?.cancel()
    timers?.delete(timerKey(timer))
  }

  /** Drops a group that was deleted or is no longer coordinated here. */
  #forget(groupId: string): void {
    for (const timer of this.#groups.get(groupId)?.timers.values() ?? []) timer.cancel()
    this.#groups.delete(groupId)
  }
}

function timerKey(timer: GroupTimer): string {
  return typeof timer === 'string' ? timer : `member ${timer.memberId}`
}
