/**
 * Tracks each broker's last heartbeat and metadata offset. This is soft state that lasts for one term of the active
 * controller. Times are monotonic microseconds.
 *
 * A session belongs to one registration, so a heartbeat from an earlier one does not extend it. A new active controller
 * gives every unfenced broker a full session, because it does not know when their last heartbeats were (KIP-631).
 */

import { assert } from '../../world/assert.ts'

interface Session {
  readonly epoch: number
  lastContactUs: number
  /** How many of its heartbeats wait behind other work, or for a commit. */
  waiting: number
  /** The last metadata offset that the broker reported as applied, or −1. */
  metadataOffset: number
  /** The offset that other brokers must apply before this one may stop. −1 outside a controlled shutdown. */
  shutdownOffset: number
}

export interface Expired {
  readonly brokerId: number
  readonly epoch: number
  readonly lastContactUs: number
}

export class BrokerSessions {
  readonly #timeoutUs: number
  readonly #byBroker = new Map<number, Session>()

  constructor(timeoutUs: number) {
    this.#timeoutUs = timeoutUs
  }

  get size(): number {
    return this.#byBroker.size
  }

  /** Starts or extends the session of a registration. */
  touch(brokerId: number, epoch: number, nowUs: number): void {
    if (this.renew(brokerId, epoch, nowUs)) return
    this.#byBroker.set(brokerId, { epoch, lastContactUs: nowUs, waiting: 0, metadataOffset: -1, shutdownOffset: -1 })
  }

  /** Extends the session of a registration, and returns whether it has one. */
  renew(brokerId: number, epoch: number, nowUs: number): boolean {
    const session = this.#byBroker.get(brokerId)
    if (session?.epoch !== epoch) return false
    session.lastContactUs = nowUs
    return true
  }

  /** Extends the session of a registration whose heartbeat has arrived. Call the result when the wait is over. */
  noteWaiting(brokerId: number, epoch: number, nowUs: number): (() => void) | undefined {
    if (!this.renew(brokerId, epoch, nowUs)) return undefined
    const session = this.#byBroker.get(brokerId)!
    session.waiting++
    return () => void session.waiting--
  }

  /** A broker that waits for the response to a heartbeat sends no other, so its silence means nothing. */
  renewWaiting(nowUs: number): void {
    for (const session of this.#byBroker.values()) if (session.waiting > 0) session.lastContactUs = nowUs
  }

  /** Whether this registration has sent a heartbeat in this term and within the session timeout. */
  isAlive(brokerId: number, epoch: number, nowUs: number): boolean {
    const session = this.#byBroker.get(brokerId)
    if (session?.epoch !== epoch || session.metadataOffset < 0) return false
    return nowUs <= session.lastContactUs + this.#timeoutUs
  }

  /** The expired sessions, with their broker epochs. */
  expired(nowUs: number): readonly Expired[] {
    return [...this.#byBroker].flatMap(([brokerId, { epoch, lastContactUs }]) =>
      nowUs > lastContactUs + this.#timeoutUs ? { brokerId, epoch, lastContactUs } : [],
    )
  }

  /** The earliest expiry time, or undefined if there is no session. */
  get nextExpiryUs(): number | undefined {
    let next: number | undefined
    for (const { lastContactUs } of this.#byBroker.values()) {
      const expiry = lastContactUs + this.#timeoutUs + 1
      if (next === undefined || expiry < next) next = expiry
    }
    return next
  }

  /** Ends the session of this registration. The session of a later registration is kept. */
  end(brokerId: number, epoch: number): void {
    if (this.#byBroker.get(brokerId)?.epoch === epoch) this.#byBroker.delete(brokerId)
  }

  /** Ends an expired session, unless a heartbeat has renewed it since. */
  endUnlessRenewed({ brokerId, epoch, lastContactUs }: Expired): void {
    if (this.#byBroker.get(brokerId)?.lastContactUs === lastContactUs) this.end(brokerId, epoch)
  }

  /** Asserts that each of these registrations will be fenced if its broker falls silent. */
  check(
    brokers: Iterable<{ readonly brokerId: number; readonly brokerEpoch: number; readonly fenced: boolean }>,
  ): void {
    for (const { brokerId, brokerEpoch, fenced } of brokers) {
      assert(fenced || this.#byBroker.get(brokerId)?.epoch === brokerEpoch, 'an unfenced broker has a session')
    }
    assert(this.expired((this.nextExpiryUs ?? 0) - 1).length === 0, 'the next expiry is the earliest')
  }

  /** −1 if the broker has sent no heartbeat in this term. */
  metadataOffset(brokerId: number): number {
    return this.#byBroker.get(brokerId)?.metadataOffset ?? -1
  }

  noteMetadataOffset(brokerId: number, offset: number): void {
    const session = this.#byBroker.get(brokerId)
    if (session !== undefined) session.metadataOffset = offset
  }

  /** −1 if no controlled shutdown of the broker is known in this term. */
  shutdownOffset(brokerId: number): number {
    return this.#byBroker.get(brokerId)?.shutdownOffset ?? -1
  }

  noteShutdownOffset(brokerId: number, offset: number): void {
    const session = this.#byBroker.get(brokerId)
    if (session !== undefined) session.shutdownOffset = offset
  }
}
