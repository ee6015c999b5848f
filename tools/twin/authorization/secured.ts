/**
 * Brokers with an authorizer. Their plain listeners are for the test itself, whose anonymous principal is a super user. Two more
 * listeners, of the broker and of the controller, take any user who presents an unsecured OAUTHBEARER token.
 */

import { STANDARD_AUTHORIZER } from '../../../src/broker/config/authorizer-settings.ts'
import type { ListenerKind } from '../../../src/broker/handlers/table.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { decodeResponse, encodeRequest } from '../../../src/protocol/headers.ts'
import { TwinConnection } from '../../../test/support/protocol/connection.ts'
import { listenersAt } from '../broker.ts'

const LOGIN_MODULE = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule'

/** The port at which users log in, for a broker whose plain listener is at `port`. */
export function usersPort(port: number, kind: ListenerKind = 'broker'): number {
  return kind === 'broker' ? port + 1 : port + 1001
}

export function securedSettings(port: number): Readonly<Record<string, string>> {
  const plain = listenersAt(port)
  const users = `USERS://127.0.0.1:${usersPort(port)}`
  const jaas = `${LOGIN_MODULE} required unsecuredLoginStringClaim_sub="node";`
  return {
    listeners: `${plain['listeners']},${users},OPERATORS://127.0.0.1:${usersPort(port, 'controller')}`,
    'advertised.listeners': `${plain['advertised.listeners']},${users}`,
    'controller.listener.names': 'CONTROLLER,OPERATORS',
    'listener.security.protocol.map': `${plain['listener.security.protocol.map']},USERS:SASL_PLAINTEXT,OPERATORS:SASL_PLAINTEXT`,
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'listener.name.users.oauthbearer.sasl.jaas.config': jaas,
    'listener.name.operators.oauthbearer.sasl.jaas.config': jaas,
    'connection.failed.authentication.delay.ms': '0',
    'authorizer.class.name': STANDARD_AUTHORIZER,
    'super.users': 'User:ANONYMOUS',
  }
}

/** A user's connection, which logs in again if the broker has closed it. */
export class UserConnection {
  readonly #connection: TwinConnection
  readonly #name: string

  constructor(port: number, name: string) {
    this.#connection = new TwinConnection(port)
    this.#name = name
  }

  /** @throws if the broker refuses the user. */
  async loggedIn(): Promise<TwinConnection> {
    const connection = this.#connection
    if (connection.isOpen) return connection
    const issuedAt = Math.floor(Date.now() / 1000) - 1
    const parts = [{ alg: 'none' }, { sub: this.#name, iat: issuedAt, exp: issuedAt + 3600 }]
    const token = `${parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')}.`
    const authBytes = new TextEncoder().encode(`n,,\u0001auth=Bearer ${token}\u0001\u0001`)
    await connection.ask(encodeRequest(apis.saslHandshake, 1, 0, 'twin', { mechanism: 'OAUTHBEARER' }))
    const reply = await connection.ask(encodeRequest(apis.saslAuthenticate, 2, 0, 'twin', { authBytes }))
    const response = typeof reply === 'string' ? undefined : decodeResponse(apis.saslAuthenticate, 2, reply).body
    if (response?.errorCode === 0 && response.authBytes.length === 0) return connection
    throw new Error(`${this.#name} could not log in: ${JSON.stringify(response ?? reply)}`)
  }

  close(): void {
    this.#connection.close()
  }
}
