/**
 * The broker's end of one connection: it receives frames, passes requests to a handler, and sends the responses.
 *
 * Requests start, and their responses are sent, in arrival order. A request starts only when all earlier ones have
 * responses, except that Produce requests are pipelined up to a limit on their count and bytes, unless the
 * handler pauses the pipeline. Handlers may reply in any order. Responses that are ready together go out in one `send`.
 *
 * Back-pressure works both ways. No request starts while the peer is not reading. Nothing is read while too many
 * requests are queued, or after `hold`. After `mute`, no request starts either. The handler is notified of changes in the connection's memory use. If the peer
 * half-closes, the connection closes after the last response.
 *
 * Decoding bodies, checking versions and idle timeouts are left to the handler.
 */

import { apis } from '../protocol/apis.ts'
import { decodeRequestHeader, type RequestHeader } from '../protocol/headers.ts'
import { ProtocolError } from '../protocol/protocol-error.ts'
import { assert } from '../world/assert.ts'
import type { Background, SharedBuffers } from '../world/background.ts'
import { BufferPool } from '../world/buffer-pool.ts'
import { caught } from '../world/caught.ts'
import type { Connection, ConnectionOwner, NetworkError } from '../world/network.ts'
import type { Sizes } from '../world/sizes.ts'
import { Exchange, type ServerRequest } from './exchange.ts'
import { FRAME_BYTES_MAX, FrameReceiver } from './frame-receiver.ts'
import { Outbox, PIECE_BYTES, type ReadBudget, unbounded } from './outbox.ts'
import { unsent, type WireError } from './wire-error.ts'

/** The callbacks of a server connection. */
export interface ServerConnectionHandler {
  readonly meter?: QueueMeter | undefined
  /** Starts a request. Its API or version may be unsupported. */
  request(request: ServerRequest, connection: ServerConnection): void
  /** A Produce request has arrived in shared memory while the pipeline is paused. `request` may later get the same array. */
  waits?(frame: Uint8Array): void
  /** A frame has an unreadable header. All earlier requests have their responses. The handler decides whether to close. */
  malformed(error: ProtocolError, connection: ServerConnection): void
  /** A frame has an invalid length, so this side has half-closed. The handler should limit the wait for the peer's close. */
  unframed?(problem: string): void
  /**
   * The connection's memory use changed. `requestBytes` counts requests from their length field to their response, and
   * `unsentBytes` counts responses that the peer is not reading. Both return to 0 before `closed`. The callback may
   * call `hold` or `release`, but must defer a reset.
   */
  holds?(requestBytes: number, unsentBytes: number, connection: ServerConnection): void
  /** The last call. There is no error if both sides closed normally or this side reset the connection. */
  closed(error: WireError | undefined): void
}

/** Is notified as requests and responses pass the queues of a connection, in order. */
export interface QueueMeter {
  /** A request has been received completely. */
  arrived(): void
  /** The oldest waiting request is about to be passed to the handler. */
  started(): void
  /** The response to the oldest started request has entered the outbox. */
  sending(): void
  /** The network has accepted everything in the outbox. */
  sent(): void
}

/** The limits of a connection, with their defaults. */
export interface ServerConnectionOptions {
  /** The maximum frame size (`socket.request.max.bytes`). Default 104857600. */
  readonly frameBytesMax?: number
  /** The maximum number of pipelined Produce requests, at least 1. Default 5. */
  readonly pipelinedRequestsMax?: number
  /** The maximum total size of pipelined requests; a single request may exceed it. Default 16 MiB. */
  readonly pipelinedBytesMax?: number
  /** Reading stops when more requests than this are waiting to be started. Default 100. */
  readonly queuedRequestsMax?: number
  /** Reading stops when the waiting requests have more bytes than this. Default 1 MiB. */
  readonly queuedBytesMax?: number
  /** The pool for received frames, to which pooled response parts are also returned. Default: no pooling. */
  readonly buffers?: BufferPool
  /** Produce requests may be placed in its buffers, if it has any. */
  readonly background?: Pick<Background, 'openBuffers'> | undefined
  /** The size of the pieces in which stored response parts are read. Default 1048576. */
  readonly pieceBytes?: number
  /** The budget that those reads share with other connections. Default: unlimited. */
  readonly reads?: ReadBudget
  readonly sizes?: Sizes | undefined
}

/** Gathered responses are sent when they reach this size, even if more requests could start first. */
const GATHERED_BYTES_MAX = 262_144

/** How much may follow an invalid frame length. It leaves room for the rest of a TLS handshake or an HTTP request. */
const UNFRAMED_BYTES_MAX = 65_536

/** Stands in for the header that a bare frame lacks. */
const NO_HEADER: RequestHeader = {
  api: undefined,
  apiKey: -1,
  apiVersion: -1,
  correlationId: -1,
  clientId: null,
  bodyStart: 0,
}

/** The owner of an accepted connection. */
export class ServerConnection implements ConnectionOwner {
  readonly #connection: Connection
  readonly #handler: ServerConnectionHandler
  readonly #bounds: Required<ServerConnectionOptions>
  readonly #receiver: FrameReceiver
  readonly #outbox: Outbox
  /** Opened for the first Produce request that the receiver offers. */
  #shared: SharedBuffers | undefined
  /** Frames that have not started. `#next` caches the first one's parsed header. */
  readonly #waiting: Uint8Array[] = []
  #waitingBytes = 0
  #next: Exchange | ProtocolError | undefined
  /** Started requests whose responses have not been queued for sending. */
  readonly #started: Exchange[] = []
  #startedBytes = 0
  #isAdvancing = false
  #isPaused = false
  /** Whether `hold` has paused reading. */
  #isHeld = false
  #isMuted = false
  #isRestricted = false
  #areFramesBare = false
  #receivedBytes = 0
  /** Set after an invalid frame length. A peer that sends more is reset. */
  #receivedBytesMax = Number.POSITIVE_INFINITY
  #reportedRequestBytes = 0
  #reportedUnsentBytes = 0
  /** Whether the peer has half-closed. */
  #hasPeerEnded = false
  /** Whether this side is closing and waits only for `closed`. */
  #isClosing = false
  #reason: WireError | undefined

  constructor(connection: Connection, handler: ServerConnectionHandler, options: ServerConnectionOptions = {}) {
    this.#connection = connection
    this.#handler = handler
    this.#bounds = {
      frameBytesMax: FRAME_BYTES_MAX,
      pipelinedRequestsMax: 5,
      pipelinedBytesMax: options.sizes?.pipelinedRequestBytes ?? 16_777_216,
      queuedRequestsMax: options.sizes?.queuedRequests ?? 100,
      queuedBytesMax: 1_048_576,
      pieceBytes: PIECE_BYTES,
      reads: unbounded,
      sizes: undefined,
      background: undefined,
      ...options,
      buffers: options.buffers ?? new BufferPool({ idleBytesMax: 0 }),
    }
    assert(this.#bounds.pipelinedRequestsMax >= 1, 'one request at least may be unanswered')
    const { frameBytesMax, buffers, pieceBytes, reads } = this.#bounds
    this.#outbox = new Outbox(connection, {
      buffers,
      pieceBytes,
      reads,
      moved: () => (this.#isClosing ? this.#reportMemory() : this.#advance()),
      failed: (error) => {
        this.#reason = unsent('ANSWER_LOST', `the rest of a response cannot be sent: ${error.message}`, error)
        this.reset()
      },
    })
    const queue = (frame: Uint8Array): void => {
      this.#waiting.push(frame)
      handler.meter?.arrived()
      this.#waitingBytes += frame.length
    }
    this.#receiver = new FrameReceiver(frameBytesMax, queue, buffers, options.sizes?.readAheadBytes)
    this.#receiver.placeFrame = (length, first) => this.#sharedFrame(length, first)
  }

  /** The other end. */
  get remote(): Connection['remote'] {
    return this.#connection.remote
  }

  /** The subject of the client's certificate. See `Connection.peerName`. */
  get peerName(): string | undefined {
    return this.#connection.peerName
  }

  /** Whether either side has begun to close. The death of the peer's process looks like a half-close. */
  get isEnding(): boolean {
    return this.#hasPeerEnded || this.#isClosing
  }

  /** The total bytes received and sent. If this stops changing, the connection is idle. */
  get movedBytes(): number {
    return this.#receivedBytes + this.#outbox.leftBytes
  }

  /** Sends the queued responses and half-closes. No further request is read, started or responded to. */
  close(): void {
    if (this.#isClosing) return
    this.#abandon()
    // Further input is dropped, but reading must continue to notice the peer's close.
    if (this.#isPaused) this.#connection.resume()
    this.#outbox.end()
  }

  /**
   * Pauses reading until `release`. A partly received large frame is still completed, because its memory is already
   * counted.
   */
  hold(): void {
    this.#isHeld = true
    if (!this.#isClosing) this.#pauseOrResume()
  }

  release(): void {
    this.#isHeld = false
    if (!this.#isClosing) this.#pauseOrResume()
  }

  /** Like `hold`, but no waiting request starts either, until `unmute`. Started requests still get their responses. */
  mute(): void {
    this.#isMuted = true
    if (!this.#isClosing) this.#pauseOrResume()
  }

  /** Waiting requests may start within this call. */
  unmute(): void {
    this.#isMuted = false
    this.#advance()
  }

  /**
   * Limits a peer that is not trusted yet to frames of `frameBytesMax`, and stops reading while one waits. Its requests do not count
   * in `holds`, so that it cannot use up the memory of others. Undefined lifts the restriction. Call it before a reply.
   */
  restrict(frameBytesMax: number | undefined): void {
    this.#isRestricted = frameBytesMax !== undefined
    this.#receiver.frameBytesMax = Math.min(frameBytesMax ?? Number.POSITIVE_INFINITY, this.#bounds.frameBytesMax)
  }

  /** Whether the frames that have not started have no header, as in the first version of SASL. Call it before a reply. */
  expectBareFrames(areBare: boolean): void {
    this.#areFramesBare = areBare
    this.#next = undefined
  }

  /** Drops everything and closes abruptly. */
  reset(): void {
    this.#outbox.stop()
    this.#abandon()
    this.#connection.reset()
  }

  connected(): void {
    // Accepted connections are established from the start.
  }

  receiveBuffer(): Uint8Array {
    return this.#receiver.receiveBuffer()
  }

  received(count: number): void {
    this.#receivedBytes += count
    if (this.#receivedBytes > this.#receivedBytesMax) return this.reset()
    const waited = this.#waiting.length
    const problem = this.#receiver.received(count)
    const arrived = this.#waiting.length - waited
    this.#advance()
    if (arrived > 0 && this.#started.at(-1)?.pausesPipeline) {
      for (const frame of this.#waiting.slice(-arrived)) if (this.#shared?.isLent(frame)) this.#handler.waits?.(frame)
    }
    if (problem === undefined || this.#isClosing) return
    // The start of the next frame is unknown now. Clients take an orderly close, but not a reset, as a sign of the wrong protocol.
    this.#reason = unsent('MALFORMED_REQUEST', problem)
    this.#receivedBytesMax = this.#receivedBytes + UNFRAMED_BYTES_MAX
    this.close()
    this.#handler.unframed?.(problem)
  }

  writable(): void {
    this.#outbox.writable()
    if (this.#isClosing) this.#reportMemory()
    else this.#advance()
  }

  ended(): void {
    this.#hasPeerEnded = true
    this.#advance()
  }

  closed(error: NetworkError | undefined): void {
    this.#outbox.stop()
    this.#abandon()
    const lost = error && unsent('CLOSED', `the connection was lost: ${error.message}`, error)
    this.#handler.closed(this.#reason ?? lost)
    // Until now the socket could still read into a frame.
    this.#shared?.close()
  }

  /** Only the handler of Produce is known not to keep its frame. A peer that is not trusted yet gets no shared memory. */
  #sharedFrame(length: number, first: Uint8Array): Uint8Array | undefined {
    const isProduce = first.length >= 2 && ((first[0]! << 8) | first[1]!) === apis.produce.key
    if (!isProduce || this.#isRestricted) return undefined
    this.#shared ??= this.#bounds.background?.openBuffers?.()
    return this.#shared?.take(length)
  }

  /**
   * Sends ready responses and starts waiting requests. A synchronous reply re-enters it, and the outer call handles
   * that reply.
   */
  readonly #advance = (): void => {
    if (this.#isAdvancing || this.#isClosing) return
    this.#isAdvancing = true
    this.#outbox.reclaim()
    if (!this.#outbox.isBusy) this.#handler.meter?.sent()
    do this.#gatherAnswers()
    while (this.#startNext())
    this.#isAdvancing = false
    if (this.#isClosing) return
    this.#outbox.send()
    if (!this.#outbox.isBusy) this.#handler.meter?.sent()
    this.#reportMemory()
    this.#pauseOrResume()
    if (this.#hasPeerEnded && this.#started.length === 0 && this.#waiting.length === 0) this.close()
  }

  #gatherAnswers(): void {
    for (let first = this.#started[0]; first?.answer !== undefined; first = this.#started[0]) {
      this.#started.shift()
      this.#handler.meter?.sending()
      this.#startedBytes -= first.bytes.length
      // The batches were copied to the log, and the response does not refer to this buffer.
      if (first.isProduce) {
        this.#bounds.buffers.give(first.bytes)
        this.#shared?.give(first.bytes)
      }
      if (first.answer !== 'none') this.#outbox.add(first.answer)
      if (this.#outbox.readyBytes >= (this.#bounds.sizes?.gatheredResponseBytes ?? GATHERED_BYTES_MAX))
        this.#outbox.send()
    }
  }

  /** Starts the next request if possible, and returns whether it did. */
  #startNext(): boolean {
    const frame = this.#waiting[0]
    if (frame === undefined || this.#outbox.isBusy || this.#isMuted || this.#isClosing) return false
    this.#next ??= this.#readHeader(frame)
    const next = this.#next
    if (!this.#mayStart(next)) return false
    this.#next = undefined
    this.#waiting.shift()
    this.#waitingBytes -= frame.length
    if (next instanceof ProtocolError) this.#handler.malformed(next, this)
    else {
      this.#started.push(next)
      this.#startedBytes += frame.length
      this.#handler.meter?.started()
      this.#handler.request(next, this)
    }
    return true
  }

  #mayStart(next: Exchange | ProtocolError): boolean {
    const last = this.#started.at(-1)
    if (last === undefined) return true
    // If the last started request is a Produce, all earlier ones are too.
    if (next instanceof ProtocolError || !next.isProduce || !last.isProduce || last.pausesPipeline) return false
    const { pipelinedRequestsMax, pipelinedBytesMax } = this.#bounds
    return this.#started.length < pipelinedRequestsMax && this.#startedBytes + next.bytes.length <= pipelinedBytesMax
  }

  #readHeader(frame: Uint8Array): Exchange | ProtocolError {
    // A bare frame can look like a Produce request and be in shared memory, but its handler may keep it.
    if (this.#areFramesBare) return new Exchange(NO_HEADER, frame.slice(), this.#advance)
    return caught(ProtocolError, () => new Exchange(decodeRequestHeader(frame), frame, this.#advance))
  }

  #pauseOrResume(): void {
    const isPausing = this.#mustPause()
    if (isPausing === this.#isPaused) return
    this.#isPaused = isPausing
    if (isPausing) this.#connection.pause()
    else this.#connection.resume()
  }

  /** Reading resumes at half the limits, so that it does not pause and resume for every request. */
  #mustPause(): boolean {
    if ((this.#isHeld || this.#isMuted) && this.#receiver.longFrameBytes === 0) return true
    if (this.#isRestricted) return this.#waiting.length > 0
    const { queuedRequestsMax, queuedBytesMax } = this.#bounds
    const share = this.#isPaused ? 2 : 1
    return this.#waiting.length * share > queuedRequestsMax || this.#waitingBytes * share > queuedBytesMax
  }

  #reportMemory(): void {
    const requestBytes = this.#isRestricted
      ? 0
      : this.#receiver.longFrameBytes + this.#waitingBytes + this.#startedBytes
    const { unsentBytes } = this.#outbox
    if (requestBytes === this.#reportedRequestBytes && unsentBytes === this.#reportedUnsentBytes) return
    this.#reportedRequestBytes = requestBytes
    this.#reportedUnsentBytes = unsentBytes
    this.#handler.holds?.(requestBytes, unsentBytes, this)
  }

  #abandon(): void {
    this.#isClosing = true
    this.#receiver.stop()
    this.#waiting.length = 0
    this.#waitingBytes = 0
    this.#startedBytes = 0
    for (const exchange of this.#started.splice(0)) exchange.abandon()
    this.#reportMemory()
  }
}
