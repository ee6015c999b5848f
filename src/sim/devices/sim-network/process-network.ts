/**
 * The network as one process sees it. The process listens on its machine's names and connects to other machines by
 * name. After it has died, every method does nothing.
 *
 * There is no TLS: a handshake needs real keys and randomness, and the invariants read the bytes on the wire. A call with
 * TLS options fails, because ignoring them would let in clients that a real listener refuses.
 */

import {
  type Address,
  type Connection,
  type ConnectionOwner,
  inertConnection,
  type Listener,
  type Network,
  NetworkError,
  type NetworkErrorCode,
} from '../../../world/network.ts'
import type { TlsListenerOptions, TlsOptions } from '../../../world/tls.ts'
import { EventKind } from '../../loop/event-kinds.ts'
import type { Incarnation } from '../incarnation.ts'
import type { Host, OpenListener } from './host.ts'
import type { SimNetwork } from './sim-network.ts'

/** The time that opening a port takes. */
const LISTEN_US = 10

const NO_TLS = 'the simulated network has no TLS; use PLAINTEXT or SASL_PLAINTEXT in a simulation'

export class ProcessNetwork implements Network {
  readonly #network: SimNetwork
  readonly #incarnation: Incarnation
  readonly #host: Host

  constructor(network: SimNetwork, incarnation: Incarnation, host: Host) {
    this.#network = network
    this.#incarnation = incarnation
    this.#host = host
  }

  listen(
    address: Address,
    accept: (connection: Connection) => ConnectionOwner,
    done: (error: NetworkError | undefined, bound: Address) => void,
    tls?: TlsListenerOptions,
  ): Listener {
    const host = this.#host
    const incarnation = this.#incarnation
    if (!incarnation.alive) return { close: () => undefined }
    const failure = tls === undefined ? this.#cannotBind(address) : 'TLS_UNUSABLE'
    if (failure !== undefined) {
      const message = `cannot listen at ${address.host}:${address.port} on ${host.name}`
      const error = new NetworkError(failure, tls === undefined ? message : `${message}: ${NO_TLS}`)
      this.#soon(() => done(error, address))
      return { close: () => undefined }
    }
    const port = address.port === 0 ? host.freePort() : address.port
    const listener: OpenListener = { incarnation, open: false, accept }
    let closed = false
    host.listeners.set(port, listener)
    this.#soon(() => {
      listener.open = !closed
      done(undefined, { host: address.host, port })
    })
    const close = (): void => {
      closed = true
      listener.open = false
      if (host.listeners.get(port) === listener) host.listeners.delete(port)
    }
    return { close }
  }

  connect(address: Address, owner: ConnectionOwner, tls?: TlsOptions): Connection {
    if (!this.#incarnation.alive) return inertConnection(address)
    if (tls === undefined) return this.#network.connect(this.#incarnation, this.#host, address, owner)
    this.#soon(() => owner.closed(new NetworkError('TLS_UNUSABLE', NO_TLS)))
    return inertConnection(address)
  }

  ownName(done: (name: string) => void): void {
    if (this.#incarnation.alive) this.#soon(() => done(this.#host.name))
  }

  #cannotBind(address: Address): NetworkErrorCode | undefined {
    if (!this.#host.answersTo(address.host)) return 'ADDRESS_UNAVAILABLE'
    return this.#host.listeners.has(address.port) ? 'ADDRESS_IN_USE' : undefined
  }

  #soon(fire: () => void): void {
    this.#network.loop.schedule(LISTEN_US, EventKind.listening, this.#incarnation, fire)
  }
}
