/**
 * A TCP relay between a program and one of its dependencies. It passes bytes on unchanged, so any protocol and TLS work. A trap holds
 * the bytes of one direction, or makes a request fail.
 */

import { connect, type Socket } from 'node:net'
import { ClusterError } from '../../../../cluster/cluster-error.ts'
import { endpointOf } from '../../../../cluster/endpoint.ts'
import { LoopbackServer } from '../../../../real/loopback-server.ts'
import type { Unjudged } from '../../../../verdicts/judge/unjudged.ts'
import type { Place } from '../../../../verdicts/outcome/outcome.ts'
import type { StepTally } from '../../../../verdicts/sites/step-health.ts'
import { messageOf } from '../../../../world/message-of.ts'
import type { Dependency } from '../service-test.ts'
import { DependencyTraffic } from './dependency-traffic.ts'
import { RelayedConnection } from './relayed-connection.ts'
import type { Sites } from './sites.ts'

export class Relay {
  readonly dependency: Dependency
  /** Whether the program has ever sent anything. */
  isUsed = false
  /** Why the dependency could not be reached, the last time that happened. */
  failure: string | undefined
  /** How many connections and requests have failed because it was down. */
  refusals = 0
  readonly #traffic: DependencyTraffic
  readonly #server = new LoopbackServer((client) => this.#accept(client), { allowHalfOpen: true })
  readonly #clients = new Set<Socket>()
  #isDown = false

  constructor(dependency: Dependency, sites: Sites) {
    this.dependency = dependency
    this.#traffic = new DependencyTraffic(dependency, sites)
  }

  get address(): { readonly host: string; readonly port: number } {
    return this.#server.address
  }

  /** The HTTP requests that the dependency has executed, with a place such as `bank/charges` for each route. */
  get places(): readonly Place[] {
    return this.#traffic.places
  }

  /** The dependency or its routes, if they may have effects that neither `places` nor its tables show. */
  get unjudged(): readonly Unjudged[] {
    return this.#traffic.unjudged
  }

  /** How the requests of the warm-up have ended. */
  get tallies(): readonly StepTally[] {
    return this.#traffic.tallies
  }

  /** @throws {ClusterError} if its fixed port is taken */
  async listen(): Promise<void> {
    const { name, port } = this.dependency
    await this.#server.listen(port).catch((error) => {
      const advice = 'the relay takes the place of the dependency, so run that on another port'
      throw new ClusterError(`cannot listen for the dependency ${name}: ${messageOf(error)}; ${advice}`)
    })
  }

  /** While it is down, every connection is reset. */
  setDown(isDown: boolean): void {
    this.#isDown = isDown
    if (isDown) for (const client of this.#clients) this.#refuse(client)
  }

  close(): Promise<void> {
    return this.#server.close()
  }

  #refuse(client: Socket): void {
    this.refusals++
    if (!client.destroyed) client.resetAndDestroy()
  }

  #accept(client: Socket): void {
    // The first `fetch` of a process in Node 20 can hang for ever if its connection is reset before it has sent its request.
    if (this.#isDown && this.#traffic.hasHttp) client.once('readable', () => this.#connect(client))
    else this.#connect(client)
  }

  #connect(client: Socket): void {
    if (this.#isDown) return this.#refuse(client)
    const { name, address } = this.dependency
    const server = this.#server.own(connect({ ...address, allowHalfOpen: true, noDelay: true }))
    new RelayedConnection(client, server, this.#traffic).start()
    this.#clients.add(client)
    client.on('close', () => this.#clients.delete(client))
    server.on('error', (error: NodeJS.ErrnoException) => {
      if (error.syscall !== 'read' && error.syscall !== 'write')
        this.failure = `The dependency ${name} cannot be reached at ${endpointOf(address)} (${error.code}).`
    })
    client.once('data', () => {
      this.isUsed = true
    })
  }
}
