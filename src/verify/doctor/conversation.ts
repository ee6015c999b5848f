/**
 * A connection to a port that may or may not be Kafka's. It sends one request at a time, and classifies every way in
 * which a response can fail to arrive. samsa's client is not used here, because it connects to advertised addresses on
 * its own and retries silently. Every wait is bounded by the command's deadline.
 */

import { lookup } from 'node:dns/promises'
import { connect as connectPlainly, type LookupFunction, type Socket } from 'node:net'
import { connect as connectSecurely, type TLSSocket } from 'node:tls'
import type { Api } from '../../protocol/apis.ts'
import { correlationIdOf, decodeResponse, encodeRequest } from '../../protocol/headers.ts'
import { ProtocolError } from '../../protocol/protocol-error.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import { systemCodeOf } from '../../real/system-errors.ts'
import type { ClientSecurity } from '../../wire/client-security.ts'
import type { Address } from '../../world/network.ts'
import { type Deadline, within } from './deadline.ts'

/** Resolves a host name to its addresses. Rejects if the name is unknown. */
export type LookUp = (name: string) => Promise<readonly { readonly address: string; readonly family: number }[]>

/** The name resolver and the overall deadline, which tests replace. */
export interface Surroundings {
  readonly lookUp: LookUp
  readonly deadline: Deadline
  /** The settings of `--command-config`. Default: the protocol is found by trying. */
  readonly security?: ClientSecurity | undefined
  readonly clientId?: string | undefined
}

export type Transport = 'plaintext' | 'tls'

/**
 * Why there is no response.
 * - `NO_NAME`: the host name does not resolve.
 * - `REFUSED`: nothing listens on the port.
 * - `NO_WAY`: there is no route, or the system gave up.
 * - `NO_CONNECTION`: connecting timed out.
 * - `NO_TLS`: the TLS handshake failed.
 * - `ENDED`: the peer closed the connection.
 * - `SILENT`: the peer sent nothing in time.
 * - `NOT_KAFKA`: the peer sent something else.
 */
export type Silence = 'NO_NAME' | 'REFUSED' | 'NO_WAY' | 'NO_CONNECTION' | 'NO_TLS' | 'ENDED' | 'SILENT' | 'NOT_KAFKA'

export class NoResponse extends Error {
  override readonly name = 'NoResponse'
  readonly code: Silence
  /** The first bytes that arrived instead of a response. */
  readonly said: Buffer

  constructor(code: Silence, message: string, said: Buffer = Buffer.alloc(0)) {
    super(message)
    this.code = code
    this.said = said
  }
}

export const CLIENT_ID = 'samsa-doctor'
const CONNECT_MS = 3000
export const RESPONSE_MS = 3000
/** A larger length means another protocol: `HTTP` and TLS alerts both exceed this if read as a length. */
const FRAME_BYTES_MAX = 128 * 1024 * 1024

/** The resolver of the operating system. */
export const systemLookUp: LookUp = (name) => lookup(name, { all: true })

/** What the checks need of a connection. */
export type Conversing = Pick<Conversation, 'transport' | 'certificateProblem' | 'ask' | 'close'>

/** One connection, with at most one request in flight. */
export class Conversation {
  readonly transport: Transport
  /** Why a client that verifies certificates would reject this one. Undefined if it is trusted, or without TLS. */
  readonly certificateProblem: string | undefined
  readonly #socket: Socket
  readonly #deadline: Deadline
  readonly #clientId: string
  #received: Buffer[] = []
  #receivedBytes = 0
  #isOver = false
  #wake: () => void = () => undefined
  #nextId = 1

  private constructor(socket: Socket, transport: Transport, { deadline, clientId = CLIENT_ID }: Surroundings) {
    this.#clientId = clientId
    this.#socket = socket
    this.#deadline = deadline
    this.transport = transport
    const problem = transport === 'tls' ? (socket as TLSSocket).authorizationError : undefined
    this.certificateProblem = problem ? String(problem instanceof Error ? problem.message : problem) : undefined
    socket.on('data', (chunk: Buffer) => {
      this.#received.push(chunk)
      this.#receivedBytes += chunk.length
      this.#wake()
    })
    const end = () => {
      this.#isOver = true
      this.#wake()
    }
    socket.on('error', end).on('end', end).on('close', end)
  }

  /** Connects. @throws {NoResponse} */
  static async open({ host, port }: Address, transport: Transport, around: Surroundings): Promise<Conversation> {
    const { lookUp, deadline } = around
    // The host and the port may come from a Metadata response.
    if (host === '') throw new NoResponse('NO_NAME', 'the name is empty')
    if (port < 1 || port > 65_535) throw new NoResponse('NO_WAY', 'there is no such port')
    const addresses = await within(deadline.upTo(CONNECT_MS), lookUp(host), undefined).catch((error: Error) => {
      throw new NoResponse('NO_NAME', error.message)
    })
    if (addresses === undefined || addresses.length === 0)
      throw new NoResponse('NO_NAME', 'it was not resolved in time')
    const known: LookupFunction = (_name, _options, done) => done(null, [...addresses])
    const options = { host, port, lookup: known, autoSelectFamily: true, autoSelectFamilyAttemptTimeout: 1000 }
    const socket =
      transport === 'plaintext'
        ? connectPlainly(options)
        : connectSecurely({ ...options, rejectUnauthorized: false, ...(isName(host) ? { servername: host } : {}) })
    const opened = new Promise<true>((resolve, reject) => {
      socket.once(transport === 'plaintext' ? 'connect' : 'secureConnect', () => resolve(true))
      socket.once('error', reject)
      socket.once('close', () => reject(new NoResponse('ENDED', 'the connection ended at once')))
    })
    const isOpen = await within(deadline.upTo(CONNECT_MS), opened, false).catch((error: Error) => {
      socket.destroy()
      throw explained(error, transport)
    })
    if (isOpen) return new Conversation(socket, transport, around)
    socket.destroy()
    throw new NoResponse('NO_CONNECTION', 'no connection in time')
  }

  /** Sends a request and returns its response. @throws {NoResponse} */
  async ask<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    version: number,
    body: Encodable<Request>,
    responseMs = RESPONSE_MS,
  ): Promise<Decoded<Response>> {
    const id = this.#nextId++
    if (!this.#isOver) this.#socket.write(encodeRequest(api, version, id, this.#clientId, body))
    const frame = await this.#frame(this.#deadline.upTo(responseMs))
    try {
      if (correlationIdOf(frame) === id) return decodeResponse(api, version, frame).body
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
    }
    throw new NoResponse('NOT_KAFKA', `it is not a response to ${api.name}`, frame)
  }

  close(): void {
    this.#socket.destroy()
  }

  /** Waits for the next frame, and returns it without its length prefix. */
  async #frame(milliseconds: number): Promise<Buffer> {
    const endMs = performance.now() + milliseconds
    for (;;) {
      const bytes = this.#frameBytes()
      if (bytes !== undefined && this.#receivedBytes >= 4 + bytes) {
        const all = Buffer.concat(this.#received)
        this.#received = [all.subarray(4 + bytes)]
        this.#receivedBytes -= 4 + bytes
        return all.subarray(4, 4 + bytes)
      }
      const leftMs = endMs - performance.now()
      if (this.#isOver || leftMs <= 0) throw this.#withoutFrame()
      const woken = new Promise<void>((resolve) => {
        this.#wake = resolve
      })
      await within(leftMs, woken, undefined)
    }
  }

  /** The length of the next frame, or undefined if its prefix has not arrived yet. */
  #frameBytes(): number | undefined {
    if (this.#receivedBytes < 4) return undefined
    if (this.#received[0]!.length < 4) this.#received = [Buffer.concat(this.#received)]
    const bytes = this.#received[0]!.readInt32BE(0)
    if (bytes >= 4 && bytes <= FRAME_BYTES_MAX) return bytes
    throw new NoResponse('NOT_KAFKA', 'it is not a Kafka frame', this.#received[0]!.subarray(0, 256))
  }

  #withoutFrame(): NoResponse {
    const said = Buffer.concat(this.#received).subarray(0, 256)
    if (!this.#isOver) return new NoResponse('SILENT', 'no response in time', said)
    return new NoResponse('ENDED', 'the connection closed without a response', said)
  }
}

function isName(host: string): boolean {
  return !/^[\d.]+$|:/.test(host)
}

/** Classifies a connection error. If a name has several addresses, the error of the last one is used. */
function explained(error: Error, transport: Transport): NoResponse {
  const last = error instanceof AggregateError ? (error.errors.at(-1) as Error) : error
  const code = systemCodeOf(last)
  // A peer that sends a TLS alert does speak TLS. It may require a client certificate.
  if (code.startsWith('ERR_SSL') && code.includes('ALERT')) return new NoResponse('ENDED', last.message)
  if (code === 'ECONNREFUSED') return new NoResponse('REFUSED', code)
  const isHandshake = code.startsWith('ERR_SSL') || code === 'EPROTO' || code === 'ECONNRESET' || code === 'ENDED'
  if (isHandshake) return new NoResponse(transport === 'tls' ? 'NO_TLS' : 'ENDED', last.message)
  return new NoResponse('NO_WAY', code === '' ? last.message : code)
}
