/** A link in front of a port of this machine, which a test can cut. */

import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

export class Link {
  /** The port behind it. */
  to = 0
  readonly #sockets = new Set<Socket>()
  readonly #server = createServer((near) => this.#join(near))
  #isCut = false

  /** Returns the address to connect to. */
  async open(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  /** Drops every connection with what is on its way, and every new one. */
  cut(): void {
    this.#isCut = true
    for (const socket of this.#sockets) socket.destroy()
  }

  heal(): void {
    this.#isCut = false
  }

  close(): void {
    this.cut()
    this.#server.close()
  }

  #join(near: Socket): void {
    if (this.#isCut) return void near.destroy()
    const far = connect(this.to, '127.0.0.1')
    for (const [one, other] of [
      [near, far],
      [far, near],
    ] as const) {
      this.#sockets.add(one)
      one.setNoDelay().pipe(other)
      one.on('error', () => other.destroy())
      one.on('close', () => this.#sockets.delete(one) && other.destroy())
    }
  }
}
