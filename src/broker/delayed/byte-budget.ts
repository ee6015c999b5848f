/**
 * A number of bytes shared by operations. Each takes what it needs and returns it later. If too few are left,
 * operations wait in FIFO order. A waiting operation must hold no bytes, or two could deadlock.
 */

import { assert } from '../../world/assert.ts'

interface Waiting {
  readonly bytes: number
  readonly taken: () => void
}

export class ByteBudget {
  /** Set while clients are not reading their responses. Operations should then take less. */
  isScarce = false
  readonly #bytesMax: number
  #left: number
  readonly #waiting = new Set<Waiting>()

  /** `bytesMax` is the size of the budget, at least 1. */
  constructor(bytesMax: number) {
    assert(bytesMax >= 1, 'a budget has something to give')
    this.#bytesMax = bytesMax
    this.#left = bytesMax
  }

  /** The bytes in use. */
  get taken(): number {
    return this.#bytesMax - this.#left
  }

  /**
   * Takes the bytes at once, or returns undefined. Never overtakes a waiting operation. A request for more than the
   * whole budget takes the whole budget.
   */
  tryTake(bytes: number): number | undefined {
    const wanted = Math.min(bytes, this.#bytesMax)
    if (this.#waiting.size > 0 || wanted > this.#left) return undefined
    this.#left -= wanted
    return wanted
  }

  /**
   * Takes the bytes when enough are free. `taken` may be called from within `give`. Returns a function that cancels the
   * wait.
   */
  takeLater(bytes: number, taken: (bytes: number) => void): () => void {
    const wanted = Math.min(bytes, this.#bytesMax)
    const waiting: Waiting = { bytes: wanted, taken: () => taken(wanted) }
    this.#waiting.add(waiting)
    return () => {
      if (this.#waiting.delete(waiting)) this.#serve()
    }
  }

  /** Returns some or all of the bytes that were taken. */
  give(bytes: number): void {
    this.#left += bytes
    assert(this.#left <= this.#bytesMax, 'no more is given back than was taken')
    this.#serve()
  }

  #serve(): void {
    for (const waiting of this.#waiting) {
      if (waiting.bytes > this.#left) return
      this.#waiting.delete(waiting)
      this.#left -= waiting.bytes
      waiting.taken()
    }
  }
}
