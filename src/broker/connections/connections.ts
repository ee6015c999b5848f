/**
 * A node's listeners of one kind, and the connections that they accepted. The rate of connections (`connection-rates.ts`), their number
 * (`admission.ts`) and their memory (`memory.ts`) are limited across these listeners, and all are closed when the broker stops.
 *
 * A connection that has transferred no byte for `connections.max.idle.ms` is reset. A periodic sweep finds these, so
 * that a connection needs no timer of its own. The protocol on a connection is in `wire/server-connection.ts`.
 */

import { ServerConnection } from '../../wire/server-connection.ts'
import type { Timer } from '../../world/clock.ts'
import {
  type Address,
  type Connection,
  type ConnectionOwner,
  type Listener,
  NetworkError,
} from '../../world/network.ts'
import { promised } from '../../world/promises.ts'
import { stopWaitUs } from '../../world/sizes.ts'
import type { ListenerSecurity } from '../config/listener-security.ts'
import type { NodeListener } from '../config/node-listeners.ts'
import { usesSasl } from '../config/sasl/node-sasl.ts'
import { anonymousSession } from '../handlers/request-context.ts'
import type { Services } from '../handlers/services.ts'
import type { ListenerKind } from '../handlers/table.ts'
import { Complaints } from '../observe/complaints.ts'
import { Admission } from './admission.ts'
import { type CertificateSessions, certificateSessions } from './certificate-sessions.ts'
import { ConnectionRates } from './connection-rates.ts'
import { dispatch, type Origin } from './dispatch.ts'
import { ListenerLimits } from './listener-limits.ts'
import { LookAhead } from './look-ahead.ts'
import { ConnectionMemory } from './memory.ts'
import { SaslGate } from './sasl-gate.ts'
import { Throttling } from './throttling.ts'

/** How long connections get to close when the broker stops, or after an invalid frame length. After that they are reset. */
const CLOSE_US = 1_000_000

/** What the idle sweep remembers about a connection, so that transfers need not read the clock. */
interface Activity {
  readonly listener: string
  /** The monotonic time at which it was opened, or of the last sweep that saw activity. */
  sinceUs: number
  /** The bytes that it had transferred at that time. */
  movedBytes: number
}

export class Connections {
  readonly #services: Services
  readonly #kind: ListenerKind
  readonly #open = new Map<ServerConnection, Activity>()
  readonly #rates: ConnectionRates<ServerConnection>
  readonly #admission: Admission<ServerConnection>
  readonly #waiting = new Set<ServerConnection>()
  readonly #memory: ConnectionMemory<ServerConnection>
  readonly #complaints: Complaints
  #isOpen = false
  /** The pending check for connections with too many unsent bytes. */
  #reviewing: Timer | undefined
  #sweep: Timer | undefined
  readonly #listeners = new Map<string, Listener>()
  /** The listeners that accept connections, with the sessions of those that use SSL. */
  readonly #secured = new Map<NodeListener, CertificateSessions | undefined>()
  #onEmpty: (() => void) | undefined

  constructor(services: Services, kind: ListenerKind) {
    this.#services = services
    this.#kind = kind
    const { settings, world, observer, place, listeners } = services
    const isSpared = (name: string) => name === place.listeners.interBroker && listeners.current.broker.length > 1
    const limits = new ListenerLimits(settings, kind, isSpared)
    this.#rates = new ConnectionRates(services, limits, {
      pass: (connection) => this.#admit(connection),
      reject: (connection, why) => this.#reject(connection, why),
    })
    this.#admission = new Admission(limits, (connection) => this.#serve(connection))
    this.#memory = new ConnectionMemory(settings)
    this.#complaints = new Complaints(world.clock, observer.named('network'))
    settings.onChanged(() => this.#admission.admitWaiting())
  }

  /** The number of open connections. */
  get size(): number {
    return this.#open.size
  }

  /** The bytes of requests that have arrived and have no response yet. */
  get requestBytes(): number {
    return this.#memory.requestBytes
  }

  /** The bytes of responses that peers have not read yet. */
  get unsentBytes(): number {
    return this.#memory.unsentBytes
  }

  /** Opens a listener and returns the address that it is bound to. @throws {NetworkError} */
  async listen(listener: NodeListener): Promise<Address> {
    const { world, listeners } = this.#services
    const tls = listeners.current.security.get(listener.name)?.tls
    const accept = (connection: Connection) => this.#accept(connection, listener)
    return promised<Address>(world.promises, (done) => {
      this.#listeners.set(listener.name, world.network.listen(listener.listen, accept, done, tls))
    })
  }

  /** Sets the security of a listener's new connections, also before it is open. Without one, they are rejected. */
  secure(listener: NodeListener, security: ListenerSecurity | undefined): void {
    if (security === undefined) return void this.#secured.delete(listener)
    this.#secured.set(listener, listener.protocol === 'SSL' ? certificateSessions(security.mappingRules) : undefined)
    if (security.tls !== undefined) this.#listeners.get(listener.name)?.renewTls?.(security.tls)
  }

  /** Closes one listener and its connections. */
  closeListener(name: string): void {
    this.#listeners.get(name)?.close()
    this.#listeners.delete(name)
    this.disconnect(name)
  }

  /** Closes the connections of a listener. */
  disconnect(name: string): void {
    for (const [connection, { listener }] of [...this.#open]) if (listener === name) connection.close()
  }

  /** Starts serving. Connections that arrive earlier are rejected. */
  open(): void {
    this.#isOpen = true
  }

  /** Closes the listeners and all connections. Calls `done` when the last one is closed. */
  close(done: () => void): void {
    for (const listener of this.#listeners.values()) listener.close()
    const timer = this.#services.world.clock.setTimer(stopWaitUs(this.#services.world, CLOSE_US), () => {
      for (const connection of [...this.#open.keys()]) connection.reset()
    })
    this.#onEmpty = () => {
      timer.cancel()
      this.#onEmpty = undefined
      done()
    }
    this.#rates.stop()
    this.#sweep?.cancel()
    this.#reviewing?.cancel()
    for (const connection of [...this.#open.keys()]) connection.close()
    if (this.#open.size === 0) this.#onEmpty()
  }

  #accept(connection: Connection, at: NodeListener): ConnectionOwner {
    const { name: listener, protocol } = at
    const sessions = this.#secured.get(at)
    const { settings, world, buffers, fetchBytes, counters } = this.#services
    const queues = counters?.connectionOpened(listener)
    const activity = { listener, sinceUs: world.clock.monotonicUs(), movedBytes: 0 }
    const ahead = new LookAhead(this.#services)
    let closing: Timer | undefined
    const server = new ServerConnection(
      connection,
      {
        meter: queues,
        request: (request) => {
          if (gate !== undefined) return gate.request(request)
          identified ??= this.#identify(origin, sessions!)
          if (identified !== undefined) dispatch(this.#services, identified, request)
        },
        waits: (frame) => ahead.begin(frame),
        malformed: (error, from) => {
          this.#complaints.warn(`connection closed: malformed request header: ${error.message}`)
          this.#services.onRefusal?.(listener, `has sent a malformed request header: ${error.message}`)
          from.close()
        },
        unframed: (problem) => {
          this.#complaints.warn(`connection of ${server.remote.host} closed: ${problem}`)
          this.#services.onRefusal?.(listener, `was disconnected by a broker, which says: ${problem}`)
          closing = world.clock.setTimer(CLOSE_US, () => server.reset())
        },
        holds: (requestBytes, unsentBytes, from) => this.#noteHeld(from, requestBytes, unsentBytes),
        closed: (error) => {
          if (error?.code === 'ANSWER_LOST') this.#complaints.warn(`connection closed: ${error.message}`)
          if (error?.cause instanceof NetworkError && error.cause.code === 'TLS_FAILED') {
            this.#complaints.warn(
              `authentication of ${server.remote.host} on listener ${listener} failed: ${error.cause.message}`,
            )
          }
          closing?.cancel()
          throttling?.closed()
          gate?.closed()
          this.#services.queues.sessions.disconnected(server)
          counters?.connectionClosed(queues!)
          this.#forget(server)
        },
      },
      {
        frameBytesMax: settings.value('socket.request.max.bytes'),
        buffers,
        background: world.background,
        reads: fetchBytes,
        sizes: world.sizes,
        pieceBytes: settings.value('internal.fetch.piece.bytes'),
      },
    )
    const session = { ...anonymousSession(connection.remote.host), securityProtocol: protocol }
    const throttling = this.#kind === 'broker' ? new Throttling(this.#services, server) : undefined
    const complaints = this.#complaints
    const origin = { throttling, kind: this.#kind, listener, complaints, connection: server, session, queues, ahead }
    // A certificate is known only after the handshake.
    let identified: Origin | undefined = sessions === undefined ? origin : undefined
    const gate = usesSasl(protocol) ? new SaslGate(this.#services, origin) : undefined
    this.#open.set(server, activity)
    this.#sweep ??= this.#sweepLater()
    if (!this.#isOpen || !this.#secured.has(at)) server.reset()
    else if (this.#rates.arrive(server, listener, connection.remote.host)) this.#keepWaiting(server)
    return server
  }

  /** Gives a connection the session of its certificate, or closes it. */
  #identify(origin: Origin, sessions: CertificateSessions): Origin | undefined {
    const { connection, listener } = origin
    const session = sessions(connection)
    if (session !== undefined) return { ...origin, session }
    const why = `no rule in ssl.principal.mapping.rules matches ${JSON.stringify(connection.peerName)}`
    this.#complaints.warn(`authentication of ${connection.remote.host} on listener ${listener} failed: ${why}`)
    connection.close()
    return undefined
  }

  #admit(server: ServerConnection): void {
    const admitted = this.#admission.arrive(server, server.remote.host, this.#open.get(server)!.listener)
    if (admitted === 'served') this.#makeRoom()
    if (admitted === 'rejected') this.#reject(server, 'the connection limit is reached')
    else if (admitted === 'waits') this.#keepWaiting(server)
    else if (this.#waiting.has(server)) this.#serve(server)
    else if (this.#memory.isFull) server.hold()
  }

  /** Resets the client connection that has been idle longest, as far as the sweeps know, if a broker's has exceeded the limit. */
  #makeRoom(): void {
    const candidates = this.#admission.displaceable()
    if (candidates.length === 0) return
    const idleSinceUs = (connection: ServerConnection): number => {
      const { movedBytes, sinceUs } = this.#open.get(connection)!
      return movedBytes === connection.movedBytes ? sinceUs : Infinity
    }
    const idlest = candidates.reduce((best, each) => (idleSinceUs(each) < idleSinceUs(best) ? each : best))
    this.#complaints.warn(
      `connection of ${idlest.remote.host} closed: max.connections is reached, and the inter-broker listener needs its slot`,
    )
    this.#admission.leave(idlest)
    idlest.reset()
  }

  #keepWaiting(server: ServerConnection): void {
    this.#waiting.add(server)
    server.hold()
  }

  #reject(server: ServerConnection, why: string): void {
    this.#complaints.warn(`rejected a connection from ${server.remote.host}: ${why}`)
    server.reset()
  }

  /** Starts reading from a connection that had to wait. */
  #serve(connection: ServerConnection): void {
    this.#waiting.delete(connection)
    if (!this.#memory.isFull) connection.release()
  }

  #noteHeld(connection: ServerConnection, requestBytes: number, unsentBytes: number): void {
    if (this.#memory.note(connection, requestBytes, unsentBytes)) {
      for (const each of this.#open.keys()) {
        if (this.#memory.isFull) each.hold()
        else if (!this.#waiting.has(each)) each.release()
      }
    }
    if (this.#kind === 'broker') this.#services.fetchBytes.isScarce = this.#memory.isUnsentMuch
    if (this.#reviewing !== undefined || this.#memory.stalledConnections().length === 0) return
    // Deferred, because the connection that made this call may be one of those to reset.
    this.#reviewing = this.#services.world.clock.setTimer(0, () => {
      this.#reviewing = undefined
      for (const each of this.#memory.stalledConnections()) {
        this.#complaints.warn(
          `connection of ${each.remote.host} closed: it is not reading its responses, and unsent responses exceed the memory limit`,
        )
        each.reset()
      }
    })
  }

  /** Sweeps every tenth of the idle timeout, so an idle connection is reset at most two tenths late. */
  #sweepLater(): Timer | undefined {
    const { settings, world } = this.#services
    const idleUs = settings.value('connections.max.idle.ms') * 1000
    if (idleUs < 0) return undefined
    return world.clock.setTimer(Math.ceil(idleUs / 10), () => {
      const nowUs = world.clock.monotonicUs()
      for (const [connection, activity] of [...this.#open]) {
        const { movedBytes } = connection
        if (activity.movedBytes !== movedBytes) {
          activity.movedBytes = movedBytes
          activity.sinceUs = nowUs
        } else if (activity.sinceUs <= nowUs - idleUs) connection.reset()
      }
      this.#sweep = this.#open.size > 0 ? this.#sweepLater() : undefined
    })
  }

  #forget(connection: ServerConnection): void {
    this.#open.delete(connection)
    this.#waiting.delete(connection)
    this.#rates.leave(connection)
    this.#admission.leave(connection)
    if (this.#open.size === 0) this.#onEmpty?.()
  }
}
