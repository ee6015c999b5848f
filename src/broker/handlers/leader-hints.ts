/**
 * Names the current leader in a response from a broker that is not the leader, so that the client needs no Metadata
 * request (KIP-951). Each partition has the leader's id, and the response has each address once.
 */

import { endpointAt } from '../metadata/broker-image.ts'
import type { RequestContext } from './request-context.ts'
import type { Services } from './services.ts'

export interface LeaderHint {
  /** −1 if there is no leader or it is unknown. */
  readonly leaderId: number
  readonly leaderEpoch: number
}

export interface LeaderEndpoint {
  readonly nodeId: number
  readonly host: string
  readonly port: number
  readonly rack: string | null
}

/** The hints of one response. */
export class LeaderHints {
  readonly #image: Services['image']
  readonly #listener: string
  readonly #endpoints = new Map<number, LeaderEndpoint>()

  /** Addresses are given for `listener`, on which the request arrived. */
  constructor({ image }: Pick<Services, 'image'>, { listener }: Pick<RequestContext, 'listener'>) {
    this.#image = image
    this.#listener = listener
  }

  /** Returns the leader, and adds its address to the endpoints. */
  of(topic: string, index: number): LeaderHint {
    const { leader: leaderId = -1, leaderEpoch = -1 } = this.#image.topic(topic)?.partitions[index] ?? {}
    const broker = this.#image.broker(leaderId)
    const endpoint = broker?.fenced === false ? endpointAt(broker, this.#listener) : undefined
    if (endpoint !== undefined) {
      const { host, port } = endpoint
      this.#endpoints.set(leaderId, { nodeId: leaderId, host, port, rack: broker?.rack ?? null })
    }
    return { leaderId, leaderEpoch }
  }

  get endpoints(): readonly LeaderEndpoint[] {
    return [...this.#endpoints.values()]
  }
}
