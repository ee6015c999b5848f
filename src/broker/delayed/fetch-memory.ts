/**
 * One fetch's part of the memory budget that all fetches share: the bytes that it has read and not yet passed to its
 * connection.
 *
 * If too little is left and the fetch has read nothing, it waits for its turn and then reads only a limited share, so
 * that a few large fetches cannot hold up many others.
 */

import type { ByteBudget } from './byte-budget.ts'

/** The most that a fetch reads at once if it had to wait, or while clients are not reading their responses. */
const SHARE_BYTES = 1_048_576

export class FetchMemory {
  readonly #budget: ByteBudget
  #taken = 0
  /** Bytes granted after a wait, reserved for the next read. */
  #share = 0

  constructor(budget: ByteBudget) {
    this.#budget = budget
  }

  get isEmpty(): boolean {
    return this.#taken === 0
  }

  /** Returns how many of the wanted bytes may be read now, or undefined if too few are left. */
  take(wanted: number): number | undefined {
    const most = this.#budget.isScarce ? Math.min(wanted, SHARE_BYTES) : wanted
    const share = this.#share
    this.#share = 0
    if (share > 0) return Math.min(share, most)
    const taken = this.#budget.tryTake(most)
    this.#taken += taken ?? 0
    return taken
  }

  /**
   * Waits for a share of the wanted bytes. `turn` may be called while another fetch releases its bytes. Returns a
   * function that cancels the wait.
   */
  wait(wanted: number, turn: () => void): () => void {
    return this.#budget.takeLater(Math.max(1, Math.min(wanted, SHARE_BYTES)), (bytes) => {
      this.#taken += bytes
      this.#share = bytes
      turn()
    })
  }

  /** Releases the part of `asked` that a read did not use. An oversized first batch is not charged. */
  hasRead(asked: number, bytes: number): void {
    const spare = this.#taken - (Math.max(this.#taken - asked, 0) + bytes)
    if (spare <= 0) return
    this.#taken -= spare
    this.#budget.give(spare)
  }

  /** Releases all bytes, because the records were passed on or discarded. */
  giveBack(): void {
    const taken = this.#taken
    this.#taken = 0
    this.#share = 0
    if (taken > 0) this.#budget.give(taken)
  }
}
