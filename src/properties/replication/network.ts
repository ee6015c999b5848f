/**
 * Carries whole requests and responses, each on a connection of its own, and shows them to the model. A message arrives at once,
 * unless its kind is held up for its broker. Then commands decide whether and when it arrives, even after its sender has given up.
 */

import type { Api } from '../../protocol/apis.ts'
import { decodeMessage, encodeMessage } from '../../protocol/codec.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import type { SeenRequest } from '../../sim/facts/wire-tap.ts'
import { NEVER } from '../../sim/loop/event-loop.ts'
import type { Clock } from '../../world/clock.ts'
import { received } from '../harness/handlers.ts'
import { ensure } from '../harness/property.ts'
import { CONTROLLER, type Stage } from './stage.ts'

export const CLIENT = 10
const LATENCY_US = 200

export const traffics = [
  'requests to leaders',
  'responses from leaders',
  'requests to the controller',
  'responses from the controller',
  'metadata',
] as const
export type Traffic = (typeof traffics)[number] | 'late response'

/** A process that handles requests. */
export interface Server {
  readonly clock: Clock
  /** Without a response, `respond` closes the connection. */
  handle(call: Call, body: unknown, respond: (response?: Encodable<Message>) => void): void
}

export interface Call {
  readonly request: SeenRequest
  /** Set by the server, which learns through it that the connection has closed. */
  abandon?: (() => void) | undefined
  /** Set while the response is on its way. */
  response?: unknown
  close(): void
}

export interface Sending<Request extends Message, Response extends Message> {
  readonly from: number
  readonly to: number
  readonly api: Api<Request, Response>
  readonly body: Encodable<Request>
  /** Default: the newest. */
  readonly version?: number
  readonly clientId?: string
  /** Set if the simulator's invariants cannot predict the response, so that the sender checks it. */
  readonly isUnusual?: boolean
}

export interface Held {
  readonly node: number
  readonly traffic: Traffic
  readonly call: Call
  readonly deliver: () => void
}

export class Network {
  readonly servers = new Map<number, Server>()
  /** The calls whose senders still wait. */
  readonly calls = new Set<Call>()
  readonly held = new Set<Held>()
  holds: readonly { readonly node: number; readonly traffic: Traffic }[] = []
  /** The number of requests so far. */
  sent = 0
  readonly #stage: Stage
  #late: { readonly api: Api; spared: number } | undefined

  constructor(stage: Stage) {
    this.#stage = stage
  }

  isHeld(node: number, traffic: Traffic): boolean {
    return this.holds.some((hold) => hold.node === node && hold.traffic === traffic)
  }

  hold(node: number, traffic: Traffic): void {
    this.holds = [...this.holds, { node, traffic }]
    this.#stage.clock.apply({ node, resource: 'network', peer: CONTROLLER, untilUs: NEVER })
  }

  /** Holds up a single response of this API, so that later ones overtake it. */
  holdOne(node: number, api: Api, spared: number): void {
    this.#late = { api, spared }
    this.hold(node, 'late response')
  }

  /** The requests whose senders have given up stay in the network. */
  release(node: number, traffic: Traffic): void {
    const { clock, nowUs } = this.#stage
    this.holds = this.holds.filter((hold) => hold.node !== node || hold.traffic !== traffic)
    if (!this.holds.some((hold) => hold.node === node))
      clock.apply({ node, resource: 'network', peer: CONTROLLER, untilUs: nowUs, isLifted: true })
    for (const held of this.held)
      if (held.node === node && held.traffic === traffic && this.calls.has(held.call)) this.deliver(held)
  }

  deliver(held: Held): void {
    this.held.delete(held)
    held.deliver()
  }

  /** Closes the connections to a process that has ended. */
  disconnect(node: number): void {
    this.servers.delete(node)
    for (const call of this.calls) if (call.request.server === node && call.response === undefined) call.close()
  }

  /** Calls `done` once, in an event of `clock`. It gets no response if the connection closes. */
  send<Request extends Message, Response extends Message>(
    clock: Clock,
    sending: Sending<Request, Response>,
    done: (response: Decoded<Response> | undefined) => void,
  ): Call {
    const { from, to, api, version = api.versions.max, clientId = `node-${from}`, isUnusual } = sending
    const { model, nowUs: atUs } = this.#stage
    const bytes = encodeMessage(api.request, version, sending.body)
    const body = decodeMessage(api.request, version, bytes)
    const id = ++this.sent
    const request = { connection: id, client: from, server: to, api, version, correlationId: id, clientId, body, atUs }
    const server = this.servers.get(to)
    const end = (response?: Decoded<Response>) =>
      this.calls.delete(call) && clock.setTimer(from === CLIENT ? 0 : LATENCY_US, () => done(response))
    const close = (): void => {
      if (end()) server?.clock.setTimer(0, () => call.abandon?.())
      for (const held of this.held) if (held.call === call && call.response !== undefined) this.held.delete(held)
    }
    const call: Call = { request, close }
    const respond = (response?: Encodable<Message>): void => {
      ensure(call.response === undefined, `broker ${to} responds twice to ${api.name}`)
      call.abandon = undefined
      if (response === undefined) return call.close()
      const decoded = received(api.response, version, response)
      call.response = decoded
      if (!isUnusual) model.applyResponse({ request, body: decoded })
      if (this.calls.has(call)) this.#carry(call, 'responses from', () => end(decoded))
    }
    // A leader writes the offsets into the batches that it receives.
    const arrive = () =>
      server === this.servers.get(to) &&
      server!.handle(call, from === CLIENT ? decodeMessage(api.request, version, bytes.slice()) : body, respond)
    this.calls.add(call)
    if (server === undefined) call.close()
    else {
      if (!isUnusual) model.applyRequest(request)
      this.#carry(call, 'requests to', () => server.clock.setTimer(LATENCY_US, arrive))
    }
    return call
  }

  #carry(call: Call, direction: 'requests to' | 'responses from', deliver: () => void): void {
    const { client: node, server, api } = call.request
    const mayBeLate = direction === 'responses from' && this.isHeld(node, 'late response')
    const isLate = mayBeLate && api === this.#late?.api && this.#late.spared-- === 0
    const traffic: Traffic = isLate
      ? 'late response'
      : `${direction} ${server === CONTROLLER ? 'the controller' : 'leaders'}`
    if (this.isHeld(node, traffic)) this.held.add({ node, traffic, call, deliver })
    else deliver()
  }
}
