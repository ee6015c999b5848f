/**
 * Two brokers as a client's network. They serve each connection in order, through the handlers that a property gives them, unless a
 * command has prepared a fault for the next request of an API.
 */

import { type Api, apis } from '../../protocol/apis.ts'
import { errorName } from '../../protocol/errors.ts'
import { decodeRequestBody, decodeRequestHeader, encodeResponse } from '../../protocol/headers.ts'
import type { Decoded, Encodable } from '../../protocol/schema.ts'
import { assert } from '../../world/assert.ts'
import type { Clock } from '../../world/clock.ts'
import {
  type Address,
  type Connection,
  type ConnectionOwner,
  inertConnection,
  NetworkError,
} from '../../world/network.ts'
import { lookUp } from '../harness/present.ts'

export type ApiKey = keyof typeof apis
export type RequestOf<Key extends ApiKey> = Decoded<(typeof apis)[Key]['request']>
export type ResponseOf<Key extends ApiKey> = Encodable<(typeof apis)[Key]['response']>

export interface Arrival<Response = never> {
  readonly node: number
  readonly version: number
  /** If it is not 0, the handler changes nothing and responds with this error. */
  readonly code: number
  /** For a handler that returns nothing, because it waits. */
  respond(response: Response): void
}

export type Handlers = {
  [Key in ApiKey]?: (request: RequestOf<Key>, arrival: Arrival<ResponseOf<Key>>) => ResponseOf<Key> | undefined
}

export interface Fault {
  /** The number of requests that it strikes. */
  count: number
  readonly before?: () => void
  readonly code?: number
  readonly isReset?: boolean
  readonly delayMs?: number
  /** Whether the request takes effect before the error, the reset or the delay. */
  readonly isAfterEffect?: boolean
}

interface Line {
  readonly node: number
  readonly owner: ConnectionOwner
  readonly frames: Uint8Array[]
  isClosed: boolean
}

export const NODES = [1, 2] as const
export const addressOf = (nodeId: number) => ({ nodeId, host: `broker-${nodeId}`, port: nodeId })

const LATENCY_MS = 10
const keys = new Map(Object.entries(apis).map(([key, api]) => [api as Api, key as ApiKey]))

export class Brokers {
  readonly handlers: Handlers = {}
  readonly faults = new Map<ApiKey, Fault[]>()
  readonly lines = new Set<Line>()
  /** The broker that refuses connections. */
  down: number | undefined
  /** Whether a delayed request takes effect even after its client has closed the connection. */
  servesAbandoned = true
  delayedRequests = 0
  readonly #clock: Clock
  readonly #note: (text: string) => void
  #isShutDown = false

  constructor(clock: Clock, note: (text: string) => void) {
    this.#clock = clock
    this.#note = note
  }

  prepare(key: ApiKey, fault: Fault): void {
    this.faults.set(key, [...(this.faults.get(key) ?? []), fault].slice(-3))
  }

  stop(node: number): void {
    this.down = node
    for (const line of this.lines) if (line.node === node) this.#close(line, 'RESET')
  }

  /** Drops the work in progress, so that no timer of theirs leads to another. */
  shutDown(): void {
    this.#isShutDown = true
  }

  connect(address: Address, owner: ConnectionOwner): Connection {
    const line: Line = { node: address.port, owner, frames: [], isClosed: false }
    this.lines.add(line)
    if (this.down === line.node) this.#close(line, 'REFUSED')
    else this.#after(1, () => line.isClosed || owner.connected())
    const send = (parts: readonly Uint8Array[]) => {
      if (line.frames.push(new Uint8Array(Buffer.concat(parts))) === 1) this.#after(LATENCY_MS, () => this.#take(line))
      return true
    }
    return { ...inertConnection(address), send, end: () => this.#close(line), reset: () => this.#close(line) }
  }

  #take(line: Line): void {
    if (line.isClosed) return
    const frame = line.frames[0]!
    const { api, apiVersion: version, correlationId, bodyStart } = decodeRequestHeader(frame, 4)
    assert(api !== undefined, 'the client calls a known API')
    const key = lookUp(keys, api)
    const request = decodeRequestBody(api, version, frame, bodyStart)
    const { before, code = 0, isReset, delayMs = 0, isAfterEffect } = this.#faultOf(key) ?? {}
    const serve = (code: number, respond: (response: never) => void) => {
      const response = this.handlers[key]!(request as never, { node: line.node, version, code, respond } as never)
      if (response !== undefined) respond(response as never)
    }
    const respond = (response: never) => {
      const isExpected = (request as { acks?: number }).acks !== 0
      this.#deliver(line, isExpected ? encodeResponse(api, version, correlationId, response) : [])
    }
    before?.()
    if (code !== 0 || isReset) {
      if (isAfterEffect) serve(0, () => undefined)
      this.#note(
        `the ${api.name} request ${isReset ? 'loses its connection' : `fails with ${errorName(code)}`}${isAfterEffect ? ', after it has taken effect' : ''}`,
      )
      return isReset ? this.#close(line, 'RESET') : serve(code, respond)
    }
    if (delayMs === 0) return serve(0, respond)
    this.#note(`the ${api.name} ${isAfterEffect ? 'response' : 'request'} is delayed by ${delayMs} ms`)
    if (isAfterEffect) return serve(0, (response) => this.#after(delayMs, () => respond(response)))
    this.delayedRequests++
    this.#after(delayMs, () => {
      this.delayedRequests--
      if (this.servesAbandoned || !line.isClosed) serve(0, respond)
    })
  }

  #faultOf(key: ApiKey): Fault | undefined {
    const faults = this.faults.get(key) ?? []
    return faults[0] && --faults[0].count === 0 ? faults.shift() : faults[0]
  }

  #deliver(line: Line, parts: readonly Uint8Array[]): void {
    line.frames.shift()
    if (line.frames.length > 0) this.#after(1, () => this.#take(line))
    for (let rest of parts)
      while (rest.length > 0 && !line.isClosed) {
        const buffer = line.owner.receiveBuffer()
        const count = Math.min(buffer.length, rest.length)
        buffer.set(rest.subarray(0, count))
        rest = rest.subarray(count)
        line.owner.received(count)
      }
  }

  #close(line: Line, code?: 'RESET' | 'REFUSED'): void {
    if (!this.lines.delete(line)) return
    line.isClosed = true
    this.#after(0, () => line.owner.closed(code && new NetworkError(code, code)))
  }

  #after(ms: number, fire: () => void): void {
    if (!this.#isShutDown) this.#clock.setTimer(ms * 1000, () => this.#isShutDown || fire())
  }
}
