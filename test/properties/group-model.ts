/**
 * A group, its members and its coordinator's log: records are committed late, or not in time, or lost with the coordinator;
 * members fall silent, restart, leave, come back as who they were. The laws are watched at every step.
 */

import type { ClassicGroup } from '../../src/broker/groups/classic/classic-group.ts'
import type {
  Answer,
  GroupEffect,
  GroupEvent,
  GroupMetadata,
  GroupTimer,
  GroupWrite,
  LoadedMetadata,
} from '../../src/broker/groups/classic/group-events.ts'
import { groupFrom } from '../../src/broker/groups/classic/group-record.ts'
import type { Surroundings } from '../../src/broker/groups/classic/group-step.ts'
import { admitCommit } from '../../src/broker/groups/classic/members.ts'
import { step } from '../../src/broker/groups/classic/step.ts'
import type { GroupRules } from '../../src/broker/groups/rules.ts'
import { errorCode } from '../../src/protocol/errors.ts'
import { decodeGroupRecord, encodeGroupRecord } from '../../src/protocol/group-records/table.ts'
import { GroupLaws } from './group-laws.ts'
import { type Identity, ModelMember, type Pending } from './group-member.ts'

export interface GroupModelOptions {
  readonly members: number
  /** Every so many-th member is a static one; 0: none. */
  readonly staticEvery: number
  readonly rules: GroupRules
}

/** One thing that happens; numbers are taken modulo what there is to choose from. */
export interface GroupAct {
  readonly kind: GroupActKind
  readonly which: number
  readonly how: number
}

export type GroupActKind = keyof typeof acts

interface Written {
  readonly write: GroupWrite
  readonly metadata: GroupMetadata
  /** Whether the group still waits to hear of it. */
  isAwaited: boolean
}

export class GroupModel {
  readonly laws = new GroupLaws()
  readonly members: readonly ModelMember[]
  /** Earlier lives of members that turned out to be alive. */
  sleepers: ModelMember[] = []
  group: ClassicGroup | undefined
  nowMs = 1_000_000
  readonly #rules: GroupRules
  /** What the coordinator has written; the first `#committed` survive it. */
  #log: Written[] = []
  #committed = 0
  readonly #timers = new Map<string, { readonly atMs: number; readonly timer: GroupTimer }>()
  readonly #sent = new Map<number, Pending & { readonly member: ModelMember }>()
  #nextToken = 1

  constructor({ members, staticEvery, rules }: GroupModelOptions) {
    this.#rules = rules
    const isStatic = (number: number) => staticEvery > 0 && number % staticEvery === 0
    this.members = Array.from({ length: members }, (_, index) => new ModelMember(index + 1, isStatic(index + 1)))
  }

  act({ kind, which, how }: GroupAct): void {
    acts[kind](this, this.members[which % this.members.length]!, how)
  }

  /** The member's next request; one that still waits for an answer does nothing. */
  goOn(member: ModelMember, likes = 1): void {
    if (member.pending !== undefined || member.isOver) return
    const event = member.request(this.#nextToken, likes)
    this.#sent.set(this.#nextToken++, { ...member.pending!, member })
    this.#take(event)
  }

  /** An earlier life of a member wakes up, and goes on as if it had not slept. */
  wake({ past, number, instanceId }: ModelMember, which: number): void {
    this.sleepers = this.sleepers.filter(({ isOver }) => !isOver)
    const identity = past[which % Math.max(1, past.length)]
    if (identity === undefined || identity.generation < 0 || this.sleepers.length > 2) return
    this.sleepers.push(new ModelMember(number, instanceId !== null, identity))
  }

  /** The member gives up on the answer that it waits for, and asks again. */
  loseAnswer(member: ModelMember): void {
    if (member.pending?.kind === 'leave') member.restart()
    member.pending = undefined
  }

  leave(member: ModelMember): void {
    if (member.pending !== undefined || member.memberId === '') return
    const token = this.#nextToken++
    member.pending = { token, as: member.identity, kind: 'leave' }
    this.#sent.set(token, { ...member.pending, member })
    this.#take({ type: 'leave', token, members: [member.identity] })
    member.restart()
  }

  /** Positions are committed by whoever the member is, or was. */
  commit(as: Identity): void {
    if (this.group === undefined || as.generation < 0) return
    const { error, effects } = admitCommit(this.group, { ...as, isTransactional: false }, this.#around)
    if (error === errorCode.NONE) this.laws.trusted(as, 'commits')
    this.#perform(effects)
  }

  /** The oldest record that was not committed is now. */
  commitRecord(): void {
    const written = this.#log[this.#committed]
    if (written === undefined) return
    this.#committed++
    this.#settle(written, errorCode.NONE)
  }

  /** The oldest record that somebody waits for is not committed in time; it may be later. */
  giveUpRecord(): void {
    const written = this.#log.slice(this.#committed).find(({ isAwaited }) => isAwaited)
    if (written !== undefined) this.#settle(written, errorCode.COORDINATOR_NOT_AVAILABLE)
  }

  /** Another broker takes over, with `kept` of the records that were not committed. */
  failOver(kept: number): void {
    const lost = this.#log.filter(({ isAwaited }) => isAwaited)
    for (const written of lost) this.#settle(written, errorCode.NOT_COORDINATOR)
    this.#take({ type: 'stopped' })
    this.#timers.clear()
    this.#log = this.#log.slice(0, this.#committed + (kept % (this.#log.length - this.#committed + 1)))
    this.#committed = this.#log.length
    const last = this.#log.at(-1)
    this.group = last === undefined ? undefined : groupFrom(asLoaded(last.metadata))
    this.#take({ type: 'started' })
  }

  /** Time passes until the next timer, but no further than `maxMs`. */
  passTime(maxMs: number): void {
    const [key, next] = [...this.#timers].reduce<
      readonly [string, { readonly atMs: number; readonly timer?: GroupTimer }]
    >((soonest, each) => (each[1].atMs < soonest[1].atMs ? each : soonest), ['', { atMs: this.nowMs + maxMs }])
    this.nowMs = next.atMs
    this.#timers.delete(key)
    if (next.timer !== undefined) this.#take({ type: 'timeout', timer: next.timer })
  }

  /** Requests that were never answered. */
  get unanswered(): readonly number[] {
    return [...this.#sent.keys()].filter((token) => !this.laws.isAnswered(token))
  }

  get #around(): Surroundings {
    return {
      rules: this.#rules,
      nowMs: this.nowMs,
      initialDelayMs: 3000,
      sizeMax: 100,
      expectedMax: 10_000,
      newMemberTimeoutMs: 300_000,
    }
  }

  #take(event: GroupEvent): void {
    const { group, effects } = step(this.group, event, this.#around)
    this.group = group
    this.#perform(effects)
  }

  #perform(effects: readonly GroupEffect[]): void {
    for (const effect of effects) {
      if (effect.type === 'answer') this.#answer(effect.token, effect.answer)
      else if (effect.type === 'write')
        this.#log.push({ write: effect.write, metadata: effect.metadata, isAwaited: true })
      else if (effect.type === 'cancel-timer') this.#timers.delete(JSON.stringify(effect.timer))
      else if (effect.type === 'set-timer')
        this.#timers.set(JSON.stringify(effect.timer), { atMs: this.nowMs + effect.delayMs, timer: effect.timer })
    }
  }

  #settle(written: Written, error: Extract<GroupEvent, { type: 'written' }>['error']): void {
    if (!written.isAwaited) return
    written.isAwaited = false
    this.#take({ type: 'written', write: written.write, error })
  }

  #answer(token: number, answer: Answer): void {
    this.laws.answered(token)
    const { member, as, kind } = this.#sent.get(token)!
    if (answer.kind !== 'leave' && answer.error === errorCode.NONE) {
      if (answer.kind === 'sync') this.laws.assigned(as, new TextDecoder().decode(answer.assignment))
      if (answer.kind === 'heartbeat') this.laws.trusted(as, 'goes on')
    }
    if (member.pending?.token === token && kind === member.pending.kind) member.hear(answer, token)
  }
}

const acts = {
  goOn: (model: GroupModel, member: ModelMember, how: number) => model.goOn(member, 1 + (how % 8 === 0 ? 1 : 0)),
  loseAnswer: (model: GroupModel, member: ModelMember) => model.loseAnswer(member),
  wake: (model: GroupModel, member: ModelMember, how: number) => model.wake(member, how),
  goOnAsBefore(model: GroupModel, _: ModelMember, how: number) {
    if (model.sleepers.length > 0) model.goOn(model.sleepers[how % model.sleepers.length]!)
  },
  restart: (_: GroupModel, member: ModelMember) => member.restart(),
  leave: (model: GroupModel, member: ModelMember) => model.leave(member),
  commit: (model: GroupModel, member: ModelMember) => model.commit(member.identity),
  commitAsBefore(model: GroupModel, member: ModelMember, how: number) {
    if (member.past.length > 0) model.commit(member.past[how % member.past.length]!)
  },
  commitRecord: (model: GroupModel) => model.commitRecord(),
  giveUpRecord: (model: GroupModel) => model.giveUpRecord(),
  failOver: (model: GroupModel, _: ModelMember, how: number) => model.failOver(how),
  passTime: (model: GroupModel, _: ModelMember, how: number) => model.passTime(how * 50),
}

/** What the next coordinator reads. */
function asLoaded(metadata: GroupMetadata): LoadedMetadata {
  const { key, value } = encodeGroupRecord({ type: 'GroupMetadata', key: { group: 'g' }, value: metadata })
  const record = decodeGroupRecord(key, value)
  if (record?.type !== 'GroupMetadata' || record.value === null) throw new Error('a group is read as it was written')
  return record.value
}
