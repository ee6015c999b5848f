/**
 * Lets `samsa produce` read its input twice: first to check it, and then to send it. A file is read again. What comes through a pipe
 * is held in memory, until the pipe ends, pauses or has brought too much, because it may never end.
 */

import { createReadStream, fstatSync } from 'node:fs'
import type { Readable } from 'node:stream'

const HELD_BYTES_MAX = 256 * 2 ** 20
/** How long a pipe may keep the check waiting in all, after its first bytes. */
const WAIT_MS_MAX = 2000
/** A writer that fills the pipe with this much at once is not slow, so the wait for it is not added up. */
const FULL_CHUNK_BYTES = 16 * 1024

/** The check has read all that is held, but the input goes on. */
export class InputGoesOn extends Error {
  override readonly name = 'InputGoesOn'
}

export class HeldInput {
  readonly #chunks: AsyncIterator<Buffer>
  readonly #held: Buffer[] = []
  /** Set for a file. */
  readonly #file: number | undefined
  readonly #fileBytes: number
  #bytes = 0
  /** Where the check of a file began and ended, both inclusive. A shell script may have read its start. */
  #range = { start: 0, end: 0 }
  /** The read that the check has stopped waiting for. */
  #pending: Promise<IteratorResult<Buffer>> | undefined

  constructor(input: Readable & { readonly fd: number }) {
    this.#chunks = input[Symbol.asyncIterator]()
    const stats = fstatSync(input.fd)
    this.#file = stats.isFile() ? input.fd : undefined
    this.#fileBytes = stats.size
  }

  get isFile(): boolean {
    return this.#file !== undefined
  }

  /** @throws {InputGoesOn} */
  async *toCheck(): AsyncGenerator<Buffer, void> {
    let waitMsLeft = WAIT_MS_MAX
    while (this.isFile || this.#bytes < HELD_BYTES_MAX) {
      const isTimed = !this.isFile && this.#bytes > 0
      const startMs = performance.now()
      const next = await (isTimed ? this.#nextWithin(waitMsLeft) : this.#chunks.next())
      if (next === undefined) break
      if (next.done) return this.#noteEnd()
      if (isTimed && next.value.length < FULL_CHUNK_BYTES) waitMsLeft -= performance.now() - startMs
      this.#bytes += next.value.length
      if (!this.isFile) this.#held.push(next.value)
      yield next.value
    }
    throw new InputGoesOn()
  }

  /** All of the input, also what has been checked. Of a file that has grown since, it is only what has been checked. */
  async *toSend(): AsyncGenerator<Buffer, void> {
    const fd = this.#file
    if (fd !== undefined && this.#bytes > 0)
      return yield* createReadStream('', { fd, autoClose: false, ...this.#range })
    const held = this.#held.reverse()
    for (let chunk = held.pop(); chunk !== undefined; chunk = held.pop()) yield chunk
    for (let next = await (this.#pending ?? this.#chunks.next()); !next.done; next = await this.#chunks.next())
      yield next.value
  }

  #noteEnd(): void {
    if (this.#file === undefined) return
    const start = Math.max(0, this.#fileBytes - this.#bytes)
    this.#range = { start, end: start + this.#bytes - 1 }
  }

  async #nextWithin(timeMs: number): Promise<IteratorResult<Buffer> | undefined> {
    this.#pending = this.#chunks.next()
    let timer: NodeJS.Timeout | undefined
    // If this process was stalled, the bytes that have arrived meanwhile are read before the immediate.
    const late = new Promise<undefined>((resolve) => {
      timer = setTimeout(() => setImmediate(resolve, undefined), Math.max(timeMs, 0))
    })
    const next = await Promise.race([this.#pending, late]).finally(() => clearTimeout(timer))
    if (next !== undefined) this.#pending = undefined
    return next
  }
}
