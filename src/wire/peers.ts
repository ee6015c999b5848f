/**
 * A pool of connections by address, for callers that know where the other nodes are. The quorum, the broker lifecycle
 * and the replica fetchers each have their own, so that the responses for one never wait behind those for another.
 */

import type { Api } from '../protocol/apis.ts'
import type { Encodable, Message } from '../protocol/schema.ts'
import type { Clock } from '../world/clock.ts'
import type { Address } from '../world/network.ts'
import type { RequestDone } from './client-call.ts'
import { ConnectionPool, type PoolSettings } from './connection-pool.ts'

/** The first and the longest backoff, in ms: Kafka's defaults of `reconnect.backoff(.max).ms` for controllers. */
const BACKOFF_MS = 50
const BACKOFF_MAX_MS = 500
/** Callers have their own limits; this is a backstop. */
const REQUESTS_IN_FLIGHT_MAX = 1000

export class Peers {
  readonly #clock: Clock
  readonly #pool: ConnectionPool<string>
  readonly #addresses = new Map<string, Address>()

  constructor(settings: PoolSettings) {
    this.#clock = settings.world.clock
    this.#pool = new ConnectionPool<string>({
      addressOf: (key) => this.#addresses.get(key),
      ...settings,
      requestsInFlightMax: REQUESTS_IN_FLIGHT_MAX,
      backoffMs: (failures) => Math.min(BACKOFF_MS * 2 ** Math.min(failures - 1, 10), BACKOFF_MAX_MS),
    })
  }

  /** The number of connections that are open or being opened. */
  get size(): number {
    return this.#pool.size
  }

  /**
   * Sends a request in the highest version that both sides support. `body` is called once the version is known. `done`
   * is called once, never within this call, and after `timeoutMs` at the latest, which includes connecting.
   */
  request<Request extends Message, Response extends Message>(
    address: Address,
    api: Api<Request, Response>,
    body: (version: number) => Encodable<Request>,
    timeoutMs: number,
    done: RequestDone<Response>,
  ): void {
    const key = `${address.host}:${address.port}`
    const deadlineUs = this.#clock.monotonicUs() + timeoutMs * 1000
    const send = (): void => {
      const leftMs = Math.max(1, Math.ceil((deadlineUs - this.#clock.monotonicUs()) / 1000))
      this.#pool.request(key, api, body, { timeoutMs: leftMs }, done)
    }
    if (this.#pool.isOpen(key)) return send()
    this.#addresses.set(key, address)
    this.#pool.whenOpen(key, (error) => (error === undefined ? send() : done(error, undefined)), timeoutMs)
  }

  /** Closes every connection. Pending requests fail. */
  close(): void {
    this.#pool.close()
  }
}
