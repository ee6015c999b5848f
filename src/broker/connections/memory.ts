/**
 * Accounts for the memory that connections hold, and decides what to do if it is too much.
 *
 * A request counts from the arrival of its length until its response. Above `queued.max.request.bytes`, connections are
 * not read, except to complete long frames that have begun; so the limit is exceeded by at most one request. If unsent
 * responses exceed `UNSENT_BYTES_MAX`, connections are reset, starting with the one that has been stalled longest.
 */

import type { BrokerSettings } from '../config/broker-settings.ts'

/** The limit on unsent response bytes, over all connections of a listener. */
const UNSENT_BYTES_MAX = 134_217_728

/** The part of a connection that the accounting needs. */
export interface Holder {
  hold(): void
  release(): void
  reset(): void
}

export class ConnectionMemory<C extends Holder> {
  readonly #settings: BrokerSettings
  readonly #unsentBytesMax: number
  /** The request bytes of each connection that holds any. */
  readonly #requests = new Map<C, number>()
  #requestBytes = 0
  /** The unsent bytes of each connection whose peer is not reading. The one that has been stalled longest comes first. */
  readonly #unsent = new Map<C, number>()
  #unsentBytes = 0
  #isFull = false

  constructor(settings: BrokerSettings, unsentBytesMax: number = UNSENT_BYTES_MAX) {
    this.#settings = settings
    this.#unsentBytesMax = unsentBytesMax
  }

  get requestBytes(): number {
    return this.#requestBytes
  }

  get unsentBytes(): number {
    return this.#unsentBytes
  }

  /** Whether unsent bytes have reached a quarter of their limit. */
  get isUnsentMuch(): boolean {
    return this.#unsentBytes * 4 > this.#unsentBytesMax
  }

  /** Whether reading from connections must pause. */
  get isFull(): boolean {
    return this.#isFull
  }

  /** Records what a connection holds. Returns true if that changes `isFull`. */
  note(connection: C, requestBytes: number, unsentBytes: number): boolean {
    this.#requestBytes += put(this.#requests, connection, requestBytes)
    this.#unsentBytes += put(this.#unsent, connection, unsentBytes)
    const limit = this.#settings.value('queued.max.request.bytes')
    const isFull = limit > 0 && this.#requestBytes > limit
    const hasChanged = isFull !== this.#isFull
    this.#isFull = isFull
    return hasChanged
  }

  /** The connections to reset in order to bring the unsent bytes within their limit. */
  stalledConnections(): readonly C[] {
    const found: C[] = []
    let bytes = this.#unsentBytes
    if (bytes <= this.#unsentBytesMax) return found
    for (const [connection, unsent] of this.#unsent) {
      if (bytes <= this.#unsentBytesMax) break
      bytes -= unsent
      found.push(connection)
    }
    return found
  }
}

/** Sets the bytes of a connection and returns the change of the total. An existing entry keeps its position. */
function put<C>(of: Map<C, number>, connection: C, bytes: number): number {
  const before = of.get(connection) ?? 0
  if (bytes === 0) of.delete(connection)
  else of.set(connection, bytes)
  return bytes - before
}
