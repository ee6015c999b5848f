/** The network state of one machine: its name, power, ports and connections. It outlives processes. */

import type { Connection, ConnectionOwner } from '../../../world/network.ts'
import type { Incarnation } from '../incarnation.ts'
import type { Endpoint } from './endpoint.ts'

/** Linux's default range of ephemeral ports. */
const PORT_FIRST = 32_768
const PORT_COUNT = 28_232

/** A listening socket. */
export interface OpenListener {
  readonly incarnation: Incarnation
  /** True from the time when the process receives its address until it closes the listener. */
  open: boolean
  readonly accept: (connection: Connection) => ConnectionOwner
}

export class Host {
  readonly node: number
  readonly name: string
  /** The source of its connections. */
  readonly address: string
  /** False while the machine has no power. It then responds to nothing. */
  up = true
  readonly listeners = new Map<number, OpenListener>()
  /** The endpoints of the current process, in order of creation. */
  readonly endpoints = new Set<Endpoint>()
  #portsTaken = 0

  constructor(node: number, name: string, address: string) {
    this.node = node
    this.name = name
    this.address = address
  }

  /** True if a process on this host can bind to `name`. */
  answersTo(name: string): boolean {
    return name === this.name || isOwnName(name) || name === '' || name === '0.0.0.0' || name === '::'
  }

  /** Returns an ephemeral port without a listener. */
  freePort(): number {
    for (;;) {
      const port = PORT_FIRST + (this.#portsTaken++ % PORT_COUNT)
      if (!this.listeners.has(port)) return port
    }
  }
}

/** True for the names of the loopback interface. */
export function isOwnName(name: string): boolean {
  return name === 'localhost' || name === '127.0.0.1' || name === '::1'
}
