/**
 * When messages arrive, for an onlooker: a request or a response has arrived when the last byte of the `send` that held its end
 * was delivered. What breaks with its connection never does.
 */

import type { Flow } from '../devices/sim-network/network-faults.ts'
import type { SeenRequest, SeenResponse } from '../facts/wire-tap.ts'

/** A message, by the object as which it was announced. */
export type SeenMessage = SeenRequest | SeenResponse

interface OnItsWay {
  readonly message: SeenMessage
  /** Position in its direction of the connection, just behind it. */
  readonly endByte: number
}

/** Directions of connections that are remembered; those that broke with something on its way are forgotten beyond. */
const FLOWS_MAX = 1000

export class Arrivals {
  readonly #onArrived: (message: SeenMessage) => void
  /** By connection and direction, oldest first. */
  readonly #flows = new Map<number, OnItsWay[]>()
  /** Announced within the present `send`. */
  #announced: SeenMessage[] = []

  constructor(onArrived: (message: SeenMessage) => void) {
    this.#onArrived = onArrived
  }

  /** Its last byte is in the `send` that is told of next. */
  announce(message: SeenMessage): void {
    this.#announced.push(message)
  }

  /** These parts are sent, behind what the flow has sent before. */
  onSend(flow: Flow, parts: readonly Uint8Array[]): void {
    if (this.#announced.length === 0) return
    const endByte = parts.reduce((sum, { length }) => sum + length, flow.sentBytes)
    const sent = this.#announced.map((message) => ({ message, endByte }))
    this.#announced = []
    const key = keyOf(flow)
    this.#flows.set(key, [...(this.#flows.get(key) ?? []), ...sent])
    if (this.#flows.size > FLOWS_MAX) this.#flows.delete(this.#flows.keys().next().value!)
  }

  onDelivered(flow: Flow): void {
    const key = keyOf(flow)
    const onItsWay = this.#flows.get(key)
    if (onItsWay === undefined) return
    const left = onItsWay.filter(({ endByte }) => endByte > flow.deliveredBytes)
    if (left.length === 0) this.#flows.delete(key)
    else this.#flows.set(key, left)
    for (const { message, endByte } of onItsWay) if (endByte <= flow.deliveredBytes) this.#onArrived(message)
  }
}

function keyOf({ connection, byOpener }: Flow): number {
  return connection * 2 + (byOpener ? 1 : 0)
}
