/**
 * Decides whether a new connection is served, waits or is rejected, by Kafka's `max.connections`,
 * `max.connections.per.ip` and its overrides.
 *
 * An address that has reached its limit gets no further connection. While `max.connections` connections are served, new
 * ones wait unread and in order, as they wait in Kafka's accept backlog, and no more of them than that backlog holds. A
 * changed limit applies to later decisions; it never closes a connection that is being served.
 *
 * Controller listeners ignore dynamic changes. Otherwise a limit of 0 would cut off the quorum, and with it every way
 * to undo the change.
 */

import type { BrokerSettingName } from '../config/broker-setting-table.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { SettingValue } from '../config/setting.ts'
import type { ListenerKind } from '../handlers/table.ts'

export type Admitted = 'served' | 'waits' | 'rejected'

/** There is one for each kind of listener. `C` is the type of a connection. */
export class Admission<C> {
  readonly #settings: BrokerSettings
  readonly #kind: ListenerKind
  readonly #serve: (connection: C) => void
  readonly #served = new Set<C>()
  readonly #waiting = new Set<C>()
  readonly #hosts = new Map<C, string>()
  /** The number of connections from each address, served or waiting. */
  readonly #ofHost = new Map<string, number>()

  /** `serve` is called when a waiting connection is admitted. */
  constructor(settings: BrokerSettings, kind: ListenerKind, serve: (connection: C) => void) {
    this.#settings = settings
    this.#kind = kind
    this.#serve = serve
  }

  /** Decides about a new connection. A rejected connection is not counted. */
  arrive(connection: C, host: string): Admitted {
    const count = this.#ofHost.get(host) ?? 0
    if (count >= this.#maxOf(host)) return 'rejected'
    const isFull = this.#served.size >= Number(this.#limit('max.connections'))
    if (isFull && this.#waiting.size >= this.#settings.value('socket.listen.backlog.size')) return 'rejected'
    this.#ofHost.set(host, count + 1)
    this.#hosts.set(connection, host)
    const place = isFull ? this.#waiting : this.#served
    place.add(connection)
    return isFull ? 'waits' : 'served'
  }

  /** Releases the slot of a closed connection. Does nothing for a rejected one. */
  leave(connection: C): void {
    const host = this.#hosts.get(connection)
    if (host === undefined) return
    this.#hosts.delete(connection)
    this.#served.delete(connection)
    this.#waiting.delete(connection)
    const count = this.#ofHost.get(host)! - 1
    if (count === 0) this.#ofHost.delete(host)
    else this.#ofHost.set(host, count)
    this.admitWaiting()
  }

  /** Admits waiting connections while there are free slots. */
  admitWaiting(): void {
    for (const connection of this.#waiting) {
      if (this.#served.size >= Number(this.#limit('max.connections'))) return
      this.#waiting.delete(connection)
      this.#served.add(connection)
      this.#serve(connection)
    }
  }

  #maxOf(host: string): number {
    for (const override of String(this.#limit('max.connections.per.ip.overrides')).split(',')) {
      const colon = override.lastIndexOf(':')
      if (colon > 0 && override.slice(0, colon).trim() === host) return Number(override.slice(colon + 1))
    }
    return Number(this.#limit('max.connections.per.ip'))
  }

  #limit(name: BrokerSettingName): SettingValue {
    return this.#kind === 'controller' ? this.#settings.valueAtStart(name) : this.#settings.value(name)
  }
}
