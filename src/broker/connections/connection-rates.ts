/**
 * Limits the rate of new connections, before `admission.ts` limits their number (KIP-612).
 *
 * A connection over the quota of its address is held unread and then closed, which slows a client that reconnects at once. A
 * connection over `max.connection.creation.rate`, of the broker or of its listener, waits unread and is then served. Later ones
 * on that listener queue behind it, as they do in Kafka's accept backlog.
 */

import type { Timer } from '../../world/clock.ts'
import type { Services } from '../handlers/services.ts'
import { RateWindow, windowShapeOf } from '../quotas/rate-window.ts'
import { type ListenerLimits, UNLIMITED } from './listener-limits.ts'

const RATE = 'max.connection.creation.rate'
/** Further connections over the quota of their address are closed at once. */
const HELD_MAX = 1000

/** What happens to a connection. It gets one of these calls, at once or later, unless it leaves before. */
export interface RateOutcomes<C> {
  pass(connection: C): void
  reject(connection: C, why: string): void
}

/** The state of one listener. */
interface Backlog<C> {
  readonly listener: string
  readonly opened: RateWindow
  readonly waiting: Set<C>
  /** When it fires, the first waiting connection passes. */
  delay: Timer | undefined
}

type Needs = Pick<Services, 'world' | 'settings' | 'quotas' | 'addressQuotas'>

/** There is one for each kind of listener. `C` is the type of a connection. */
export class ConnectionRates<C> {
  readonly #services: Needs
  readonly #limits: ListenerLimits
  readonly #outcomes: RateOutcomes<C>
  readonly #opened: RateWindow
  readonly #backlogs = new Map<string, Backlog<C>>()
  readonly #held = new Map<C, Timer>()

  constructor(services: Needs, limits: ListenerLimits, outcomes: RateOutcomes<C>) {
    this.#services = services
    this.#limits = limits
    this.#outcomes = outcomes
    this.#opened = new RateWindow(windowShapeOf(services.settings))
  }

  /** Decides about a new connection. Returns true if its outcome comes later, so that it must not be read yet. */
  arrive(connection: C, listener: string, host: string): boolean {
    const { settings, addressQuotas } = this.#services
    const heldMs = this.#limits.kind === 'broker' ? addressQuotas.admit(host) : 0
    if (heldMs > 0) return this.#hold(connection, heldMs)
    const backlog = this.#backlogOf(listener)
    if (backlog.waiting.size < settings.value('socket.listen.backlog.size')) backlog.waiting.add(connection)
    else this.#outcomes.reject(connection, `${RATE} is exceeded, and the backlog is full`)
    this.#advance(backlog)
    return backlog.waiting.has(connection)
  }

  /** Forgets a closed connection. */
  leave(connection: C): void {
    this.#held.get(connection)?.cancel()
    this.#held.delete(connection)
    for (const { waiting } of this.#backlogs.values()) waiting.delete(connection)
  }

  /** Lets no further waiting connection pass. */
  stop(): void {
    for (const { delay } of this.#backlogs.values()) delay?.cancel()
  }

  #hold(connection: C, heldMs: number): boolean {
    const reject = (): void =>
      this.#outcomes.reject(connection, 'the address has exceeded its connection_creation_rate')
    if (this.#held.size < HELD_MAX)
      this.#held.set(connection, this.#services.world.clock.setTimer(heldMs * 1000, reject))
    else reject()
    return this.#held.has(connection)
  }

  #backlogOf(listener: string): Backlog<C> {
    if (!this.#backlogs.has(listener)) {
      const opened = new RateWindow(windowShapeOf(this.#services.settings))
      this.#backlogs.set(listener, { listener, opened, waiting: new Set(), delay: undefined })
    }
    return this.#backlogs.get(listener)!
  }

  #advance(backlog: Backlog<C>): void {
    while (backlog.delay === undefined && backlog.waiting.size > 0) {
      const delayMs = this.#count(backlog)
      if (delayMs === 0) this.#passFirst(backlog)
      else backlog.delay = this.#services.world.clock.setTimer(delayMs * 1000, () => this.#endDelay(backlog))
    }
  }

  #endDelay(backlog: Backlog<C>): void {
    backlog.delay = undefined
    this.#passFirst(backlog)
    this.#advance(backlog)
  }

  #passFirst({ waiting }: Backlog<C>): void {
    const [first] = waiting
    if (first === undefined) return
    waiting.delete(first)
    this.#outcomes.pass(first)
  }

  /** Counts a connection against the limits of its listener and the broker, and returns how many ms it must wait. */
  #count({ listener, opened }: Backlog<C>): number {
    const limits = this.#limits
    return Math.max(
      this.#delayMs(this.#opened, limits.shared(listener, RATE)),
      this.#delayMs(opened, limits.own(listener, RATE)),
    )
  }

  #delayMs(opened: RateWindow, perSecond: number): number {
    if (perSecond === UNLIMITED) return 0
    const { world, settings, quotas } = this.#services
    const nowMs = Math.floor(world.clock.monotonicUs() / 1000)
    opened.add(1, nowMs)
    const neededMs = quotas.rules.throttleMs(opened.amount(nowMs), opened.durationMs(nowMs), perSecond)
    return quotas.rules.connectionDelayMs(neededMs, windowShapeOf(settings).sampleMs)
  }
}
