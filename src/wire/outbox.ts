/**
 * The send queue of a connection. Parts are in memory, or stored on disk and read in pieces when they reach the front.
 *
 * Each piece is read into a pooled buffer while the previous one is being sent. So at most two pieces of a response are
 * in memory, however large it is and however slow the peer. While memory is scarce, pieces are smaller and none is read
 * ahead. In-memory parts after a stored part are sent with its last piece. The response's length has already been sent,
 * so a failed read must close the connection.
 */

import type { Part } from '../protocol/writer.ts'
import { assert } from '../world/assert.ts'
import type { BufferPool } from '../world/buffer-pool.ts'
import type { DiskError } from '../world/disk.ts'
import type { Connection } from '../world/network.ts'
import { areStored, type StoredBytes } from '../world/stored-bytes.ts'
import { SentBuffers } from './sent-buffers.ts'

/** A shared limit on the bytes that are being read at one time. */
export interface ReadBudget {
  /** Whether readers should use smaller pieces. */
  readonly isScarce: boolean
  /** Takes bytes without waiting. Returns how many were taken, or undefined. */
  tryTake(bytes: number): number | undefined
  /** Calls `taken` when enough bytes are available. Returns a function that cancels the wait. */
  takeLater(bytes: number, taken: (bytes: number) => void): () => void
  give(bytes: number): void
}

export interface OutboxOptions {
  readonly buffers: BufferPool
  readonly reads: ReadBudget
  /** The maximum size of one read. */
  readonly pieceBytes: number
  /** Called after a piece was read, because the connection may be able to continue. */
  readonly moved: () => void
  /** Called if a stored part cannot be read. */
  readonly failed: (error: DiskError) => void
}

/** Larger pieces cost memory. Smaller ones cost CPU time, because each needs a read and a write. */
export const PIECE_BYTES = 1_048_576

/** A budget without a limit. */
export const unbounded: ReadBudget = {
  isScarce: false,
  tryTake: (bytes) => bytes,
  takeLater: (bytes, taken) => {
    taken(bytes)
    return () => undefined
  },
  give: () => undefined,
}

/** Pieces are smaller by this factor while memory is scarce. */
const SCARCE = 16

/** The send queue of one connection. */
export class Outbox {
  readonly #connection: Connection
  readonly #options: OutboxOptions
  readonly #sent: SentBuffers
  /** In-memory parts that are sent next. */
  #ready: Uint8Array[] = []
  #readyBytes = 0
  /** The parts after `#ready`. The first one is a stored part. */
  readonly #later: Part[] = []
  /** The read position in the first stored part. */
  #position = 0
  /** Whether a piece is being read or is waiting for the budget. */
  #isReading = false
  #stopWaiting: (() => void) | undefined
  /** Whether the last `send` returned false. */
  #isBlocked = false
  #handedOverBytes = 0
  #endsWhenSent = false
  #isOver = false

  constructor(connection: Connection, options: OutboxOptions) {
    this.#connection = connection
    this.#options = options
    this.#sent = new SentBuffers(connection, options.buffers)
  }

  /** Whether earlier responses are still waiting for the peer or the disk, so that no new request should start. */
  get isBusy(): boolean {
    return this.#isBlocked || this.#later.length > 0
  }

  /** Bytes in memory that wait for `send`. */
  get readyBytes(): number {
    return this.#readyBytes
  }

  /** Bytes in memory that are blocked by a slow peer. */
  get unsentBytes(): number {
    return this.#isBlocked ? this.#connection.unsentBytes + this.#readyBytes : 0
  }

  /** The total number of bytes handed to the operating system. */
  get leftBytes(): number {
    return this.#handedOverBytes - this.#connection.unsentBytes
  }

  /** Queues a response. */
  add(answer: readonly Part[]): void {
    for (const part of answer) this.#later.push(part)
    this.#promoteInMemoryParts()
  }

  /** Returns the buffers that have been sent to the pool. */
  reclaim(): void {
    this.#sent.reclaim()
  }

  /** Sends the in-memory parts, or starts reading the next stored part. */
  send(): void {
    if (this.#isOver) return
    if (this.#later.length === 0) this.#sendReady()
    else this.#readNextPiece()
  }

  /** Called when the connection can send again. */
  writable(): void {
    this.#isBlocked = false
    if (this.#isOver) return
    this.#sent.reclaim()
    this.#sendReady()
    this.#readNextPiece()
    this.#endIfSent()
  }

  /** Half-closes the connection after everything queued has been sent. */
  end(): void {
    this.#endsWhenSent = true
    this.send()
    this.#endIfSent()
  }

  /** Drops everything, because the connection is closed. */
  stop(): void {
    this.#isOver = true
    this.#isBlocked = false
    this.#stopWaiting?.()
    this.#stopWaiting = undefined
    this.#ready = []
    this.#readyBytes = 0
    this.#later.length = 0
  }

  /** Moves in-memory parts to `#ready`, up to the next stored part. */
  #promoteInMemoryParts(): void {
    for (let part = this.#later[0]; part !== undefined && !areStored(part); part = this.#later[0]) {
      this.#later.shift()
      this.#ready.push(part)
      this.#readyBytes += part.length
    }
  }

  #sendReady(): void {
    if (this.#ready.length === 0) return
    const parts = this.#ready
    this.#handedOverBytes += this.#readyBytes
    this.#ready = []
    this.#readyBytes = 0
    this.#sent.add(parts)
    if (!this.#connection.send(parts)) this.#isBlocked = true
  }

  /** Reads the next piece, unless enough data is already waiting for the peer. */
  #readNextPiece(): void {
    const stored = this.#later[0]
    if (stored === undefined || this.#isReading) return
    assert(areStored(stored), 'the first waiting part is a stored one')
    const { reads, pieceBytes } = this.#options
    if (this.#isBlocked && (reads.isScarce || this.#readyBytes > 0)) return
    this.#isReading = true
    const most = reads.isScarce ? Math.ceil(pieceBytes / SCARCE) : pieceBytes
    const wanted = Math.min(most, stored.length - this.#position)
    const taken = reads.tryTake(wanted)
    if (taken !== undefined) return this.#read(stored, taken)
    // Send what is ready instead of waiting for other connections' reads.
    this.#sendReady()
    this.#stopWaiting = reads.takeLater(wanted, (bytes) => {
      this.#stopWaiting = undefined
      this.#read(stored, bytes)
    })
  }

  #read(stored: StoredBytes, bytes: number): void {
    const { buffers, reads, failed, moved } = this.#options
    const piece = buffers.take(bytes)
    stored.read(this.#position, piece, (error) => {
      this.#isReading = false
      reads.give(bytes)
      if (this.#isOver || error !== undefined) {
        buffers.give(piece)
        if (!this.#isOver && error !== undefined) failed(error)
        return
      }
      this.#hasRead(stored, piece)
      moved()
    })
  }

  #hasRead(stored: StoredBytes, piece: Uint8Array): void {
    this.#ready.push(piece)
    this.#readyBytes += piece.length
    this.#position += piece.length
    assert(this.#position <= stored.length, 'no more is sent than was announced')
    if (this.#position === stored.length) {
      this.#later.shift()
      this.#position = 0
      this.#promoteInMemoryParts()
    }
    if (!this.#isBlocked) this.#sendReady()
    this.#readNextPiece()
    this.#endIfSent()
  }

  #endIfSent(): void {
    if (!this.#endsWhenSent || this.#isOver || this.#later.length > 0 || this.#ready.length > 0) return
    this.#endsWhenSent = false
    this.#connection.end()
  }
}
