/**
 * One authentication of a client's connection: SaslHandshake, and then SaslAuthenticate for each step of the mechanism. A
 * re-authentication is the same exchange on a connection that is in use (KIP-368). The connection owns the timeout.
 */

import { type Api, apis } from '../../protocol/apis.ts'
import { errorCode, errorName } from '../../protocol/errors.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import { decodeUtf8, encodeUtf8 } from '../../protocol/utf8.ts'
import { drawBelow } from '../../world/random.ts'
import { unsent, type WireError } from '../wire-error.ts'
import { type ClientStep, type SaslWorld, startMechanism } from './client-mechanisms.ts'
import type { ClientSasl } from './client-sasl.ts'

/** What a login needs of its connection. */
export interface LoginChannel {
  /** The broker's address, for messages. */
  readonly name: string
  readonly isRepeated: boolean
  versionFor(api: Api): number | undefined
  /** `done` is not called if the connection closes. */
  send<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    version: number,
    body: Encodable<Request>,
    done: (response: Decoded<Response>) => void,
  ): void
  /** `renewAtUs` is the monotonic time from which the next request must wait for a re-authentication, if there is one. */
  succeeded(renewAtUs: number | undefined): void
  failed(error: WireError): void
}

/** A session is renewed after 85 to 95 % of its lifetime, as in Kafka's client. The jitter spreads the connections of a client. */
const RENEW_PER_MILLE = 850
const JITTER_PER_MILLE = 100

export class ClientLogin {
  readonly #world: SaslWorld
  readonly #sasl: ClientSasl
  readonly #channel: LoginChannel
  #renewAtUs: number | undefined

  constructor(world: SaslWorld, sasl: ClientSasl, channel: LoginChannel) {
    this.#world = world
    this.#sasl = sasl
    this.#channel = channel
  }

  start(): void {
    const channel = this.#channel
    if (channel.versionFor(apis.saslHandshake) !== 1 || channel.versionFor(apis.saslAuthenticate) === undefined) {
      return this.#fail('the broker does not support SaslAuthenticate', true)
    }
    channel.send(apis.saslHandshake, 1, { mechanism: this.#sasl.mechanism }, ({ errorCode: code, mechanisms }) => {
      if (code === errorCode.NONE) return startMechanism(this.#world, this.#sasl, this.#take)
      if (code === errorCode.UNSUPPORTED_SASL_MECHANISM) {
        return this.#fail(`the listener offers only ${mechanisms.join(', ')}`, true)
      }
      // A broker allows one re-authentication a second. A new connection has no such limit.
      if (channel.isRepeated) return this.#fail(`the broker responded with ${errorName(code)}`, false)
      const isOpen = code === errorCode.ILLEGAL_SASL_STATE
      this.#fail(isOpen ? 'the listener does not use SASL; check security.protocol' : errorName(code), true)
    })
  }

  readonly #take = (step: ClientStep): void => {
    const channel = this.#channel
    if (step.kind === 'complete') return channel.succeeded(this.#renewAtUs)
    if (step.kind === 'failed') return this.#fail(step.problem, step.isFinal)
    const { clock, random } = this.#world
    // The session cannot start before the request is sent, so counting from here errs on the safe side.
    const sentUs = clock.monotonicUs()
    const version = channel.versionFor(apis.saslAuthenticate)!
    channel.send(apis.saslAuthenticate, version, { authBytes: encodeUtf8(step.message) }, (response) => {
      const { errorCode: code, errorMessage, authBytes, sessionLifetimeMs } = response
      if (code !== errorCode.NONE) return this.#fail(errorMessage || errorName(code), true)
      if (sessionLifetimeMs > 0) {
        this.#renewAtUs = sentUs + sessionLifetimeMs * (RENEW_PER_MILLE + drawBelow(random, JITTER_PER_MILLE))
      }
      step.onChallenge(decodeUtf8(authBytes) ?? '?', this.#take)
    })
  }

  #fail(problem: string, isFinal: boolean): void {
    const sasl = this.#sasl
    const user = 'username' in sasl ? ` as ${sasl.username}` : ''
    const message = `cannot authenticate to ${this.#channel.name}${user} with ${sasl.mechanism}: ${problem}`
    this.#channel.failed(unsent(isFinal ? 'AUTHENTICATION_FAILED' : 'REFUSED', message))
  }
}
