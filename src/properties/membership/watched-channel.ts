/** The real channel to the controller, whose attempts wait until a command ends them. It checks how each request is retried. */

import { ControllerChannel, type PoolUse, RETRY_US } from '../../broker/membership/controller-channel.ts'
import type { QuorumListener } from '../../broker/quorum/quorum.ts'
import type { Api } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { NEEDLESS_BELOW } from '../../sim/model/tolerance.ts'
import type { Peers } from '../../wire/peers.ts'
import type { World } from '../../world/world.ts'
import type { ManualClock } from '../harness/manual-clock.ts'
import { lookUp } from '../harness/present.ts'
import { type Context, ensure } from '../harness/property.ts'
import { pauseRange, SOON_US } from '../harness/soon.ts'

export const NODE = 1
const ATTEMPT_MS = 200
const RETRY = pauseRange(RETRY_US)
/** A larger forwarded request has a connection of its own from the start. */
export const QUICK_BYTES_MAX = 2048

interface Request {
  readonly api: Api
  readonly untilUs: number
  attempt: Attempt | undefined
  /** The next attempt belongs between these times, unless one is in flight. */
  earliestUs: number
  dueUs: number
  sent: number
  unansweredUs: number
  response?: object
}

export interface Attempt {
  readonly to: number
  readonly api: Api
  readonly body: object
  readonly sentUs: number
  end(response: { readonly errorCode: number } | undefined, wasSent?: boolean): void
}

export class WatchedChannel {
  readonly attempts = new Set<Attempt>()
  readonly #clock: ManualClock
  readonly #context: Context
  readonly #channel: ControllerChannel
  /** By their bodies. */
  readonly #requests = new Map<object, Request>()
  readonly #leader = { leaderId: 2, epoch: 1 }
  readonly #listeners: QuorumListener[] = []
  #closedUs = Infinity

  constructor(world: World & { readonly clock: ManualClock }, context: Context) {
    const createPool = (connection: PoolUse) =>
      ({
        request: ({ port }, _api, body, timeoutMs, done) => {
          const attempt = this.#attempt(port, body(0), (response, sent) => {
            timer.cancel()
            done((response ? undefined : { sent }) as never, response as never)
          })
          const timer = world.clock.setTimer(timeoutMs * 1000, () => attempt.end(undefined))
          this.#checkConnection(attempt, connection, timeoutMs)
        },
        close: () => undefined,
      }) as Peers
    this.#clock = world.clock
    this.#context = context
    this.#channel = new ControllerChannel({
      world,
      nodeId: NODE,
      createPool,
      attemptMs: ATTEMPT_MS,
      quorum: { leader: this.#leader, listen: (listener) => this.#listeners.push(listener) },
      addressOf: (id) => (id < 0 ? undefined : { host: 'controller', port: id }),
      callLocally: (_api, body, done) => this.#attempt(NODE, body, (response) => done(response as never)),
    })
  }

  readonly request: ControllerChannel['request'] = (api, body, timeoutMs, done) => {
    const { nowUs } = this.#clock
    const request: Request = {
      api,
      untilUs: nowUs + timeoutMs * 1000,
      attempt: undefined,
      earliestUs: nowUs,
      dueUs: nowUs + SOON_US,
      sent: 0,
      unansweredUs: 0,
    }
    this.#requests.set(body, request)
    this.#channel.request(api, body, timeoutMs, (response, attempts) => {
      ensure(this.#requests.delete(body), `a ${api.name} ends twice`)
      ensure(response === request.response, `a ${api.name} ends with another response than that of its last attempt`)
      ensure(
        response || this.#clock.nowUs >= Math.min(request.untilUs, this.#closedUs),
        `a ${api.name} is given up before its timeout`,
      )
      ensure(attempts === request.sent, `a ${api.name} was sent ${request.sent} times, but reports ${attempts}`)
      done(response, attempts)
    })
  }

  elect(leaderId: number): void {
    for (const request of this.#requests.values()) request.dueUs = this.#dueUs(request)
    this.#leader.leaderId = leaderId
    for (const request of this.#requests.values()) {
      if (leaderId < 0) continue
      if (![undefined, leaderId, NODE].includes(request.attempt?.to)) {
        this.#context.reach('attempt-abandoned')
        this.#ended(request, undefined, true)
      }
      // A new leader need not wait for the backoff.
      request.earliestUs = 0
    }
    for (const listener of this.#listeners) listener.leaderChanged?.(this.#leader)
  }

  /** False if the channel has abandoned the attempt. */
  isAwaited(attempt: Attempt): boolean {
    return this.#requests.get(attempt.body)?.attempt === attempt
  }

  close(): void {
    this.#closedUs = Math.min(this.#closedUs, this.#clock.nowUs)
    this.#channel.close()
  }

  /** Call it when no timer is due. */
  check(): void {
    const { nowUs } = this.#clock
    ensure(this.#channel.pending === this.#requests.size, 'the channel miscounts its pending requests')
    for (const request of this.#requests.values()) {
      ensure(request.response === undefined, `the response to a ${request.api.name} is not passed on`)
      ensure(
        request.attempt !== undefined || nowUs < this.#dueUs(request),
        `a ${request.api.name} is neither sent nor given up`,
      )
    }
  }

  /** Without a leader, a request is retried unseen until it ends. */
  #dueUs({ dueUs, untilUs }: Request): number {
    if (this.#leader.leaderId >= 0) return dueUs
    return Math.max(dueUs, Math.min(this.#clock.nowUs, untilUs, this.#closedUs) + RETRY.mostUs)
  }

  #attempt(to: number, body: object, done: Attempt['end']): Attempt {
    const request = this.#requests.get(body)
    const { nowUs } = this.#clock
    ensure(request && nowUs < Math.min(request.untilUs, this.#closedUs), 'a request is sent after its end')
    const { api } = request
    ensure(request.attempt === undefined && nowUs >= request.earliestUs, `a ${api.name} is repeated too early`)
    ensure(to === this.#leader.leaderId, `a ${api.name} is sent to node ${to}, which does not lead`)
    const end: Attempt['end'] = (response, wasSent = true) => {
      this.attempts.delete(attempt)
      if (request.attempt === attempt) this.#ended(request, response, wasSent)
      done(response, wasSent)
    }
    const attempt = { to, api, body, sentUs: nowUs, end }
    request.attempt = attempt
    this.attempts.add(attempt)
    return attempt
  }

  #checkConnection({ api, body, to }: Attempt, connection: PoolUse, timeoutMs: number): void {
    const { untilUs, unansweredUs } = lookUp(this.#requests, body)
    const { requestData } = body as { readonly requestData?: Uint8Array }
    const isLong =
      requestData !== undefined && (requestData.length > QUICK_BYTES_MAX || unansweredUs >= ATTEMPT_MS * 1000)
    const dueMs = Math.min((untilUs - this.#clock.nowUs) / 1000, isLong ? Infinity : ATTEMPT_MS)
    const isOfSession = api.name === 'BrokerHeartbeat' || api.name === 'BrokerRegistration'
    const expected = isLong ? 'slow' : isOfSession ? 'session' : 'shared'
    ensure(connection === expected && to !== NODE, `a ${api.name} uses the wrong connection`)
    const isInRange = timeoutMs <= dueMs && timeoutMs >= dueMs * (isLong ? 1 : NEEDLESS_BELOW)
    ensure(isInRange, `an attempt of ${api.name} has ${timeoutMs} ms instead of ${dueMs}`)
    if (isLong) this.#context.reach('slow-connection')
  }

  #ended(request: Request, response: { readonly errorCode: number } | undefined, wasSent: boolean): void {
    const { nowUs } = this.#clock
    if (wasSent) request.sent++
    if (wasSent && response === undefined) request.unansweredUs += nowUs - request.attempt!.sentUs
    if (response !== undefined && response.errorCode !== errorCode.NOT_CONTROLLER) request.response = response
    request.attempt = undefined
    request.earliestUs = nowUs + RETRY.leastUs
    request.dueUs = nowUs + RETRY.mostUs
  }
}
