/**
 * Reports the arrival of messages to an onlooker. A message has arrived when the `send` that held its last byte is delivered.
 * A message on a connection that breaks never arrives.
 */

import type { Flow } from '../devices/sim-network/network-faults.ts'
import type { SeenRequest, SeenResponse } from '../facts/wire-tap.ts'

/** A message is identified by the object that was announced. */
export type SeenMessage = SeenRequest | SeenResponse

interface OnItsWay {
  readonly message: SeenMessage
  /** The position of its end in its direction of the connection. */
  readonly endByte: number
}

/** The number of directions that are remembered. This bounds the memory for connections that broke with data in flight. */
const FLOWS_MAX = 1000

export class Arrivals {
  readonly #onArrived: (message: SeenMessage) => void
  /** By connection and direction, oldest first. */
  readonly #flows = new Map<number, OnItsWay[]>()
  /** The messages that were announced during the current `send`. */
  #announced: SeenMessage[] = []

  constructor(onArrived: (message: SeenMessage) => void) {
    this.#onArrived = onArrived
  }

  /** Announces a message whose last byte is in the next call of `onSend`. */
  announce(message: SeenMessage): void {
    this.#announced.push(message)
  }

  /** These parts are sent after the flow's earlier bytes. */
  onSend(flow: Flow, parts: readonly Uint8Array[]): void {
    if (this.#announced.length === 0) return
    const endByte = parts.reduce((sum, { length }) => sum + length, flow.sentBytes)
    const sent = this.#announced.map((message) => ({ message, endByte }))
    this.#announced = []
    const key = flowKey(flow)
    this.#flows.set(key, [...(this.#flows.get(key) ?? []), ...sent])
    if (this.#flows.size > FLOWS_MAX) this.#flows.delete(this.#flows.keys().next().value!)
  }

  onDelivered(flow: Flow): void {
    const key = flowKey(flow)
    const onItsWay = this.#flows.get(key)
    if (onItsWay === undefined) return
    const left = onItsWay.filter(({ endByte }) => endByte > flow.deliveredBytes)
    if (left.length === 0) this.#flows.delete(key)
    else this.#flows.set(key, left)
    for (const { message, endByte } of onItsWay) if (endByte <= flow.deliveredBytes) this.#onArrived(message)
  }
}

function flowKey({ connection, byOpener }: Flow): number {
  return connection * 2 + (byOpener ? 1 : 0)
}
