/**
 * One TCP connection and its owner.
 *
 * All sends of one event go out in one gathered write after that event. Small parts are copied together first, because
 * each write to a Node socket costs more than a microsecond. If more input is about to be read, the write waits for the
 * responses to it, since the write dominates the cost of short responses.
 *
 * `reading.ts` receives the bytes. Bytes that did not arrive in an owner's buffer are copied to it, or held while the
 * owner is paused.
 *
 * The owner gets `closed` once, after the socket is released, and no call after that. After `reset` it gets only
 * `closed`. After the node has stopped it gets nothing.
 */

import type { Socket } from 'node:net'
import { assert } from '../world/assert.ts'
import { type Address, type Connection, type ConnectionOwner, NetworkError } from '../world/network.ts'
import { copyBytes } from './copy-bytes.ts'
import type { Life } from './life.ts'
import { nativeNextTick, nativeSetImmediate } from './native-timers.ts'
import { hasLostItsPeer, type Reader, type Reading } from './reading.ts'
import { networkError } from './system-errors.ts'

/** The size of the buffer for the first read, which comes before the owner is asked for buffers. */
const firstBufferBytes = 1024
/** The size of a buffer for bytes that will be held: one TLS record. */
const heldBufferBytes = 16_384

/** Parts up to this size are copied together, into blocks of up to `blockBytesMax`. */
const copiedPartBytesMax = 1024
const blockBytesMax = 8192

/** A write waits for further reads only up to this many bytes, so that the peer does not sit idle. */
const readAheadOfWriteBytesMax = 196_608

/** What lies below a socket that is not itself the TCP socket. */
export interface Transport {
  readonly tcp: Socket
  errorOf(cause: Error): NetworkError
}

/** A connection over a Node socket. Call `attach` and `belongTo` before any event. */
export class SocketConnection implements Connection, Reader {
  readonly remote: Address
  readonly #life: Life
  #socket: Socket | undefined
  #tcp: Socket | undefined
  #owner: ConnectionOwner | undefined
  #error: NetworkError | undefined
  /** The parts sent during this event. */
  #queue: Uint8Array[] = []
  #queueBytes = 0
  /** Whether the current read filled its buffer, so that another will follow at once if there is more input. */
  #isMoreToRead = false
  #readSinceWriteBytes = 0
  /** Whether the queued write waits until the available input has been read. */
  #isWriteLate = false
  #isEnded = false
  /** Whether the connection was reset by this side or has closed. The owner then gets only `closed`. */
  #isOver = false
  #isPaused = false
  #ownBuffer: Uint8Array | undefined
  #hasReceived = false
  /** Bytes that were read but not delivered, because the owner paused. */
  #held: Uint8Array | undefined
  /** The end and the close, if they came while bytes were held. */
  readonly #late: (() => void)[] = []

  constructor(life: Life, remote: Address) {
    this.#life = life
    this.remote = remote
  }

  /** Subscribes to the socket's events. */
  attach(socket: Socket, reading: Reading, { tcp, errorOf }: Transport = { tcp: socket, errorOf: networkError }): void {
    this.#socket = socket
    this.#tcp = tcp
    const forget = this.#life.whenOver(() => socket.destroy())
    const detach = this.#life.pausesWith({ pause: () => socket.pause(), resume: () => this.#readOn() })
    if (reading === 'copied') socket.on('data', (bytes: Uint8Array) => this.#deliver(bytes))
    socket.on('connect', () => this.reportConnected())
    socket.on('drain', () => this.#notify((owner) => owner.writable()))
    socket.on('end', () => this.#afterHeld(() => this.#ended(socket)))
    socket.on('error', (error) => {
      // Errors after our own reset are expected.
      if (!this.#isOver) this.#error ??= errorOf(error)
    })
    socket.on('close', () => {
      forget()
      detach()
      if (this.#error !== undefined) this.#held = undefined
      this.#afterHeld(() => {
        this.#isOver = true
        this.#owner?.closed(this.#error)
      })
    })
  }

  belongTo(owner: ConnectionOwner): void {
    this.#owner = owner
    // An accepted socket is paused until it has an owner. Keep it paused if the owner asked for that.
    this.#readOn()
  }

  /** Takes bytes that were read before `attach`. They are delivered in a later event. */
  takeEarly(bytes: Uint8Array): void {
    this.#held = bytes
    this.#life.later(this.#deliverHeld)
  }

  reportConnected(): void {
    this.#notify((owner) => owner.connected())
  }

  get unsentBytes(): number {
    return this.#isOver ? 0 : this.#queueBytes + (this.#socket?.writableLength ?? 0)
  }

  send(parts: readonly Uint8Array[]): boolean {
    const socket = this.#socket
    if (socket === undefined || this.#isSilent || this.#isEnded || !socket.writable) return false
    if (this.#queue.length === 0) this.#flushSoon()
    for (const part of parts) {
      if (part.length > 0) this.#queue.push(part)
      this.#queueBytes += part.length
    }
    return !socket.writableNeedDrain && this.#queueBytes + socket.writableLength < socket.writableHighWaterMark
  }

  pause(): void {
    this.#isPaused = true
    if (!this.#isSilent) this.#socket?.pause()
  }

  resume(): void {
    if (!this.#isPaused) return
    this.#isPaused = false
    if (this.#held === undefined) this.#readOn()
    else this.#life.later(this.#deliverHeld)
  }

  end(): void {
    if (this.#isEnded || this.#isSilent) return
    this.#isEnded = true
    this.#flush()
    this.#socket?.end()
  }

  reset(): void {
    const socket = this.#socket
    const tcp = this.#tcp
    if (socket === undefined || tcp === undefined || this.#isSilent) return
    this.#isOver = true
    this.#error = undefined
    this.#held = undefined
    this.#releaseLate()
    this.#queue = []
    this.#queueBytes = 0
    if (socket.connecting || socket.destroyed) socket.destroy()
    // The system refuses a reset while a half-close is in progress.
    else if (this.#isEnded && socket.writableLength === 0 && !socket.writableFinished) {
      socket.once('finish', () => tcp.resetAndDestroy())
    } else tcp.resetAndDestroy()
  }

  /** Called by the socket for the next read buffer. */
  nextBuffer(): Uint8Array {
    // A paused TLS socket still delivers what it has read.
    const mustHold = this.#held !== undefined || (this.#isPaused && this.#tcp !== this.#socket)
    if (this.#hasReceived && !mustHold && !this.#isSilent) return this.#ownersBuffer()
    // Allocate a new buffer, because held bytes may be in the previous one.
    this.#ownBuffer = new Uint8Array(mustHold ? heldBufferBytes : firstBufferBytes)
    return this.#ownBuffer
  }

  /** Called by the socket when bytes have arrived in the last buffer. */
  filled(count: number, buffer: Uint8Array): void {
    if (this.#isSilent) return
    this.#hasReceived = true
    this.#readSinceWriteBytes += count
    this.#isMoreToRead = count === buffer.length && this.#readSinceWriteBytes < readAheadOfWriteBytesMax
    if (buffer === this.#ownBuffer) this.#deliver(buffer.subarray(0, count))
    else this.#owner?.received(count)
    // Node starts to read a socket that was paused while it was connecting, and the held bytes would have no bound.
    if (this.#isPaused) this.#socket?.pause()
    if (this.#isWriteLate && !this.#isMoreToRead) nativeNextTick(this.#flush)
    this.#isMoreToRead = false
  }

  get #isSilent(): boolean {
    return this.#isOver || this.#life.isOver
  }

  #notify(what: (owner: ConnectionOwner) => void): void {
    this.#life.deliver(() => {
      if (!this.#isSilent && this.#owner !== undefined) what(this.#owner)
    })
  }

  #readOn(): void {
    if (this.#held === undefined && !this.#isPaused && !this.#isSilent && !this.#life.isPaused) this.#socket?.resume()
  }

  #ended(socket: Socket): void {
    // After our own half-close, a missing peer can also mean a normal close.
    if (!this.#isEnded && !this.#isSilent && hasLostItsPeer(socket)) {
      this.#error ??= new NetworkError('RESET', 'the peer has reset the connection')
      socket.destroy()
    } else this.#notify((owner) => owner.ended())
  }

  #ownersBuffer(): Uint8Array {
    const buffer = (this.#owner as ConnectionOwner).receiveBuffer()
    assert(buffer.length > 0, 'a buffer to receive into has room for a byte')
    return buffer
  }

  /** Copies bytes into the owner's buffers, until the owner pauses or resets. */
  #deliver(bytes: Uint8Array): void {
    let rest = this.#held === undefined ? bytes : Buffer.concat([this.#held, bytes])
    this.#held = undefined
    while (rest.length > 0 && !this.#isPaused && !this.#isSilent) {
      const into = this.#ownersBuffer()
      const count = Math.min(into.length, rest.length)
      copyBytes(rest.subarray(0, count), into)
      rest = rest.subarray(count)
      this.#owner?.received(count)
    }
    if (rest.length > 0 && !this.#isSilent) this.#held = rest
  }

  readonly #deliverHeld = (): void => {
    if (this.#held === undefined || this.#isPaused || this.#isSilent) return
    this.#deliver(new Uint8Array(0))
    this.#releaseLate()
    this.#readOn()
  }

  /** Keeps an event from overtaking held bytes. */
  #afterHeld(fire: () => void): void {
    if (this.#held === undefined) this.#life.deliver(fire)
    else this.#late.push(fire)
  }

  #releaseLate(): void {
    if (this.#held === undefined) for (const fire of this.#late.splice(0)) this.#life.later(fire)
  }

  /** Writes after the current event, or after the available input has been read. */
  #flushSoon(): void {
    this.#isWriteLate = this.#isMoreToRead
    if (this.#isMoreToRead) nativeSetImmediate(this.#flush)
    else nativeNextTick(this.#flush)
  }

  readonly #flush = (): void => {
    const socket = this.#socket
    const parts = this.#queue
    this.#isWriteLate = false
    this.#readSinceWriteBytes = 0
    if (socket === undefined || parts.length === 0) return
    this.#queue = []
    this.#queueBytes = 0
    if (socket.destroyed) return
    socket.cork()
    for (const block of blocksOf(parts)) socket.write(block)
    socket.uncork()
  }
}

/** Merges small parts into larger blocks. */
function blocksOf(parts: readonly Uint8Array[]): readonly Uint8Array[] {
  if (parts.length === 1) return parts
  const blocks: Uint8Array[] = []
  let small: Uint8Array[] = []
  let smallBytes = 0
  const endBlock = (): void => {
    if (small.length > 0) blocks.push(small.length === 1 ? small[0]! : Buffer.concat(small, smallBytes))
    small = []
    smallBytes = 0
  }
  for (const part of parts) {
    if (part.length > copiedPartBytesMax) {
      endBlock()
      blocks.push(part)
    } else {
      if (smallBytes + part.length > blockBytesMax) endBlock()
      small.push(part)
      smallBytes += part.length
    }
  }
  endBlock()
  return blocks
}
