/** Records the calls to a schema registry as messages. They are not Kafka's protocol: each direction of a connection is one message. */

import type { Flow } from '../../sim/devices/sim-network/network-faults.ts'
import { addressOf } from '../../sim/programs/registry/transport.ts'
import type { Moment } from '../../sim/run/onlooker.ts'
import { type Message, REGISTRY_API } from './message.ts'

export const isRegistryCall = ({ port }: Flow): boolean => port === addressOf('').port

export class RegistryCalls {
  readonly #messages: Message[]
  /** The index in `messages` of the message in transit, by its connection. */
  readonly #inTransit = new Map<number, number>()

  /** Adds to the given messages. */
  constructor(messages: Message[]) {
    this.#messages = messages
  }

  onSend({ atUs, event }: Moment, { from, to, connection, byOpener }: Flow): void {
    this.#inTransit.set(connection, this.#messages.length)
    this.#messages.push({
      from,
      to,
      api: REGISTRY_API,
      isResponse: !byOpener,
      sentUs: atUs,
      sentIn: event,
      arrivedUs: undefined,
    })
  }

  onDelivered({ atUs, event }: Moment, { connection, from }: Flow): void {
    const index = this.#inTransit.get(connection)
    if (index === undefined || this.#messages[index]!.from !== from) return
    this.#inTransit.delete(connection)
    this.#messages[index] = { ...this.#messages[index]!, arrivedUs: atUs, arrivedIn: event }
  }
}
