/**
 * Decodes every request and response on the simulated network, independently of both ends.
 *
 * It also finds violations of the protocol (S24): a frame that does not parse at its version, a response out of order, or a
 * response to acks=0. It keeps only the requests that wait for a response. It is not notified when a connection closes, so what is
 * pending on a broken connection stays until the run ends.
 */

import { type Api, apis } from '../../protocol/apis.ts'
import { joined } from '../../protocol/bytes.ts'
import { readMessage } from '../../protocol/codec.ts'
import { errorCode } from '../../protocol/errors.ts'
import { correlationIdOf, decodeRequestHeader, decodeResponse } from '../../protocol/headers.ts'
import type { ProduceRequest } from '../../protocol/messages/00-produce.ts'
import { ProtocolError } from '../../protocol/protocol-error.ts'
import { Reader } from '../../protocol/reader.ts'
import type { Flow } from '../devices/sim-network/network-faults.ts'

/** A request as its client sent it. */
export interface SeenRequest {
  readonly connection: number
  /** The node that sent it. */
  readonly client: number
  /** The node that it was sent to. */
  readonly server: number
  readonly api: Api
  readonly version: number
  readonly correlationId: number
  readonly clientId: string | null
  readonly body: unknown
  readonly atUs: number
}

/** A response as the broker sent it. */
export interface SeenResponse {
  readonly request: SeenRequest
  readonly body: unknown
}

export interface WireListener {
  onRequest(request: SeenRequest, frame: Frame): void
  onResponse(response: SeenResponse, frame: Frame): void
  /** The protocol was violated. */
  onBreach(message: string): void
}

/** Kafka's default of `socket.request.max.bytes`, which is far more than any plan needs. */
const FRAME_BYTES_MAX = 104_857_600
/** The number of connections above which idle ones are forgotten. */
const CONNECTIONS_MAX = 256

const NO_BYTES = new Uint8Array(0)

/** A frame without its length, in bytes `[start, end)`. They are valid only during the `send`. */
export interface Frame {
  readonly bytes: Uint8Array
  readonly start: number
  readonly end: number
}

/** Copies byte fields, because a request is kept until its response. */
class CopyingReader extends Reader {
  override view(length: number): Uint8Array {
    return new Uint8Array(super.view(length))
  }
}

/** The bytes of one direction that are not a whole frame yet. */
class Frames {
  #rest: Uint8Array = NO_BYTES
  readonly #onTooLong: (bytes: number) => void
  #isLost = false

  constructor(onTooLong: (bytes: number) => void) {
    this.#onTooLong = onTooLong
  }

  /** No frame is incomplete. */
  get isIdle(): boolean {
    return this.#rest.length === 0 && !this.#isLost
  }

  /** Calls `onFrame` for each frame that the parts complete. */
  take(parts: readonly Uint8Array[], onFrame: (frame: Frame) => void): void {
    if (this.#isLost) return
    const first = parts[0]
    const bytes =
      this.#rest.length === 0 && parts.length === 1 && first !== undefined ? first : joined([this.#rest, ...parts])
    let at = 0
    while (at + 4 <= bytes.length) {
      const length = ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>> 0
      if (length > FRAME_BYTES_MAX) {
        // The start of the next frame is unknown.
        this.#isLost = true
        this.#onTooLong(length)
      }
      if (at + 4 + length > bytes.length) break
      onFrame({ bytes, start: at + 4, end: at + 4 + length })
      at += 4 + length
    }
    this.#rest = at === bytes.length || this.#isLost ? NO_BYTES : bytes.slice(at)
  }
}

interface Connection {
  readonly requests: Frames
  readonly responses: Frames
  /** Requests that wait for a response, oldest first. */
  readonly waiting: SeenRequest[]
}

export class WireTap {
  readonly #listener: WireListener
  readonly #nowUs: () => number
  readonly #connections = new Map<number, Connection>()
  #connectionsMax = CONNECTIONS_MAX

  constructor(listener: WireListener, nowUs: () => number) {
    this.#listener = listener
    this.#nowUs = nowUs
  }

  /** Receives the bytes of one `send`. */
  onSend(flow: Flow, parts: readonly Uint8Array[]): void {
    const connection = this.#connection(flow.connection)
    if (flow.byOpener) connection.requests.take(parts, (frame) => this.#request(flow, connection, frame))
    else connection.responses.take(parts, (frame) => this.#response(connection, frame))
  }

  #connection(id: number): Connection {
    let connection = this.#connections.get(id)
    if (connection === undefined) {
      connection = { requests: this.#frames('a request'), responses: this.#frames('a response'), waiting: [] }
      if (this.#connections.size >= this.#connectionsMax) this.#forgetIdle()
      this.#connections.set(id, connection)
    }
    return connection
  }

  #frames(what: string): Frames {
    return new Frames((bytes) => this.#listener.onBreach(`${what} claims to have ${bytes} bytes`))
  }

  /** An idle connection has no state, so it can continue as if it were new. */
  #forgetIdle(): void {
    for (const [id, { requests, responses, waiting }] of this.#connections) {
      if (waiting.length === 0 && requests.isIdle && responses.isIdle) this.#connections.delete(id)
    }
    this.#connectionsMax = Math.max(CONNECTIONS_MAX, 2 * this.#connections.size)
  }

  #request(flow: Flow, connection: Connection, frame: Frame): void {
    const { bytes, start, end } = frame
    try {
      const header = decodeRequestHeader(bytes, start, end)
      const { api } = header
      if (api === undefined) return this.#listener.onBreach(`a request has the unknown API key ${header.apiKey}`)
      const reader = new CopyingReader(bytes, header.bodyStart, end)
      const body = readMessage(api.request, header.apiVersion, reader)
      reader.expectEnd(api.request.name)
      const request: SeenRequest = {
        connection: flow.connection,
        client: flow.from,
        server: flow.to,
        api,
        version: header.apiVersion,
        correlationId: header.correlationId,
        clientId: header.clientId,
        body,
        atUs: this.#nowUs(),
      }
      const isSilent = api.key === apis.produce.key && (body as ProduceRequest).acks === 0
      if (!isSilent) connection.waiting.push(request)
      this.#listener.onRequest(request, frame)
    } catch (error) {
      this.#breach('a request', error)
    }
  }

  #response(connection: Connection, frame: Frame): void {
    try {
      const request = connection.waiting.shift()
      const correlationId = correlationIdOf(frame.bytes, frame.start, frame.end)
      if (request === undefined) {
        return this.#listener.onBreach(`response ${correlationId} matches no pending request`)
      }
      if (request.correlationId !== correlationId) {
        const { name } = request.api
        return this.#listener.onBreach(
          `response ${correlationId} arrived before the response to ${name} ${request.correlationId}`,
        )
      }
      this.#listener.onResponse({ request, body: this.#body(request, frame) }, frame)
    } catch (error) {
      this.#breach('a response', error)
    }
  }

  #body({ api, version }: SeenRequest, { bytes, start, end }: Frame): unknown {
    // A broker responds in version 0 to a version of ApiVersions that it does not know.
    const isFallback =
      api === apis.apiVersions && new Reader(bytes, start + 4, end).int16() === errorCode.UNSUPPORTED_VERSION
    return decodeResponse(api, isFallback ? 0 : version, bytes, start, end).body
  }

  #breach(what: string, error: unknown): void {
    if (!(error instanceof ProtocolError)) throw error
    this.#listener.onBreach(`${what} does not parse: ${error.message}`)
  }
}
