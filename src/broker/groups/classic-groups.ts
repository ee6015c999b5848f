/**
 * The classic groups of one partition of `__consumer_offsets`: takes their steps, and carries out what these ask for.
 *
 * Steps of all groups happen one after the other: an answer may bring the next request at once, which then waits until the
 * effects before it are done. What is decided is in `classic/`.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { GroupRecordInput } from '../../protocol/group-records/table.ts'
import { assert } from '../../world/assert.ts'
import type { Timer } from '../../world/clock.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { ShardLog } from '../coordinator/shard.ts'
import { type ClassicGroup, emptyGroup } from './classic/classic-group.ts'
import { isSubscribed } from './classic/group-description.ts'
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
import { groupFrom } from './classic/group-record.ts'
import { NO_ASSIGNMENT, refuseWaiting, type Surroundings } from './classic/group-step.ts'
import { admitCommit } from './classic/members.ts'
import { refuseRequest, step } from './classic/step.ts'
import { encoded } from './encoded.ts'
import type { GroupLines } from './group-lines.ts'
import type { Committer, GroupMembers } from './group-members.ts'
import type { GroupRules } from './rules.ts'

export interface ClassicGroupsOptions {
  readonly world: Pick<World, 'clock'>
  readonly settings: BrokerSettings
  readonly rules: GroupRules
  readonly log: ShardLog
  readonly lines: GroupLines
  /** Whether a group has committed offsets: that makes it a group without members. */
  readonly hasOffsets: (groupId: string) => boolean
}

interface Served {
  group: ClassicGroup
  readonly timers: Map<string, Timer>
}

export class ClassicGroups implements GroupMembers {
  readonly #options: ClassicGroupsOptions
  readonly #groups = new Map<string, Served>()
  /** Who waits for an answer, by token. */
  readonly #waiting = new Map<number, (answer: Answer) => void>()
  #nextToken = 1
  /** Steps that have come due while the effects of another one were carried out. */
  readonly #due: (() => void)[] = []
  #isBusy = false
  #isWriting = false
  /** Whether everything is committed that was loaded. */
  #isSettled = false
  #isOver = false

  constructor(options: ClassicGroupsOptions) {
    this.#options = options
  }

  join(groupId: string, request: JoinRequest, answered: (answer: JoinAnswer) => void): void {
    this.#take(groupId, { type: 'join', token: this.#await(answered), request })
  }

  sync(groupId: string, request: SyncRequest, answered: (answer: SyncAnswer) => void): void {
    const told = (answer: SyncAnswer): void => this.#tellCommitted(answer, answered)
    this.#take(groupId, { type: 'sync', token: this.#await(told), request })
  }

  heartbeat(groupId: string, request: HeartbeatRequest, answered: (answer: HeartbeatAnswer) => void): void {
    this.#take(groupId, { type: 'heartbeat', token: this.#await(answered), request })
  }

  leave(groupId: string, members: readonly LeavingMember[], answered: (answer: LeaveAnswer) => void): void {
    this.#take(groupId, { type: 'leave', token: this.#await(answered), members })
  }

  /** Does something once the step that is under way, if one is, has been carried out. */
  inTurn(act: () => void): void {
    this.#due.push(act)
    if (this.#isBusy) return
    this.#isBusy = true
    for (let next = this.#due.shift(); next !== undefined; next = this.#due.shift()) next()
    this.#isBusy = false
  }

  /** The group speaks the new protocol from now on: who waits in it joins again. */
  handedOver(groupId: string, { members }: ClassicGroup): void {
    const waiting = [...members.values()]
    this.#perform(
      groupId,
      waiting.flatMap((member) => refuseWaiting(member, errorCode.REBALANCE_IN_PROGRESS)),
    )
  }

  /** A group that spoke the new protocol until now, and is on record as a classic one. */
  takeOver(groupId: string, group: ClassicGroup): void {
    this.#groups.get(groupId)!.group = group
    this.#take(groupId, { type: 'started' })
  }

  /** The group as it is now; undefined where it has and had no members. */
  get(groupId: string): ClassicGroup | undefined {
    return this.#groups.get(groupId)?.group
  }

  has(groupId: string): boolean {
    return this.#groups.has(groupId)
  }

  ids(): IterableIterator<string> {
    return this.#groups.keys()
  }

  /** Applies a record of a group's metadata; null: it is gone. Its bytes are borrowed. */
  apply(groupId: string, metadata: LoadedMetadata | null): void {
    // What is written here is known already.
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
  }

  commitProblem(groupId: string, committer: Committer): ErrorCode | undefined {
    const served = this.#groups.get(groupId)
    assert(served !== undefined, 'whether somebody may commit is asked of a group that is there')
    const { error, effects } = admitCommit(served.group, { ...committer, isTransactional: false }, this.#around())
    this.#perform(groupId, effects)
    return error === errorCode.NONE ? undefined : error
  }

  /** Offsets of consumers that are not in use can be deleted while the group is; nothing is known of other types. */
  deletionProblem(groupId: string): ErrorCode | undefined {
    const group = this.get(groupId)
    const isInUse = group !== undefined && group.phase.kind !== 'empty' && group.protocolType !== 'consumer'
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
    return group.phase.kind === 'stable' && group.protocolType === 'consumer' ? committedMs : undefined
  }

  deleteIfEmpty(groupId: string): boolean {
    const group = this.get(groupId)
    if (group?.phase.kind !== 'empty' || group.expected.size > 0) return false
    return this.#options.log.write(encoded([groupTombstone(groupId)]), () => undefined)
  }

  /**
   * What was loaded may have been written by a coordinator that fell before it was committed. The next one could know nothing of it:
   * nobody begins with partitions on that account.
   */
  #tellCommitted(answer: SyncAnswer, answered: (answer: SyncAnswer) => void): void {
    const { rules, log } = this.#options
    if (this.#isSettled || answer.error !== errorCode.NONE || !rules.tellsCommittedOnly) return answered(answer)
    log.whenCommitted((error) => {
      this.#isSettled ||= error === errorCode.NONE
      answered(error === errorCode.NONE ? answer : { ...answer, error, assignment: NO_ASSIGNMENT })
    })
  }

  /** An answer is of the kind of its request. */
  #await<A extends Answer>(answered: (answer: A) => void): number {
    const token = this.#nextToken++
    this.#waiting.set(token, answered as (answer: Answer) => void)
    return token
  }

  #take(groupId: string, event: GroupEvent): void {
    this.inTurn(() => this.#step(groupId, event))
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
  }

  #around(): Surroundings {
    const { world, settings, rules } = this.#options
    return {
      rules,
      nowMs: world.clock.wallMs(),
      sizeMax: settings.value('group.max.size'),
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
          answered(effect.answer)
          break
        }
        case 'write':
          this.#write(groupId, effect)
          break
        case 'log':
          this.#options.lines.info(groupId, effect.message)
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
    this.#isWriting = true
    this.#options.log.write(records, (error) => {
      this.#isSettled ||= error === errorCode.NONE
      this.#options.lines.written(groupId, error)
      this.#take(groupId, { type: 'written', write, error })
    })
    this.#isWriting = false
  }

  #setTimer(groupId: string, timer: GroupTimer, delayMs: number): void {
    const timers = this.#groups.get(groupId)?.timers
    if (timers === undefined || this.#isOver) return
    const key = keyOf(timer)
    timers.get(key)?.cancel()
    const fire = (): void => {
      timers.delete(key)
      this.#take(groupId, { type: 'timeout', timer })
    }
    timers.set(key, this.#options.world.clock.setTimer(Math.max(0, delayMs) * 1000, fire))
  }

  #cancelTimer(groupId: string, timer: GroupTimer): void {
    const timers = this.#groups.get(groupId)?.timers
    timers?.get(keyOf(timer))?.cancel()
    timers?.delete(keyOf(timer))
  }

  /** The group is gone, or not served here any more. */
  #forget(groupId: string): void {
    for (const timer of this.#groups.get(groupId)?.timers.values() ?? []) timer.cancel()
    this.#groups.delete(groupId)
  }
}

/** The record that deletes a group. */
export function groupTombstone(groupId: string): GroupRecordInput {
  return { type: 'GroupMetadata', key: { group: groupId }, value: null }
}

function keyOf(timer: GroupTimer): string {
  return typeof timer === 'string' ? timer : `member ${timer.memberId}`
}
