/**
 * Keeps one connection per node. It is opened on first use, and reopened on the next use after it has closed.
 *
 * A node goes from closed to opening, open, paused and closed again. The pause is a backoff that grows with each
 * failure, until a connection succeeds. A request to a node that is not open waits for the current or next connection
 * attempt, and fails if that fails. Callers decide which node gets a request, and whether to retry.
 *
 * Source: KIP-144 (reconnect backoff).
 */

import type { Api } from '../protocol/apis.ts'
import type { Encodable, Message } from '../protocol/schema.ts'
import type { BufferPool } from '../world/buffer-pool.ts'
import type { Timer } from '../world/clock.ts'
import { getOrInsert } from '../world/maps.ts'
import type { Address } from '../world/network.ts'
import type { World } from '../world/world.ts'
import type { RequestDone, RequestOptions } from './client-call.ts'
import { ClientConnection, type ClientTraffic } from './client-connection.ts'
import type { ClientSecurity } from './client-security.ts'
import type { SaslWorld } from './sasl/client-mechanisms.ts'
import { unsent, type WireError } from './wire-error.ts'

/** The settings of a pool's connections. */
export interface PoolSettings {
  readonly world: Pick<World, 'network' | 'sizes'> & SaslWorld
  /** Sent in the header of every request. */
  readonly clientId: string
  /** Default: plaintext, without authentication. */
  readonly security?: ClientSecurity | (() => ClientSecurity) | undefined
  /** Called for each connection that fails with `AUTHENTICATION_FAILED`, for callers that retry without a word. */
  readonly onAuthenticationFailure?: ((error: WireError) => void) | undefined
  /** Called for each response that pauses a connection because of a quota. */
  readonly onThrottle?: ((pauseMs: number) => void) | undefined
  /** How long connecting and negotiating versions may take, in ms. */
  readonly setupTimeoutMs: number
  /**
   * A pool for response buffers. Their bytes must not be used after `done` returns. Default: each response has its own
   * buffer.
   */
  readonly buffers?: BufferPool
  /** Default: nothing is counted. */
  readonly traffic?: ClientTraffic | undefined
}

export interface ConnectionPoolOptions<Key> extends PoolSettings {
  /** The most requests in flight to one node. As many again may be queued. */
  readonly requestsInFlightMax: number
  /** Called before each connection attempt. The attempt fails if it returns undefined. */
  addressOf(key: Key): Address | undefined
  /** The pause after `failures` ≥ 1 failed attempts or disconnects in a row, in ms. */
  backoffMs(failures: number): number
}

/** Options for one request. Its timeout starts when the connection is open. */
export interface PoolRequestOptions extends RequestOptions {
  /** The highest version to use. Default: the highest that both sides support. */
  readonly versionMax?: number
  /** A monotonic time that ends the wait for a connection and for the response, even if it is throttled. Default: none. */
  readonly deadlineUs?: number | undefined
}

/** Called when a connection attempt ends. If there is no error, the connection is open. */
export type Opened = (error: WireError | undefined) => void

interface Waiter {
  readonly opened: Opened
  timeout: Timer | undefined
}

interface Node<Key> {
  readonly key: Key
  state: 'closed' | 'opening' | 'open' | 'paused'
  connection: ClientConnection | undefined
  pause: Timer | undefined
  failures: number
  readonly waiters: Set<Waiter>
}

/** Connections to nodes, which callers identify by a `Key`. */
export class ConnectionPool<Key extends number | string> {
  readonly #options: ConnectionPoolOptions<Key>
  readonly #nodes = new Map<Key, Node<Key>>()
  #isClosed = false

  constructor(options: ConnectionPoolOptions<Key>) {
    this.#options = options
  }

  /** True after `close`. */
  get isClosed(): boolean {
    return this.#isClosed
  }

  /** The number of connections that are open or being opened. */
  get size(): number {
    return [...this.#nodes.values()].filter(({ connection }) => connection !== undefined).length
  }

  /** Whether a request would be sent immediately. */
  isOpen(key: Key): boolean {
    return !this.#isClosed && this.#nodes.get(key)?.connection?.isReady === true
  }

  /** Whether the node's last connection failed or was lost, and no attempt has succeeded since. */
  hasFailed(key: Key): boolean {
    return (this.#nodes.get(key)?.failures ?? 0) > 0
  }

  /**
   * Opens the node's connection after its backoff. `opened` is called once, never within this call, and after
   * `timeoutMs` at the latest if that is given.
   */
  whenOpen(key: Key, opened: Opened, timeoutMs?: number): void {
    const node = this.#node(key)
    if (this.#isClosed) return this.#defer(() => opened(closedError()))
    if (this.isOpen(key)) return this.#defer(() => opened(undefined))
    if (node.waiters.size >= 2 * this.#options.requestsInFlightMax) {
      const message = `${node.waiters.size} requests are waiting for a connection to node ${key}, which is the limit`
      return this.#defer(() => opened(unsent('TOO_MANY_IN_FLIGHT', message)))
    }
    const waiter: Waiter = { opened, timeout: undefined }
    if (timeoutMs !== undefined) {
      waiter.timeout = this.#options.world.clock.setTimer(timeoutMs * 1000, () => {
        node.waiters.delete(waiter)
        const address = this.#options.addressOf(key)
        const name = address === undefined ? key : `${address.host}:${address.port}`
        opened(unsent('TIMED_OUT', `${name} could not be reached within ${timeoutMs} ms`))
      })
    }
    node.waiters.add(waiter)
    if (node.state === 'closed') this.#connect(node)
  }

  /**
   * Sends a request as soon as the connection is open. `body` is called once the version is known. `done` is called
   * once, never within this call.
   */
  request<Request extends Message, Response extends Message>(
    key: Key,
    api: Api<Request, Response>,
    body: (version: number) => Encodable<Request>,
    options: PoolRequestOptions,
    done: RequestDone<Response>,
  ): void {
    this.#request(key, api, body, options, done)
  }

  #request<Request extends Message, Response extends Message>(
    key: Key,
    api: Api<Request, Response>,
    body: (version: number) => Encodable<Request>,
    options: PoolRequestOptions,
    done: RequestDone<Response>,
  ): void {
    const connection = this.#nodes.get(key)?.connection
    const { deadlineUs } = options
    const leftMs =
      deadlineUs === undefined
        ? undefined
        : Math.max(1, Math.ceil((deadlineUs - this.#options.world.clock.monotonicUs()) / 1000))
    // While the pool closes, the callback of one connection may find another one still open.
    if (this.#isClosed || connection?.isReady !== true) {
      const opened: Opened = (error) =>
        error === undefined ? this.#request(key, api, body, options, done) : done(error, undefined)
      return this.whenOpen(key, opened, leftMs)
    }
    const shared = connection.versionFor(api)
    if (shared === undefined) {
      const message = `the broker has no version of ${api.name} in common with this client`
      return this.#defer(() => done(unsent('UNSUPPORTED_VERSION', message), undefined))
    }
    const version = Math.min(shared, options.versionMax ?? shared)
    const { timeoutMs, expectsResponse = true } = options
    const limits =
      leftMs === undefined
        ? options
        : { timeoutMs: Math.min(timeoutMs, leftMs), throttledTimeoutMs: leftMs, expectsResponse }
    connection.request(api, version, body(version), done, limits)
  }

  /** Closes all connections and fails the pending requests. */
  close(): void {
    this.#isClosed = true
    for (const node of this.#nodes.values()) {
      node.pause?.cancel()
      node.connection?.close()
      if (node.waiters.size > 0) notifyWaiters(node, closedError())
    }
  }

  #connect(node: Node<Key>): void {
    const { world, clientId, security = {}, setupTimeoutMs, buffers, requestsInFlightMax } = this.#options
    const address = this.#options.addressOf(node.key)
    node.state = 'opening'
    if (address === undefined) {
      return this.#defer(() => {
        node.state = 'closed'
        notifyWaiters(node, unsent('REFUSED', `the address of broker ${node.key} is not known`))
      })
    }
    node.connection = new ClientConnection(
      {
        ready: () => this.#opened(node),
        closed: (error) => this.#ended(node, error),
        traffic: this.#options.traffic,
        onThrottle: this.#options.onThrottle,
      },
      {
        network: world.network,
        clock: world.clock,
        address,
        clientId,
        security: typeof security === 'function' ? security() : security,
        saslWorld: world,
        sizes: world.sizes,
        setupTimeoutMs,
        requestsInFlightMax,
        requestsQueuedMax: requestsInFlightMax,
        ...(buffers === undefined ? {} : { buffers }),
      },
    )
  }

  #opened(node: Node<Key>): void {
    node.state = 'open'
    node.failures = 0
    notifyWaiters(node, undefined)
  }

  #ended(node: Node<Key>, error: WireError): void {
    // A caller that started waiting while an open connection was closing has not had an attempt yet.
    const hasAttemptFailed = node.state === 'opening'
    node.connection = undefined
    node.state = 'paused'
    node.failures++
    if (error.code === 'AUTHENTICATION_FAILED') this.#options.onAuthenticationFailure?.(error)
    if (hasAttemptFailed) notifyWaiters(node, error)
    if (this.#isClosed) return
    node.pause = this.#options.world.clock.setTimer(this.#options.backoffMs(node.failures) * 1000, () => {
      node.state = 'closed'
      node.pause = undefined
      if (node.waiters.size > 0) this.#connect(node)
    })
  }

  #node(key: Key): Node<Key> {
    return getOrInsert(this.#nodes, key, () => ({
      key,
      state: 'closed',
      connection: undefined,
      pause: undefined,
      failures: 0,
      waiters: new Set(),
    }))
  }

  #defer(act: () => void): void {
    this.#options.world.clock.setTimer(0, act)
  }
}

/** A waiter that is added by one of these callbacks waits for the next attempt. */
function notifyWaiters({ waiters }: Node<unknown>, error: WireError | undefined): void {
  const notified = [...waiters]
  waiters.clear()
  for (const { opened, timeout } of notified) {
    timeout?.cancel()
    opened(error)
  }
}

function closedError(): WireError {
  return unsent('CLOSED', 'the client was closed')
}
