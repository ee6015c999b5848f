/**
 * A TCP relay between a program and one of its dependencies. It passes bytes on unchanged, so any protocol and TLS work. A trap holds
 * the bytes of one direction, or makes a request fail.
 */

import { connect, type Socket } from 'node:net'
import { ClusterError } from '../../../../cluster/cluster-error.ts'
import { endpointOf } from '../../../../cluster/endpoint.ts'
import { LoopbackServer } from '../../../../real/loopback-server.ts'
import { messageOf } from '../../../../world/message-of.ts'
import type { Dependency } from '../service-test.ts'
import { RequestNames } from './request-names.ts'
import type { Sites, Trap } from './sites.ts'

const HTTP_REFUSAL = 'HTTP/1.1 500 Internal Server Error\r\nconnection: close\r\ncontent-length: 0\r\n\r\n'

export class Relay {
  readonly dependency: Dependency
  /** Whether the program has ever sent anything. */
  isUsed = false
  /** Why the dependency could not be reached, the last time that happened. */
  failure: string | undefined
  /** How many connections and requests have failed because it was down. */
  refusals = 0
  readonly #sites: Sites
  readonly #server = new LoopbackServer((client) => this.#accept(client), { allowHalfOpen: true })
  readonly #clients = new Set<Socket>()
  #isDown = false

  constructor(dependency: Dependency, sites: Sites) {
    this.dependency = dependency
    this.#sites = sites
  }

  get address(): { readonly host: string; readonly port: number } {
    return this.#server.address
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
    if (this.#isDown) return this.#refuse(client)
    const { name, address } = this.dependency
    const server = this.#server.own(connect({ ...address, allowHalfOpen: true, noDelay: true }))
    const names = new RequestNames()
    const toServer = new Direction(client, server)
    const toClient = new Direction(server, client)
    let awaiting: Trap | undefined
    this.#clients.add(client)
    client.on('close', () => this.#clients.delete(client))
    server.on('error', (error: NodeJS.ErrnoException) => {
      if (error.syscall !== 'read' && error.syscall !== 'write')
        this.failure = `The dependency ${name} cannot be reached at ${endpointOf(address)} (${error.code}).`
    })
    client.on('data', (bytes) => {
      this.isUsed = true
      const traps = names.ofRequests(bytes).flatMap(({ text, ...rest }) => {
        return this.#sites.see({ site: `${name} ${text}`, subject: name, ...rest }) ?? []
      })
      const [trap] = traps
      if (trap?.options.of === 'refusal' && names.lastQueryAt !== undefined) {
        const failing = failingQuery(trap.options.site.startsWith(`${name} COMMIT`))
        toServer.pass(Buffer.concat([bytes.subarray(0, names.lastQueryAt), failing]), undefined)
        return trap.spring()
      }
      if (trap?.options.of === 'refusal') {
        server.destroy()
        if (names.protocol === 'http') toClient.finishWith(HTTP_REFUSAL)
        else client.resetAndDestroy()
        return trap.spring()
      }
      if (trap?.options.of === 'response') awaiting = trap
      toServer.pass(bytes, trap?.options.of === 'request' ? trap : undefined)
    })
    server.on('data', (bytes) => {
      names.noteResponse(bytes)
      toClient.pass(bytes, awaiting)
      awaiting = undefined
    })
  }
}

/** A query that makes PostgreSQL itself report a full disk, so that it and its client agree on the state of the transaction. */
function failingQuery(endsTransaction: boolean): Buffer {
  const failure = "DO $$BEGIN RAISE EXCEPTION 'samsa refuses this statement' USING ERRCODE = 'disk_full'; END$$"
  const query = Buffer.from(`Q....${endsTransaction ? 'ROLLBACK; ' : ''}${failure}\0`)
  query.writeUInt32BE(query.length - 1, 1)
  return query
}

/** Passes on the bytes and the end of one socket. It reads no further while they wait, so it buffers only one chunk. */
class Direction {
  readonly #from: Socket
  readonly #to: Socket
  #held: Promise<unknown> | undefined

  constructor(from: Socket, to: Socket) {
    this.#from = from
    this.#to = to
    from.on('end', () => this.#afterHold(() => to.end()))
    // What was passed on must still arrive.
    from.on('close', () => this.#afterHold(() => to.destroySoon()))
    to.on('drain', () => this.#held ?? from.resume())
  }

  pass(bytes: Buffer, trap: Trap | undefined): void {
    if (trap === undefined) return this.#write(bytes)
    this.#from.pause()
    this.#held = trap.ended.then(() => {
      this.#held = undefined
      if (trap.decision === 'drop') for (const socket of [this.#from, this.#to]) socket.destroy()
      else this.#write(bytes)
    })
    trap.spring()
  }

  finishWith(text: string): void {
    this.#to.end(text)
  }

  #write(bytes: Buffer): void {
    if (!this.#to.writable || this.#to.write(bytes)) this.#from.resume()
    else this.#from.pause()
  }

  #afterHold(action: () => void): void {
    if (this.#held === undefined) action()
    else void this.#held.then(action)
  }
}
