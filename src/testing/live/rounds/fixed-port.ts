/**
 * The fixed address at which services look for the brokers. It passes each connection on to the listener of the process that has
 * opened it. The client learns that listener's addresses there, so several services and their second instances can share the port.
 */

import { connect, type Socket } from 'node:net'
import { ClusterError } from '../../../cluster/cluster-error.ts'
import { LoopbackServer } from '../../../real/loopback-server.ts'
import { descendantsOf } from '../../../real/processes/descendants.ts'
import { ownerOfSocket } from '../../../real/processes/socket-owner.ts'
import { messageOf } from '../../../world/message-of.ts'
import type { Running } from '../processes/instance.ts'

export class FixedPort {
  readonly #port: number
  readonly #running: () => readonly Running[]
  readonly #server = new LoopbackServer((client) => this.#accept(client))

  /** `running` returns the processes that may connect. The first gets the connections of unknown owners. */
  constructor(port: number, running: () => readonly Running[]) {
    this.#port = port
    this.#running = running
  }

  /** @throws {ClusterError} */
  async listen(): Promise<void> {
    await this.#server.listen(this.#port).catch((error) => {
      throw new ClusterError(
        `cannot listen on port ${this.#port} (--port): ${messageOf(error)}; if another Kafka runs there, stop it`,
      )
    })
  }

  close(): Promise<void> {
    return this.#server.close()
  }

  #accept(client: Socket): void {
    const all = this.#running()
    const isOwner = ({ pid }: Running) =>
      ownerOfSocket([pid, ...descendantsOf(pid).keys()], client.remotePort ?? 0) !== undefined
    const owner = all.slice(1).find(isOwner) ?? all[0]
    if (owner?.address === undefined) return void client.destroy()
    const broker = this.#server.own(connect({ ...owner.address, noDelay: true }))
    client.on('error', () => broker.destroy()).pipe(broker)
    broker.on('error', () => client.destroy()).pipe(client)
  }
}
