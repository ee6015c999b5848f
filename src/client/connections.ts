/**
 * Keeps one connection per broker. It is opened on first use, and reopened on the next use after it has closed.
 *
 * A node goes from closed to opening, open and closed again. After a failed attempt or a disconnect it is paused for a
 * bounded exponential backoff, which a successful connection resets. Bootstrap addresses are nodes with negative ids,
 * and are used only while no known broker is available. A request to a node that is not open waits for the current or
 * next connection attempt, and fails if that fails. Each caller limits its own pending requests.
 *
 * Framing and version negotiation are in `wire`. Callers decide which node gets a request.
 *
 * Source: KIP-144 (reconnect backoff), KIP-899 (rebootstrap).
 */

import type { Api } from '../protocol/apis.ts'
import type { Decoded, Encodable, Message } from '../protocol/schema.ts'
import { ClientConnection } from '../wire/client-connection.ts'
import { WireError } from '../wire/wire-error.ts'
import type { Address } from '../world/network.ts'
import { drawBelow } from '../world/random.ts'
import type { World } from '../world/world.ts'
import { backoffMs } from './backoff.ts'
import type { Metadata } from './metadata.ts'
import type { ClientSettings } from './options.ts'

/** Options for one request. */
export interface RequestOptions {
  /** Default: `requestTimeoutMs`. */
  readonly timeoutMs?: number
  /** Default true. False for acks=0, where a request is complete once it is handed to the network. */
  readonly expectsResponse?: boolean
  /** The highest version to use. Default: the highest that both sides support. */
  readonly versionMax?: number
}

/** A backstop for the total. Each caller limits its own pending requests. */
const requestsPerNodeMax = 100

/** Called when a connection attempt ends. If there is no error, the connection is open. */
type Opened = (error: WireError | undefined) => void

interface Node {
  readonly id: number
  connection: ClientConnection | undefined
  state: 'closed' | 'paused' | 'opening' | 'open'
  failures: number
  waiting: Opened[]
}

export class Connections {
  readonly #world: World
  readonly #settings: ClientSettings
  readonly #metadata: Metadata
  readonly #nodes = new Map<number, Node>()
  #isClosed = false

  constructor(world: World, settings: ClientSettings, metadata: Metadata) {
    this.#world = world
    this.#settings = settings
    this.#metadata = metadata
  }

  /** True after `close`. */
  get isClosed(): boolean {
    return this.#isClosed
  }

  /** Whether a request would be sent immediately. */
  isOpen(id: number): boolean {
    return this.#nodes.get(id)?.connection?.isReady === true
  }

  /** Opens the node's connection after its backoff. `opened` is never called synchronously. */
  whenOpen(id: number, opened: Opened): void {
    const node = this.#node(id)
    if (this.isOpen(id) || this.#isClosed) {
      const error = this.#isClosed ? closedError() : undefined
      this.#world.clock.setTimer(0, () => opened(error))
      return
    }
    node.waiting.push(opened)
    if (node.state === 'closed') this.#connect(node)
  }

  /**
   * Sends a request as soon as the connection is open. `body` is called once the version is known. `done` receives an
   * error or a response, or neither if no response is expected. It is never called synchronously.
   */
  request<Request extends Message, Response extends Message>(
    id: number,
    api: Api<Request, Response>,
    body: (version: number) => Encodable<Request>,
    options: RequestOptions,
    done: (error: WireError | undefined, response: Decoded<Response> | undefined) => void,
  ): void {
    const connection = this.#nodes.get(id)?.connection
    if (connection?.isReady === true) this.#send(connection, api, body, options, done)
    else {
      this.whenOpen(id, (error) => {
        if (error === undefined) this.request(id, api, body, options, done)
        else done(error, undefined)
      })
    }
  }

  /**
   * Picks a node for a request that any broker can handle. The choice is random, so that a broker with stale metadata
   * is not always the one asked. It prefers known brokers that are connected or have not failed, then bootstrap
   * addresses that have not failed, then any node.
   */
  pickNode(): number {
    const known = [...this.#metadata.nodes.keys()]
    const sound = known.filter((id) => this.isOpen(id) || this.#hasNotFailed(id))
    if (sound.length > 0) return this.#oneOf(sound)
    const bootstrap = this.#settings.bootstrap.map((_, index) => -1 - index)
    const untried = bootstrap.filter((id) => this.#hasNotFailed(id))
    return this.#oneOf(untried.length > 0 ? untried : [...known, ...bootstrap])
  }

  /** Closes all connections and fails the pending requests. */
  close(): void {
    this.#isClosed = true
    for (const node of this.#nodes.values()) {
      node.connection?.close()
      if (node.waiting.length > 0) this.#tell(node, closedError())
    }
  }

  #send<Request extends Message, Response extends Message>(
    connection: ClientConnection,
    api: Api<Request, Response>,
    body: (version: number) => Encodable<Request>,
    options: RequestOptions,
    done: (error: WireError | undefined, response: Decoded<Response> | undefined) => void,
  ): void {
    const shared = connection.versionFor(api)
    if (shared === undefined) {
      const message = `the broker has no version of ${api.name} in common with this client`
      const error = new WireError('UNSUPPORTED_VERSION', message, { sent: false })
      this.#world.clock.setTimer(0, () => done(error, undefined))
      return
    }
    const version = Math.min(shared, options.versionMax ?? shared)
    const { timeoutMs = this.#settings.requestTimeoutMs, expectsResponse = true } = options
    connection.request(api, version, body(version), done, { timeoutMs, expectsResponse })
  }

  #connect(node: Node): void {
    const address = this.#addressOf(node.id)
    if (address === undefined) {
      node.state = 'paused'
      this.#world.clock.setTimer(0, () => {
        node.state = 'closed'
        this.#tell(node, new WireError('REFUSED', `the address of broker ${node.id} is not known`, { sent: false }))
      })
      return
    }
    node.state = 'opening'
    const handler = { ready: () => this.#opened(node), closed: (error: WireError) => this.#ended(node, error) }
    node.connection = new ClientConnection(handler, {
      network: this.#world.network,
      clock: this.#world.clock,
      address,
      clientId: this.#settings.clientId,
      requestsInFlightMax: requestsPerNodeMax,
      requestsQueuedMax: requestsPerNodeMax,
      setupTimeoutMs: this.#settings.socketConnectionSetupTimeoutMs,
    })
  }

  #opened(node: Node): void {
    node.state = 'open'
    node.failures = 0
    this.#tell(node, undefined)
  }

  #ended(node: Node, error: WireError): void {
    // A caller that started waiting while an open connection was closing has not had an attempt yet.
    const hasAttemptFailed = node.state === 'opening'
    node.connection = undefined
    node.state = 'paused'
    node.failures++
    if (hasAttemptFailed || this.#isClosed) this.#tell(node, error)
    if (this.#isClosed) return
    const { reconnectBackoffMs, reconnectBackoffMaxMs } = this.#settings
    const pauseMs = backoffMs(this.#world.random, reconnectBackoffMs, reconnectBackoffMaxMs, node.failures)
    this.#world.clock.setTimer(pauseMs * 1000, () => {
      node.state = 'closed'
      if (node.waiting.length > 0 && !this.#isClosed) this.#connect(node)
    })
  }

  #tell(node: Node, error: WireError | undefined): void {
    const waiting = node.waiting
    node.waiting = []
    for (const opened of waiting) opened(error)
  }

  #addressOf(id: number): Address | undefined {
    return id < 0 ? this.#settings.bootstrap[-1 - id] : this.#metadata.nodes.get(id)
  }

  #hasNotFailed(id: number): boolean {
    return (this.#nodes.get(id)?.failures ?? 0) === 0
  }

  #oneOf(ids: readonly number[]): number {
    return ids[drawBelow(this.#world.random, ids.length)]!
  }

  #node(id: number): Node {
    let node = this.#nodes.get(id)
    if (node === undefined) {
      node = { id, connection: undefined, state: 'closed', failures: 0, waiting: [] }
      this.#nodes.set(id, node)
    }
    return node
  }
}

function closedError(): WireError {
  return new WireError('CLOSED', 'the client was closed', { sent: false })
}
