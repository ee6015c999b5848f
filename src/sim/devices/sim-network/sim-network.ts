/**
 * The network between all simulated machines: hosts, connections and partitions. It models connections, not datagrams:
 * a fault delays bytes or breaks a connection, but never loses or reorders bytes within one.
 *
 * Faults may be injected at any time between events. They affect existing connections only, except for partitions. See
 * also `process-network.ts` (one process's view), `pipe.ts` (one direction of a connection) and `dial.ts` (a connection
 * attempt).
 */

import { assert } from '../../../world/assert.ts'
import type { Address, ConnectionOwner } from '../../../world/network.ts'
import type { KeyedDraws } from '../../draws/keyed-draws.ts'
import type { EventLoop } from '../../loop/event-loop.ts'
import type { Incarnation } from '../incarnation.ts'
import { Dial } from './dial.ts'
import type { Endpoint, EndpointWire } from './endpoint.ts'
import { Host, isOwnName } from './host.ts'
import type { FlowFilter, NetworkInjector } from './network-faults.ts'
import { defaultNetworkProfile, type NetworkProfile } from './network-profile.ts'
import type { Pipe } from './pipe.ts'
import { NODES_MAX } from './pipe-draws.ts'

/** Which way a partition blocks. */
export type PartitionDirection = 'both' | 'aToB' | 'bToA'

const ALL_PORTS = 0
const PORTS = 65_536

export class SimNetwork implements EndpointWire {
  readonly loop: EventLoop
  readonly draws: KeyedDraws
  readonly profile: NetworkProfile

  /** Called for every attempt, send and segment. The fault engine sets it. */
  injector: NetworkInjector | undefined = undefined
  isHealed = false

  readonly #hosts = new Map<number, Host>()
  readonly #hostsByName = new Map<string, Host>()
  /** The opener's direction of each connection that is still open on at least one side, oldest first. */
  readonly #connections = new Set<Pipe>()
  /** The time until which each directed pair of nodes is partitioned, by `routeOf`. */
  readonly #blocked = new Map<number, number>()
  /** How many connections one node has opened to another. */
  readonly #pairs = new Map<number, number>()
  #connectionCount = 0

  constructor(loop: EventLoop, draws: KeyedDraws, profile: Partial<NetworkProfile> = {}) {
    this.loop = loop
    this.draws = draws
    this.profile = { ...defaultNetworkProfile, ...profile }
  }

  /** Adds a machine with a unique id and name. */
  addHost(node: number, name: string, address = name): Host {
    assert(node >= 0 && node < NODES_MAX && !this.#hosts.has(node), 'a node id is unique and below 65536')
    assert(!this.#hostsByName.has(name) && !isOwnName(name), 'a host name is unique')
    const host = new Host(node, name, address)
    this.#hosts.set(node, host)
    this.#hostsByName.set(name, host)
    return host
  }

  /** Starts a connection attempt. */
  connect(incarnation: Incarnation, opener: Host, address: Address, owner: ConnectionOwner): Endpoint {
    const target = isOwnName(address.host) ? opener : this.#hostsByName.get(address.host)
    const pair = pairOf(opener.node, target?.node ?? NODES_MAX)
    const pairOrdinal = this.#pairs.get(pair) ?? 0
    this.#pairs.set(pair, pairOrdinal + 1)
    const connection = ++this.#connectionCount
    const dial = new Dial(this, { incarnation, opener, target, address, connection, pairOrdinal }, owner)
    opener.endpoints.add(dial.endpoint)
    this.#connections.add(dial.endpoint.out)
    dial.start()
    return dial.endpoint
  }

  /** Closes the listeners and connections of a dead process. After a power loss, its host also stops responding. */
  endProcess(node: number, how: 'kill' | 'powerLoss'): void {
    const host = this.#host(node)
    if (how === 'powerLoss') host.up = false
    for (const listener of host.listeners.values()) listener.open = false
    host.listeners.clear()
    for (const endpoint of [...host.endpoints]) endpoint.die(how)
  }

  /** Powers a host on. It responds with resets to segments for its dead processes. */
  powerOn(node: number): void {
    const host = this.#host(node)
    if (host.up) return
    host.up = true
    for (const pipe of this.#pipes()) {
      if (pipe.to !== node || !pipe.receiver?.gone) continue
      pipe.release()
      pipe.hold(this.blockedUntilUs(pipe.from, node, pipe.port))
    }
  }

  /** Resets every connection with a matching direction, and returns their count. */
  resetConnections(filter: FlowFilter): number {
    const affected = [...this.#connections].filter((pipe) => matches(filter, pipe) || matches(filter, pipe.opposite))
    for (const pipe of affected) pipe.cut()
    return affected.length
  }

  /** Blocks the matching directions of existing connections until `untilUs`, and returns their count. */
  stall(filter: FlowFilter, untilUs: number): number {
    const affected = [...this.#pipes()].filter((pipe) => matches(filter, pipe))
    for (const pipe of affected) pipe.hold(untilUs)
    return affected.length
  }

  /** Blocks existing and new connections between two nodes until `untilUs`. `NEVER` lasts until `heal`. */
  partition(a: number, b: number, direction: PartitionDirection, untilUs: number): void {
    if (direction !== 'bToA') this.#block(a, b, ALL_PORTS, untilUs)
    if (direction !== 'aToB') this.#block(b, a, ALL_PORTS, untilUs)
  }

  /** Like a partition in both directions, but only for the connections to listeners on this port. */
  blockPort(a: number, b: number, port: number, untilUs: number): void {
    this.#block(a, b, port, untilUs)
    this.#block(b, a, port, untilUs)
  }

  /**
   * Lifts the partitions, stalls and delays of the matching directions, so that held segments arrive soon. An empty
   * filter also ends random packet loss.
   */
  heal(filter: FlowFilter): void {
    if (filter.from === undefined && filter.to === undefined) this.isHealed = true
    for (const route of [...this.#blocked.keys()]) {
      const pair = Math.floor(route / PORTS)
      const direction = { from: Math.floor(pair / NODES_MAX), to: pair % NODES_MAX }
      if (!matches(filter, direction)) continue
      const { from: node, to: peer } = direction
      const { loop } = this
      if (this.#blocked.get(route)! > loop.nowUs)
        loop.onDisturbance?.({ node, peer, resource: 'network', untilUs: loop.nowUs, isLifted: true })
      this.#blocked.delete(route)
    }
    for (const pipe of this.#pipes()) if (matches(filter, pipe) && this.isUp(pipe.to)) pipe.release()
  }

  isUp(node: number): boolean {
    return this.#hosts.get(node)?.up ?? false
  }

  blockedUntilUs(from: number, to: number, port: number): number {
    const blocked = this.#blocked
    if (blocked.size === 0) return 0
    return Math.max(blocked.get(routeOf(from, to, ALL_PORTS)) ?? 0, blocked.get(routeOf(from, to, port)) ?? 0)
  }

  forget(endpoint: Endpoint): void {
    this.#hosts.get(endpoint.incarnation.node)?.endpoints.delete(endpoint)
    if (endpoint.out.receiver !== undefined && !endpoint.out.receiver.gone) return
    this.#connections.delete(endpoint.out.byOpener ? endpoint.out : endpoint.in)
  }

  #block(from: number, to: number, port: number, untilUs: number): void {
    this.loop.onDisturbance?.({ node: from, peer: to, resource: 'network', untilUs })
    this.#blocked.set(routeOf(from, to, port), Math.max(untilUs, this.blockedUntilUs(from, to, port)))
    for (const pipe of this.#pipes()) {
      if (pipe.from === from && pipe.to === to && (port === ALL_PORTS || pipe.port === port)) pipe.hold(untilUs)
    }
  }

  #host(node: number): Host {
    const host = this.#hosts.get(node)
    assert(host !== undefined, 'the node is in the network')
    return host
  }

  *#pipes(): Generator<Pipe> {
    for (const pipe of [...this.#connections]) {
      yield pipe
      yield pipe.opposite
    }
  }
}

function pairOf(from: number, to: number): number {
  return from * NODES_MAX + to
}

function routeOf(from: number, to: number, port: number): number {
  return pairOf(from, to) * PORTS + port
}

function matches(filter: FlowFilter, flow: { readonly from: number; readonly to: number }): boolean {
  return (filter.from ?? flow.from) === flow.from && (filter.to ?? flow.to) === flow.to
}
