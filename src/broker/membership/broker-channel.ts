/**
 * Sends requests to brokers by id, on the inter-broker listener. A request to this broker is a local call. Callers choose the
 * broker, and retry. Each user needs its own channel, because responses on a connection are ordered.
 */

import type { Api } from '../../protocol/apis.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import type { PoolSettings } from '../../wire/connection-pool.ts'
import { Peers } from '../../wire/peers.ts'
import type { World } from '../../world/world.ts'
import { endpointAt } from '../metadata/broker-image.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { CallLocally } from './controller-channel.ts'

export interface BrokerChannelOptions {
  readonly world: World
  readonly nodeId: number
  readonly image: Pick<MetadataImage, 'broker'>
  /** The name of the inter-broker listener. */
  readonly listener: string
  readonly pool: PoolSettings
  /** Handles a request as if it had arrived on a broker listener. */
  readonly callLocally: CallLocally
}

export class BrokerChannel {
  readonly #options: BrokerChannelOptions
  readonly #peers: Peers
  #isClosed = false

  constructor(options: BrokerChannelOptions) {
    this.#options = options
    this.#peers = new Peers(options.pool)
  }

  /**
   * Sends a request in the highest version that both brokers support. A local handler runs within this call, and must respond
   * within its own timeout. `done` is called once and never within this call. It receives undefined if the broker is unknown or
   * unreachable, or has not responded within `timeoutMs`; the request may still take effect.
   */
  request<Request extends Message, Response extends Message>(
    to: number,
    api: Api<Request, Response>,
    body: Encodable<Request>,
    timeoutMs: number,
    done: (response: Decoded<Response> | undefined) => void,
  ): void {
    const { world, nodeId, image, listener, callLocally } = this.#options
    if (to === nodeId && !this.#isClosed) return callLocally(api, body, done)
    const address = this.#isClosed ? undefined : endpointAt(image.broker(to), listener)
    if (address === undefined) return void world.clock.setTimer(0, () => done(undefined))
    this.#peers.request(
      address,
      api,
      () => body,
      timeoutMs,
      (_, response) => done(response),
    )
  }

  /** Closes the connections. Pending and later requests fail. */
  close(): void {
    this.#isClosed = true
    this.#peers.close()
  }
}
