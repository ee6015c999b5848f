/** A TCP server on 127.0.0.1 for relays. It knows its connections and those that are opened for them, so that it can end them all. */

import { once } from 'node:events'
import { type AddressInfo, createServer, type ServerOpts, type Socket } from 'node:net'

const HOST = '127.0.0.1'
const CONNECTIONS_MAX = 1000

interface LoopbackOptions extends Pick<ServerOpts, 'allowHalfOpen'> {
  /** Default 1000. */
  readonly connectionsMax?: number
}

export class LoopbackServer {
  readonly #server
  readonly #sockets = new Set<Socket>()

  constructor(
    accept: (client: Socket) => void,
    { connectionsMax = CONNECTIONS_MAX, ...options }: LoopbackOptions = {},
  ) {
    this.#server = createServer({ noDelay: true, ...options }, (client) => accept(this.own(client)))
    this.#server.maxConnections = connectionsMax
  }

  get address(): { readonly host: string; readonly port: number } {
    return { host: HOST, port: (this.#server.address() as AddressInfo).port }
  }

  /** Rejects with Node's error if the port is taken. Default: a free port. */
  async listen(port = 0): Promise<void> {
    await once(this.#server.listen(port, HOST), 'listening')
  }

  /** Includes the socket in `disconnect` and `close`. An error only closes it. */
  own(socket: Socket): Socket {
    this.#sockets.add(socket)
    return socket.on('error', () => undefined).on('close', () => this.#sockets.delete(socket))
  }

  disconnect(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  async close(): Promise<void> {
    this.disconnect()
    await new Promise((resolve) => this.#server.close(resolve))
  }
}
