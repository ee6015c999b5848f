/**
 * One connection attempt. States: connecting (the SYN is retransmitted at growing intervals while there is no response)
 * → accepted, refused, or timed out. The SYN and the response each take one latency, so the listener has the connection
 * before the opener does.
 *
 * Source: RFC 9293 §3.5. The intervals are Linux's: 1 s, doubling.
 */

import type { Address, ConnectionOwner } from '../../../world/network.ts'
import { EventKind } from '../../loop/event-kinds.ts'
import { NO_NODE, nobody } from '../../loop/event-queue.ts'
import type { Incarnation } from '../incarnation.ts'
import { Endpoint, type EndpointWire } from './endpoint.ts'
import type { Host, OpenListener } from './host.ts'
import { Pipe } from './pipe.ts'
import { PipeDraws } from './pipe-draws.ts'
import type { PipeIdentity } from './pipe-identity.ts'

const FIRST_INTERVAL_US = 1_000_000

/** The source and destination of an attempt. */
export interface DialOptions {
  readonly incarnation: Incarnation
  readonly opener: Host
  /** Undefined if no machine has that host name. */
  readonly target: Host | undefined
  readonly address: Address
  readonly connection: number
  /** Counts the connections from this opener to this target, from 0. */
  readonly pairOrdinal: number
}

export class Dial {
  /** The opener's side. */
  readonly endpoint: Endpoint
  readonly #wire: EndpointWire
  readonly #options: DialOptions
  readonly #identity: PipeIdentity
  readonly #draws: PipeDraws
  #intervalUs = FIRST_INTERVAL_US

  constructor(wire: EndpointWire, options: DialOptions, owner: ConnectionOwner) {
    this.#wire = wire
    this.#options = options
    const { opener, target, address, connection, pairOrdinal } = options
    const from = opener.node
    const to = target?.node ?? NO_NODE
    this.#identity = { from, to, connection, pairOrdinal, byOpener: true, port: address.port }
    // The SYN's latencies have their own key, so that retransmissions do not shift the connection's draws.
    this.#draws = new PipeDraws(wire, { ...this.#identity, pairOrdinal: -1 - pairOrdinal })
    this.endpoint = new Endpoint(wire, options.incarnation, address, owner)
    const out = new Pipe(wire, this.#identity)
    const back = new Pipe(wire, oppositeOf(this.#identity))
    out.opposite = back
    back.opposite = out
    joinSender(this.endpoint, out)
  }

  /** Sends the first SYN. */
  start(): void {
    const { loop, profile, injector } = this.#wire
    const { from, to, connection, port } = this.#identity
    const { incarnation, target } = this.#options
    const giveUp = (): void => this.#giveUp()
    this.endpoint.deadline = loop.schedule(profile.connectTimeoutUs, EventKind.closed, incarnation, giveUp)
    if (target === undefined) {
      loop.schedule(this.#draws.latencyUs(), EventKind.network, nobody, () => this.#fail('HOST_NOT_FOUND'))
      return
    }
    const verdict = injector?.onConnect?.({ from, to, connection, port })
    if (verdict !== undefined) {
      const lateUs = verdict.kind === 'blackhole' ? profile.connectTimeoutUs : 'us' in verdict ? verdict.us : 0
      loop.onDisturbance?.({ node: from, peer: to, resource: 'network', untilUs: loop.nowUs + lateUs })
    }
    if (verdict?.kind === 'refuse') {
      loop.schedule(2 * this.#draws.latencyUs(), EventKind.network, nobody, () => this.#fail('REFUSED'))
    } else if (verdict?.kind !== 'blackhole') {
      this.#sendSyn(target, loop.nowOf(incarnation) + (verdict?.us ?? 0))
    }
  }

  #sendSyn(target: Host, departUs: number): void {
    const atUs = departUs + this.#draws.latencyUs()
    this.#wire.loop.scheduleAt(atUs, EventKind.network, nobody, () => this.#arrive(target))
  }

  /** The SYN arrives, unless the target is off or partitioned away. */
  #arrive(target: Host): void {
    if (this.endpoint.gone) return
    const { loop } = this.#wire
    const { from: node, to: peer, port } = this.#identity
    if (!target.up || this.#wire.blockedUntilUs(node, peer, port) > loop.nowUs) {
      loop.onDisturbance?.({ node, peer, resource: 'network', untilUs: loop.nowUs + this.#intervalUs })
      this.#sendSyn(target, loop.nowUs + this.#intervalUs)
      this.#intervalUs *= 2
      return
    }
    const listener = target.listeners.get(port)
    loop.hash.note(listener?.open ? this.#identity.connection : 0)
    if (listener?.open && listener.incarnation.alive) this.#accept(target, listener)
    else loop.schedule(this.#draws.latencyUs(), EventKind.network, nobody, () => this.#fail('REFUSED'))
  }

  /** Creates the listener's endpoint. Its process is notified now, and the opener one latency later. */
  #accept(target: Host, listener: OpenListener): void {
    const { loop } = this.#wire
    const { opener } = this.#options
    const accepted = new Endpoint(this.#wire, listener.incarnation, { host: opener.address, port: opener.freePort() })
    joinSender(accepted, this.endpoint.out.opposite)
    this.endpoint.out.receiver = accepted
    accepted.out.receiver = this.endpoint
    target.endpoints.add(accepted)
    accepted.in.attach()
    accepted.out.attach()
    loop.scheduleAt(loop.nowUs, EventKind.accept, listener.incarnation, () => {
      if (accepted.gone) return
      if (listener.open) accepted.owner = listener.accept(accepted)
      else accepted.reset()
    })
    accepted.out.announce()
  }

  #fail(code: 'REFUSED' | 'HOST_NOT_FOUND'): void {
    if (this.endpoint.gone) return
    const { host, port } = this.#options.address
    this.endpoint.fail(code, code === 'REFUSED' ? `nothing is listening at ${host}:${port}` : `unknown host ${host}`)
  }

  #giveUp(): void {
    this.endpoint.out.breakOff(this.#wire.loop.nowUs)
    this.endpoint.broken('TIMED_OUT', 'the connection attempt timed out')
  }
}

function joinSender(endpoint: Endpoint, out: Pipe): void {
  endpoint.out = out
  endpoint.in = out.opposite
  out.sender = endpoint
}

function oppositeOf(identity: PipeIdentity): PipeIdentity {
  return { ...identity, from: identity.to, to: identity.from, byOpener: false }
}
