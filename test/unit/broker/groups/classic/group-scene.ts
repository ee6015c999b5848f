/** One group under test: requests go in, and the answers, records and timers that came out are kept. */

import type { ClassicGroup } from '../../../../../src/broker/groups/classic/classic-group.ts'
import type {
  Answer,
  GroupEvent,
  GroupMetadata,
  GroupTimer,
  GroupWrite,
  HeartbeatRequest,
  JoinRequest,
  MemberName,
  SyncRequest,
} from '../../../../../src/broker/groups/classic/group-events.ts'
import type { Surroundings } from '../../../../../src/broker/groups/classic/group-step.ts'
import { step } from '../../../../../src/broker/groups/classic/step.ts'
import { lineOf } from '../../../../../src/broker/groups/members/group-reporter.ts'
import { groupRules } from '../../../../../src/broker/groups/rules.ts'
import { type ErrorCode, errorCode, errorName } from '../../../../../src/protocol/errors.ts'

type AnswerOf<Kind extends Answer['kind']> = Extract<Answer, { readonly kind: Kind }>

export const DELAY_MS = 3000
export const SESSION_MS = 10_000
export const REBALANCE_MS = 60_000

export class GroupScene {
  group: ClassicGroup | undefined
  around: Surroundings
  readonly writes: { readonly write: GroupWrite; readonly metadata: GroupMetadata }[] = []
  /** Delays of the timers that run: by `rebalance`, `sync`, or the id of a member. */
  readonly timers = new Map<string, number>()
  readonly lines: string[] = []
  readonly #answers = new Map<number, Answer>()
  #token = 0

  constructor(around: Partial<Surroundings> = {}) {
    this.around = {
      rules: groupRules,
      nowMs: 1000,
      initialDelayMs: DELAY_MS,
      sizeMax: 10,
      expectedMax: 10_000,
      newMemberTimeoutMs: 300_000,
      ...around,
    }
  }

  /** Its phase and generation: `stable 2`. */
  get state(): string {
    return `${this.group?.phase.kind} ${this.group?.generation}`
  }

  /** Joins; the token is for `answer`. A new member gets the id `id<token>`. */
  join(request: Partial<JoinRequest> = {}): number {
    const token = ++this.#token
    const name = { memberId: '', instanceId: null, freshId: `id${token}` }
    const client = { clientId: 'client', clientHost: '/127.0.0.1' }
    const said = { protocolType: 'consumer', protocols: speaks('range') }
    const timeouts = { sessionTimeoutMs: SESSION_MS, rebalanceTimeoutMs: REBALANCE_MS }
    const can = { canJoinAgain: false, canSkipAssignment: true }
    return this.#ask({ type: 'join', token, request: { ...name, ...client, ...said, ...timeouts, ...can, ...request } })
  }

  /** Asks for the assignment, and brings one where it is given. */
  sync(
    memberId: string,
    request: Partial<SyncRequest> & { readonly parts?: Readonly<Record<string, number>> } = {},
  ): number {
    const { parts = {}, ...others } = request
    const assignments = new Map(Object.entries(parts).map(([id, part]) => [id, Uint8Array.of(part)]))
    const protocol = { protocolType: null, protocol: null }
    const whole = {
      memberId,
      instanceId: null,
      generation: this.group?.generation ?? 0,
      ...protocol,
      assignments,
      ...others,
    }
    return this.#ask({ type: 'sync', token: ++this.#token, request: whole })
  }

  /** The name of the error that a heartbeat is answered with. */
  heartbeat(memberId: string, request: Partial<HeartbeatRequest> = {}): string {
    const whole = { memberId, instanceId: null, generation: this.group?.generation ?? 0, ...request }
    return this.errorOf(this.#ask({ type: 'heartbeat', token: ++this.#token, request: whole }))
  }

  /** The names of the errors, one for each member. */
  leave(...members: readonly MemberName[]): readonly string[] {
    const answer = this.answer(this.#ask({ type: 'leave', token: ++this.#token, members }), 'leave')
    return answer.members.map(({ error }) => errorName(error))
  }

  /** A timer that runs fires. */
  timeOut(timer: GroupTimer): void {
    if (!this.timers.delete(keyOf(timer))) throw new Error(`the timer ${keyOf(timer)} does not run`)
    this.take({ type: 'timeout', timer })
  }

  /** What became of the record that was written last. */
  written(error: ErrorCode = errorCode.NONE): void {
    const { write } = this.writes.at(-1)!
    this.take({ type: 'written', write, error })
  }

  take(event: GroupEvent): void {
    const { group, effects } = step(this.group, event, this.around)
    this.group = group
    for (const effect of effects) {
      if (effect.type === 'write') this.writes.push(effect)
      else if (effect.type === 'set-timer') this.timers.set(keyOf(effect.timer), effect.delayMs)
      else if (effect.type === 'cancel-timer') this.timers.delete(keyOf(effect.timer))
      else if (effect.type === 'report') this.lines.push(...[lineOf(effect.change) ?? []].flat())
      else if (this.#answers.has(effect.token)) throw new Error(`request ${effect.token} is answered twice`)
      else this.#answers.set(effect.token, effect.answer)
    }
  }

  isAnswered(token: number): boolean {
    return this.#answers.has(token)
  }

  answer<Kind extends Answer['kind']>(token: number, kind: Kind): AnswerOf<Kind> {
    const answer = this.#answers.get(token)
    if (answer?.kind !== kind) throw new Error(`request ${token} has the answer ${JSON.stringify(answer)}`)
    return answer as AnswerOf<Kind>
  }

  /** The name of the error of an answer, or `waits`. */
  errorOf(token: number): string {
    const answer = this.#answers.get(token)
    if (answer === undefined) return 'waits'
    return answer.kind === 'leave' ? 'NONE' : errorName(answer.error)
  }

  /** Members `id1`, `id2`, … in a stable generation, `id1` leads; each has its number as its part. */
  static stable(count: number, around: Partial<Surroundings> = {}, request: Partial<JoinRequest> = {}): GroupScene {
    const scene = new GroupScene(around)
    const ids = Array.from({ length: count }, () => `id${scene.join(request)}`)
    scene.timeOut('rebalance')
    while (scene.group?.phase.kind === 'preparing') scene.timeOut('rebalance')
    for (const id of ids.slice(1)) scene.sync(id)
    scene.sync('id1', { parts: Object.fromEntries(ids.map((id, index) => [id, index + 1])) })
    scene.written()
    return scene
  }

  #ask(event: GroupEvent & { readonly token: number }): number {
    this.take(event)
    return event.token
  }
}

/** Protocols of these names, each with a subscription of one byte. */
export function speaks(...names: readonly string[]): JoinRequest['protocols'] {
  return names.map((name) => ({ name, metadata: Uint8Array.of(name.length) }))
}

function keyOf(timer: GroupTimer): string {
  return typeof timer === 'string' ? timer : timer.memberId
}
