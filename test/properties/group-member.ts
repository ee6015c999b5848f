/** A consumer of the model: it joins, asks for its assignment, sends heartbeats, and joins again when it is asked to. */

import type { Answer, GroupEvent } from '../../src/broker/groups/classic/group-events.ts'
import { type ErrorCode, errorCode } from '../../src/protocol/errors.ts'

/** As whom a request is sent. */
export interface Identity {
  readonly memberId: string
  readonly instanceId: string | null
  readonly generation: number
}

export interface Pending {
  readonly token: number
  readonly as: Identity
  readonly kind: 'join' | 'sync' | 'heartbeat' | 'leave'
}

const SESSION_MS = 10_000
const REBALANCE_MS = 30_000
const text = new TextEncoder()

export class ModelMember {
  readonly number: number
  readonly instanceId: string | null
  /** What it asks for next. */
  wants: 'join' | 'sync' | 'heartbeat' = 'join'
  pending: Pending | undefined
  memberId = ''
  generation = -1
  /** What it has sent as before, and could send again after a long sleep. */
  readonly past: Identity[] = []
  /** A process that was taken for dead, and goes on; it ends when it is notified. */
  readonly #isSleeper: boolean
  isOver = false
  #assignments = new Map<string, Uint8Array>()

  constructor(number: number, isStatic: boolean, past?: Identity) {
    this.number = number
    this.instanceId = isStatic ? `instance-${number}` : null
    this.#isSleeper = past !== undefined
    if (past !== undefined) Object.assign(this, { ...past, wants: 'heartbeat' })
  }

  get identity(): Identity {
    return { memberId: this.memberId, instanceId: this.instanceId, generation: this.generation }
  }

  /** Its process ends, and another one begins. */
  restart(): void {
    this.past.push(this.identity)
    Object.assign(this, { wants: 'join', pending: undefined, memberId: '', generation: -1 })
  }

  /** The next request. `likes` is what its subscription says. */
  request(token: number, likes: number): GroupEvent {
    const { memberId, instanceId, generation } = this
    this.pending = { token, as: this.identity, kind: this.wants }
    switch (this.wants) {
      case 'heartbeat':
        return { type: 'heartbeat', token, request: { memberId, instanceId, generation } }
      case 'sync': {
        const protocol = { protocolType: 'consumer', protocol: null }
        const request = { memberId, instanceId, generation, ...protocol, assignments: this.#assignments }
        return { type: 'sync', token, request }
      }
      case 'join': {
        const protocols = [{ name: 'range', metadata: Uint8Array.of(likes) }]
        const said = {
          protocolType: 'consumer',
          protocols,
          sessionTimeoutMs: SESSION_MS,
          rebalanceTimeoutMs: REBALANCE_MS,
        }
        const client = { clientId: `c${this.number}`, clientHost: '/127.0.0.1', freshId: `${this.number}:${token}` }
        const canJoinAgain = this.number % 3 !== 0
        const can = { canJoinAgain, canSkipAssignment: this.number % 2 === 0 }
        return { type: 'join', token, request: { memberId, instanceId, ...said, ...client, ...can } }
      }
    }
  }

  /** Goes on with an answer, as clients do. `assignment` is the number of the one that it makes if it leads. */
  hear(answer: Answer, assignment: number): void {
    this.pending = undefined
    if (answer.kind === 'leave') return
    if (answer.error !== errorCode.NONE) return this.#refused(answer.error, answer)
    if (answer.kind === 'join') {
      this.memberId = answer.memberId
      this.generation = answer.generation
      const parts = answer.members.map(
        ({ memberId }) => [memberId, `${answer.generation}/${assignment}/${memberId}`] as const,
      )
      this.#assignments = new Map(parts.map(([id, part]) => [id, text.encode(part)]))
      this.wants = 'sync'
    } else if (answer.kind === 'sync') this.wants = 'heartbeat'
  }

  #refused(error: ErrorCode, answer: Answer): void {
    this.wants = 'join'
    if (error === errorCode.MEMBER_ID_REQUIRED && answer.kind === 'join') this.memberId = answer.memberId
    const isStranger = error === errorCode.UNKNOWN_MEMBER_ID || error === errorCode.FENCED_INSTANCE_ID
    if (isStranger || error === errorCode.ILLEGAL_GENERATION) this.past.push(this.identity)
    if (isStranger) this.memberId = ''
    this.isOver = isStranger && this.#isSleeper
  }
}
