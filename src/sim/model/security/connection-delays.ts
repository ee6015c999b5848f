/** A broker that limits the rate of its connections delays each new one as a slow link would, until its first response. */

import { CONFIG_RESOURCE } from '../../../protocol/constants.ts'
import { GREEDY_TENANT } from '../../facts/tenants.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import type { UndisturbedClock } from '../clock.ts'
import type { Cluster } from '../cluster.ts'
import type { PastState } from '../metadata/metadata-history.ts'

/** The settings by which bursts limit all brokers. */
export const CONNECTION_RATES = {
  broker: 'max.connection.creation.rate',
  listener: 'listener.name.plaintext.max.connection.creation.rate',
} as const

/** A delay that has begun may outlast its limit by one sample. */
const AFTERMATH_US = 1_500_000

/** The dynamic value of one of `CONNECTION_RATES` on a node, or Infinity. */
export function connectionRateOf(state: PastState, node: number, name: string): number {
  const textOf = (resource: string) => state.configsOf(resource, CONFIG_RESOURCE.broker).get(name)
  return Number(textOf(String(node)) ?? textOf('') ?? Infinity)
}

type Needs = Pick<Cluster, 'nowUs' | 'metadataHistory' | 'node' | 'nodes'>

export class ConnectionDelays {
  readonly #model: Needs
  readonly #clock: UndisturbedClock
  /** By node. */
  readonly #limitedUntilUs = new Map<number, number>()
  /** The first request of each connection that may be waiting. */
  readonly #waiting = new Map<number, SeenRequest>()

  constructor(model: Needs, clock: UndisturbedClock) {
    this.#model = model
    this.#clock = clock
  }

  applyFirstRequest(request: SeenRequest): void {
    if (request.clientId === GREEDY_TENANT) return
    this.#waiting.set(request.connection, request)
    this.#noteLimit(request.server)
    this.#disturb(request)
  }

  applyResponse({ connection }: SeenRequest): void {
    this.#waiting.delete(connection)
  }

  applyTick(): void {
    for (const { id } of this.#model.nodes) this.#noteLimit(id)
    for (const request of this.#waiting.values()) this.#disturb(request)
  }

  #noteLimit(id: number): void {
    const { metadataHistory, nowUs } = this.#model
    const states = [metadataHistory.at(this.#model.node(id).imageEnd), metadataHistory.latest]
    const isLimited = (name: string) => states.some((state) => connectionRateOf(state, id, name) < Infinity)
    if (Object.values(CONNECTION_RATES).some(isLimited)) this.#limitedUntilUs.set(id, nowUs + AFTERMATH_US)
  }

  #disturb({ connection, client, server }: SeenRequest): void {
    const untilUs = this.#limitedUntilUs.get(server) ?? 0
    if (untilUs <= this.#model.nowUs) this.#waiting.delete(connection)
    else this.#clock.apply({ node: client, peer: server, resource: 'network', untilUs })
  }
}
