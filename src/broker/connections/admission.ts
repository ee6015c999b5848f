/**
 * Decides whether a new connection is served, waits or is rejected, by Kafka's `max.connections` of the node and of the
 * listener, `max.connections.per.ip` and its overrides.
 *
 * An address that has reached its limit gets no further connection. While `max.connections` connections are served, new
 * ones wait unread and in order, as they wait in Kafka's accept backlog, and no more of them than that backlog holds. A
 * changed limit applies to later decisions; it never closes a connection that is being served.
 */

import type { ListenerLimits } from './listener-limits.ts'

export type Admitted = 'served' | 'waits' | 'rejected'

/** There is one for each kind of listener. `C` is the type of a connection. */
export class Admission<C> {
  readonly #limits: ListenerLimits
  readonly #serve: (connection: C) => void
  readonly #listeners = new Map<string, { readonly served: Set<C>; readonly waiting: Set<C> }>()
  readonly #hosts = new Map<C, string>()
  /** The number of connections from each address, served or waiting. */
  readonly #ofHost = new Map<string, number>()

  /** `serve` is called when a waiting connection is admitted. */
  constructor(limits: ListenerLimits, serve: (connection: C) => void) {
    this.#limits = limits
    this.#serve = serve
  }

  /** Decides about a new connection. A rejected connection is not counted. */
  arrive(connection: C, host: string, listener: string): Admitted {
    const count = this.#ofHost.get(host) ?? 0
    if (count >= this.#maxOf(host)) return 'rejected'
    if (!this.#listeners.has(listener)) this.#listeners.set(listener, { served: new Set(), waiting: new Set() })
    const { served, waiting } = this.#listeners.get(listener)!
    const isFull = this.#isFull(listener)
    if (isFull && waiting.size >= this.#limits.settings.value('socket.listen.backlog.size')) return 'rejected'
    this.#ofHost.set(host, count + 1)
    this.#hosts.set(connection, host)
    const place = isFull ? waiting : served
    place.add(connection)
    return isFull ? 'waits' : 'served'
  }

  /** Releases the slot of a closed connection. Does nothing for a rejected one. */
  leave(connection: C): void {
    const host = this.#hosts.get(connection)
    if (host === undefined) return
    this.#hosts.delete(connection)
    for (const { served, waiting } of this.#listeners.values()) {
      served.delete(connection)
      waiting.delete(connection)
    }
    const count = this.#ofHost.get(host)! - 1
    if (count === 0) this.#ofHost.delete(host)
    else this.#ofHost.set(host, count)
    this.admitWaiting()
  }

  /** Admits waiting connections while there are free slots. The listeners take turns. */
  admitWaiting(): void {
    for (const [listener, own] of this.#listeners) {
      const [connection] = own.waiting
      if (connection === undefined || this.#isFull(listener)) continue
      own.waiting.delete(connection)
      own.served.add(connection)
      // This moves the listener to the end, where the loop reaches it again.
      this.#listeners.delete(listener)
      this.#listeners.set(listener, own)
      this.#serve(connection)
    }
  }

  /** If the node is over its limit, as a spared listener can make it, the connections of which one should make room. */
  displaceable(): readonly C[] {
    if (this.#servedCount() <= this.#limits.settings.value('max.connections')) return []
    return [...this.#listeners].flatMap(([listener, { served }]) =>
      this.#limits.isSpared(listener) ? [] : [...served],
    )
  }

  #isFull(listener: string): boolean {
    return (
      this.#servedCount() >= this.#limits.shared(listener, 'max.connections') ||
      this.#listeners.get(listener)!.served.size >= this.#limits.own(listener, 'max.connections')
    )
  }

  #servedCount(): number {
    return [...this.#listeners.values()].reduce((sum, { served }) => sum + served.size, 0)
  }

  /** No host name but `localhost` is resolved. */
  #maxOf(host: string): number {
    const { settings } = this.#limits
    const names = host === '127.0.0.1' || host === '::1' ? [host, 'localhost'] : [host]
    for (const override of settings.value('max.connections.per.ip.overrides').split(',')) {
      const colon = override.lastIndexOf(':')
      if (colon > 0 && names.includes(override.slice(0, colon).trim())) return Number(override.slice(colon + 1))
    }
    return settings.value('max.connections.per.ip')
  }
}
