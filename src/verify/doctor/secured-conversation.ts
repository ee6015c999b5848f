/** A conversation with the credentials of `--command-config`, on the same connection code as samsa's client. */

import type { Api } from '../../protocol/apis.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import { TOKEN_WAIT_MS } from '../../real/oauth/token-cache.ts'
import { createRealWorld, type RealWorld } from '../../real/world.ts'
import { ClientConnection } from '../../wire/client-connection.ts'
import type { ClientSecurity } from '../../wire/client-security.ts'
import { isFetched } from '../../wire/sasl/client-sasl.ts'
import type { WireError } from '../../wire/wire-error.ts'
import type { Address } from '../../world/network.ts'
import {
  CLIENT_ID,
  type Conversing,
  NoResponse,
  RESPONSE_MS,
  type Surroundings,
  type Transport,
} from './conversation.ts'
import type { Deadline } from './deadline.ts'

export class SecuredConversation implements Conversing {
  readonly transport: Transport
  readonly certificateProblem = undefined
  readonly #world: RealWorld
  readonly #connection: ClientConnection
  readonly #deadline: Deadline

  private constructor(world: RealWorld, connection: ClientConnection, transport: Transport, deadline: Deadline) {
    this.#world = world
    this.#connection = connection
    this.transport = transport
    this.#deadline = deadline
  }

  /** Connects and authenticates. Resolves with the error if that fails. */
  static open(
    address: Address,
    security: ClientSecurity,
    { deadline, clientId = CLIENT_ID }: Surroundings,
  ): Promise<SecuredConversation | WireError> {
    const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
    const transport = security.tls === undefined ? 'plaintext' : 'tls'
    const setupTimeoutMs = deadline.upTo(RESPONSE_MS + (security.sasl && isFetched(security.sasl) ? TOKEN_WAIT_MS : 0))
    return new Promise((resolve) => {
      const ready = (connection: ClientConnection) =>
        resolve(new SecuredConversation(world, connection, transport, deadline))
      const closed = (error: WireError): void => {
        resolve(error)
        world.close()
      }
      const { network, clock } = world
      new ClientConnection(
        { ready, closed },
        { network, clock, saslWorld: world, address, security, setupTimeoutMs, clientId },
      )
    })
  }

  ask<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    version: number,
    body: Encodable<Request>,
    responseMs = RESPONSE_MS,
  ): Promise<Decoded<Response>> {
    if (!this.#connection.isReady) return Promise.reject(new NoResponse('ENDED', 'the connection has closed'))
    return new Promise((resolve, reject) => {
      const done = (error: WireError | undefined, response: Decoded<Response> | undefined): void => {
        if (error === undefined) resolve(response!)
        else reject(new NoResponse(error.code === 'TIMED_OUT' ? 'SILENT' : 'ENDED', error.message))
      }
      this.#connection.request(api, version, body, done, { timeoutMs: this.#deadline.upTo(responseMs) })
    })
  }

  close(): void {
    this.#world.close()
  }
}
