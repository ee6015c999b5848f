/**
 * One request at the broker's end of a connection, from its frame to its response. `server-connection.ts` decides when
 * it starts and when its response is sent.
 */

import { apis } from '../protocol/apis.ts'
import type { RequestHeader } from '../protocol/headers.ts'
import type { Part } from '../protocol/writer.ts'
import { assert } from '../world/assert.ts'

/** A response: the parts of a complete frame, or 'none' for a Produce with acks=0. */
export type ServerAnswer = readonly Part[] | 'none'

/** Lets a Produce request that cannot append at once keep its place before the requests that follow it. */
export interface Pipeline {
  /** Starts no later request of the connection until `resumePipeline` has been called as often. */
  pausePipeline(): void
  /** The next request may start within this call. */
  resumePipeline(): void
}

/** One request, as the handler gets it. */
export interface ServerRequest extends Pipeline {
  readonly header: RequestHeader
  /**
   * The frame without its length. The handler may keep it, except for a Produce, whose buffer is reused after the
   * reply, or when the request is abandoned.
   */
  readonly bytes: Uint8Array
  readonly bodyStart: number
  readonly bodyEnd: number
  /**
   * Responds to the request; call it once, now or later. The connection takes ownership of the parts and returns pooled
   * ones to the pool after sending. Does nothing if the connection is closed.
   */
  reply(answer: ServerAnswer): void
  /** Calls `abandoned` once if the connection closes before the response. */
  whenAbandoned(abandoned: () => void): void
}

/** A request that has been received and needs a response. */
export class Exchange implements ServerRequest {
  readonly header: RequestHeader
  readonly bytes: Uint8Array
  answer: ServerAnswer | undefined
  #pauses = 0
  /** Lets the connection send responses and start requests. */
  readonly #advance: () => void
  #abandoned: (() => void) | undefined

  constructor(header: RequestHeader, bytes: Uint8Array, advance: () => void) {
    this.header = header
    this.bytes = bytes
    this.#advance = advance
  }

  get bodyStart(): number {
    return this.header.bodyStart
  }

  get bodyEnd(): number {
    return this.bytes.length
  }

  get isProduce(): boolean {
    return this.header.apiKey === apis.produce.key
  }

  get pausesPipeline(): boolean {
    return this.#pauses > 0
  }

  reply(answer: ServerAnswer): void {
    assert(this.answer === undefined, 'a request is answered once')
    this.answer = answer
    this.#abandoned = undefined
    this.#advance()
  }

  pausePipeline(): void {
    this.#pauses++
  }

  resumePipeline(): void {
    this.#pauses--
    this.#advance()
  }

  whenAbandoned(abandoned: () => void): void {
    this.#abandoned = abandoned
  }

  /** Called when the connection closes. */
  abandon(): void {
    const abandoned = this.#abandoned
    this.#abandoned = undefined
    abandoned?.()
  }
}
