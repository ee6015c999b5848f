/**
 * What a connection has to send: parts in memory, and stored ones, which are read piece by piece when their turn has come.
 *
 * A piece is read while the one before it is on its way, into a buffer of the pool that comes back once it is sent. Of an
 * answer there are so two pieces in memory at most, however long it is and however slowly it is taken; while memory is
 * short they are smaller, and none is read ahead. What stands between stored parts leaves with the piece before it.
 *
 * Bytes that were announced must follow: where they cannot be read the connection has to end.
 */

import type { Part } from '../protocol/writer.ts'
import { assert } from '../world/assert.ts'
import type { BufferPool } from '../world/buffer-pool.ts'
import type { DiskError } from '../world/disk.ts'
import type { Connection } from '../world/network.ts'
import { areStored, type StoredBytes } from '../world/stored-bytes.ts'
import { SentBuffers } from './sent-buffers.ts'

/** Bytes that may be read at a time, for all who share them. */
export interface ReadBudget {
  /** Who reads should be content with little. */
  readonly isScarce: boolean
  /** Takes at once, or not at all; how many were taken. */
  tryTake(bytes: number): number | undefined
  /** Takes when there are enough. Gives back how to stop waiting. */
  takeLater(bytes: number, taken: (bytes: number) => void): () => void
  give(bytes: number): void
}

export interface OutboxOptions {
  readonly buffers: BufferPool
  readonly reads: ReadBudget
  /** The most bytes that are read at a time. */
  readonly pieceBytes: number
  /** A piece was read, so that there may be more to do. */
  readonly moved: () => void
  /** What was announced cannot be sent. */
  readonly failed: (error: DiskError) => void
}

/** More costs memory, fewer cost processor time: each piece is a read and a write of its own. */
export const PIECE_BYTES = 1_048_576

/** For who shares with nobody. */
export const unbounded: ReadBudget = {
  isScarce: false,
  tryTake: (bytes) => bytes,
  takeLater: (bytes, taken) => {
    taken(bytes)
    return () => undefined
  },
  give: () => undefined,
}

/** Pieces are smaller by this factor while memory is short. */
const SCARCE = 16

/** See the head of this file. One per connection. */
export class Outbox {
  readonly #connection: Connection
  readonly #options: OutboxOptions
  readonly #sent: SentBuffers
  /** In memory, to be handed over next. */
  #ready: Uint8Array[] = []
  #readyBytes = 0
  /** What comes behind that; the first of it is stored. */
  readonly #later: Part[] = []
  /** How far that one was read. */
  #position = 0
  /** A piece of it is being read, or waits for its share of the budget. */
  #isReading = false
  #stopWaiting: (() => void) | undefined
  /** The last `send` asked to wait. */
  #isBlocked = false
  #handedOverBytes = 0
  #endsWhenSent = false
  #isOver = false

  constructor(connection: Connection, options: OutboxOptions) {
    this.#connection = connection
    this.#options = options
    this.#sent = new SentBuffers(connection, options.buffers)
  }

  /** The peer has to take, or the disk to bring, what was answered, before there is to be more. */
  get isBusy(): boolean {
    return this.#isBlocked || this.#later.length > 0
  }

  /** Bytes in memory that wait for `send`. */
  get readyBytes(): number {
    return this.#readyBytes
  }

  /** Bytes in memory that the peer does not take. */
  get unsentBytes(): number {
    return this.#isBlocked ? this.#connection.unsentBytes + this.#readyBytes : 0
  }

  /** Bytes that have left for the system, from the beginning on. */
  get leftBytes(): number {
    return this.#handedOverBytes - this.#connection.unsentBytes
  }

  /** Puts an answer behind what is there. */
  add(answer: readonly Part[]): void {
    for (const part of answer) this.#later.push(part)
    this.#moveUp()
  }

  /** Gives buffers back whose bytes the system has taken. */
  reclaim(): void {
    this.#sent.reclaim()
  }

  /** Sends what there is, and has follow what is stored. */
  send(): void {
    if (this.#isOver) return
    if (this.#later.length === 0) this.#handOver()
    else this.#readOn()
  }

  /** The connection takes more. */
  writable(): void {
    this.#isBlocked = false
    if (this.#isOver) return
    this.#sent.reclaim()
    this.#handOver()
    this.#readOn()
    this.#endIfSent()
  }

  /** Half-closes the connection behind everything that there is to send. */
  end(): void {
    this.#endsWhenSent = true
    this.send()
    this.#endIfSent()
  }

  /** The connection is over: nothing more is sent. */
  stop(): void {
    this.#isOver = true
    this.#isBlocked = false
    this.#stopWaiting?.()
    this.#stopWaiting = undefined
    this.#ready = []
    this.#readyBytes = 0
    this.#later.length = 0
  }

  /** Gets ready what lies in memory, up to the next stored part. */
  #moveUp(): void {
    for (let part = this.#later[0]; part !== undefined && !areStored(part); part = this.#later[0]) {
      this.#later.shift()
      this.#ready.push(part)
      this.#readyBytes += part.length
    }
  }

  #handOver(): void {
    if (this.#ready.length === 0) return
    const parts = this.#ready
    this.#handedOverBytes += this.#readyBytes
    this.#ready = []
    this.#readyBytes = 0
    this.#sent.add(parts)
    if (!this.#connection.send(parts)) this.#isBlocked = true
  }

  /** Has the next piece read, unless there is enough of what the peer has not taken. */
  #readOn(): void {
    const stored = this.#later[0]
    if (stored === undefined || this.#isReading) return
    assert(areStored(stored), 'what lies in memory is ready')
    const { reads, pieceBytes } = this.#options
    if (this.#isBlocked && (reads.isScarce || this.#readyBytes > 0)) return
    this.#isReading = true
    const most = reads.isScarce ? Math.ceil(pieceBytes / SCARCE) : pieceBytes
    const wanted = Math.min(most, stored.length - this.#position)
    const taken = reads.tryTake(wanted)
    if (taken !== undefined) return this.#read(stored, taken)
    // What is ready need not wait for the reads of others.
    this.#handOver()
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
      this.#moveUp()
    }
    if (!this.#isBlocked) this.#handOver()
    this.#readOn()
    this.#endIfSent()
  }

  #endIfSent(): void {
    if (!this.#endsWhenSent || this.#isOver || this.#later.length > 0 || this.#ready.length > 0) return
    this.#endsWhenSent = false
    this.#connection.end()
  }
}
