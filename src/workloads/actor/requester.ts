/** Sends single requests to chosen brokers, for operations that the client has no call for. Nothing is retried. */

import { Client } from '../../client/client.ts'
import type { Services } from '../../client/services.ts'
import { type Api, apis } from '../../protocol/apis.ts'
import type { MetadataResponse } from '../../protocol/messages/03-metadata.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import { promised } from '../../world/promises.ts'

/** Where and how a request is sent. */
export interface Destination {
  /** A broker id. Default: any broker. */
  readonly node?: number
  /** Default: the highest version that both sides support. */
  readonly version?: number
}

export class Requester {
  readonly #services: Services
  readonly #timeoutMs: number

  /** Opens its own connections with the client's settings. Default `timeoutMs`: the client's `requestTimeoutMs`. */
  constructor(client: Client, timeoutMs?: number) {
    this.#services = Client.openServices(client)
    this.#timeoutMs = timeoutMs ?? this.#services.settings.requestTimeoutMs
  }

  /** Returns the response, or undefined if there was none. */
  send<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    body: Encodable<Request>,
    { node, version }: Destination = {},
  ): Promise<Decoded<Response> | undefined> {
    const { world, connections } = this.#services
    const options = { timeoutMs: this.#timeoutMs, versionMax: version ?? api.versions.max }
    return promised(world.promises, (done) =>
      connections.request(
        node ?? connections.pickNode(),
        api,
        () => body,
        options,
        (_error, response) => done(undefined, response),
      ),
    )
  }

  /** Asks any broker for all brokers and topics, and learns the brokers' addresses. Returns undefined if that fails. */
  async describeCluster(): Promise<MetadataResponse | undefined> {
    const response = await this.send(apis.metadata, { topics: null, allowAutoTopicCreation: false })
    if (response !== undefined) this.learn(response)
    return response
  }

  /** Learns the brokers' addresses. */
  learn(response: MetadataResponse): void {
    this.#services.metadata.learn(response)
  }

  close(): void {
    this.#services.connections.close()
  }
}
