/** Sends ready-made request frames over the simulated network, one at a time on each connection. */

import { FRAME_BYTES_MAX, FrameReceiver } from '../../../src/wire/frame-receiver.ts'
import type { Address, Connection, Network } from '../../../src/world/network.ts'

/** Receives the response frame without its length, or undefined if the connection ended first. */
type Done = (frame: Uint8Array | undefined) => void

interface Link {
  readonly connection: Connection
  isOpen: boolean
  done: Done | undefined
}

export class FrameClient {
  readonly #network: Network
  /** Connections without a request in flight, by address. */
  readonly #idle = new Map<string, Link[]>()

  constructor(network: Network) {
    this.#network = network
  }

  /** Returns a function that gives up on the response and resets the connection. */
  send(address: Address, frame: Uint8Array, done: Done): () => void {
    const key = `${address.host}:${address.port}`
    const idle = this.#idle.get(key)?.filter(({ isOpen }) => isOpen) ?? []
    this.#idle.set(key, idle)
    let link = idle.pop()
    if (link === undefined) link = this.#connect(address, frame)
    else link.connection.send([frame])
    link.done = (response) => {
      link.done = undefined
      if (response !== undefined) this.#idle.get(key)!.push(link)
      done(response)
    }
    return () => close(link)
  }

  #connect(address: Address, first: Uint8Array): Link {
    const receiver = new FrameReceiver(FRAME_BYTES_MAX, (frame) => link.done?.(frame))
    const connection = this.#network.connect(address, {
      connected: () => void connection.send([first]),
      receiveBuffer: () => receiver.receiveBuffer(),
      received: (count) => void receiver.received(count),
      writable: () => undefined,
      ended: () => close(link),
      closed: () => close(link),
    })
    const link: Link = { connection, isOpen: true, done: undefined }
    return link
  }
}

function close(link: Link): void {
  if (!link.isOpen) return
  link.isOpen = false
  link.connection.reset()
  link.done?.(undefined)
}
