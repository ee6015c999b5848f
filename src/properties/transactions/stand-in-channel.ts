/** A `BrokerChannel` whose messages a property can delay or lose. A request that has timed out may still arrive. */

import type { BrokerChannel } from '../../broker/membership/broker-channel.ts'
import type { Api } from '../../protocol/apis.ts'
import type { Decoded, Encodable } from '../../protocol/schema.ts'
import type { Clock } from '../../world/clock.ts'
import type { Step } from '../harness/stateful.ts'

export interface Peer<Of extends Api> {
  /** Called when the request is sent. */
  sent?(to: number, body: Encodable<Of['request']>): void
  handle(to: number, body: Encodable<Of['request']>, respond: (response: Decoded<Of['response']>) => void): void
  /** Called when a message is held back, for at most this long as far as its sender can tell. */
  delayed?(timeoutMs: number): void
}

export class StandInChannel<Of extends Api> {
  /** The requests that wait for their response. */
  readonly inFlight = new Set<{ readonly to: number; readonly fail: () => void }>()
  readonly #api: Of
  readonly #clock: Clock
  readonly #peer: Peer<Of>
  readonly #held: { readonly name: string; readonly arrive: () => void }[] = []
  #holdsNext: 'request' | 'response' | undefined

  constructor(api: Of, clock: Clock, peer: Peer<Of>) {
    this.#api = api
    this.#clock = clock
    this.#peer = peer
  }

  readonly request: BrokerChannel['request'] = (to, _api, body, timeoutMs, done) => {
    const end = (response?: unknown) => {
      timer.cancel()
      if (this.inFlight.delete(call)) done(response as never)
    }
    const call = { to, fail: end }
    const timer = this.#clock.setTimer(timeoutMs * 1000, end)
    const carry = (kind: 'request' | 'response', arrive: () => void) => {
      if (this.#holdsNext !== kind) return void this.#clock.setTimer(0, arrive)
      this.#holdsNext = undefined
      this.#held.push({ name: `${this.#api.name} ${kind}`, arrive })
      this.#peer.delayed?.(timeoutMs)
    }
    const respond = (response: unknown) => carry('response', () => end(response))
    this.#peer.sent?.(to, body as never)
    this.inFlight.add(call)
    carry('request', () => this.#peer.handle(to, body as never, respond))
  }

  close(): void {
    for (const { fail } of this.inFlight) this.#clock.setTimer(0, fail)
  }

  delay(step: Step): void {
    this.#holdsNext = step.pick(['request', 'response'] as const)
    step.say(`the next ${this.#api.name} ${this.#holdsNext} is delayed`)
  }

  deliver(step: Step): void {
    const [message] = this.#held.splice(step.integer(0, this.#held.length - 1), 1)
    if (message === undefined) return
    step.say(`a delayed ${message.name} arrives`)
    message.arrive()
  }

  /** The messages that are still held back are lost. */
  heal(): void {
    this.#holdsNext = undefined
  }
}
