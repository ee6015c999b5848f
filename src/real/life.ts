/**
 * The lifetime of one incarnation of a node. Ending it disables all of the node's devices at once, permanently.
 *
 * A device checks `isOver` before it does anything, and delivers callbacks through `later`. It uses `whenOver` to
 * register the resources (sockets, files, locks) that must be released at the end.
 */

import { nativeSetImmediate } from './native-timers.ts'

/** A world creates one of these and passes it to all its devices. */
export class Life {
  #isOver = false
  readonly #releases = new Set<() => void>()

  /** Whether the incarnation has ended. */
  get isOver(): boolean {
    return this.#isOver
  }

  /** Runs `fire` in a separate event, in call order, unless the incarnation ends first. */
  later(fire: () => void): void {
    nativeSetImmediate(() => {
      if (!this.#isOver) fire()
    })
  }

  /** Runs `release` when the incarnation ends. Returns a function that cancels this. */
  whenOver(release: () => void): () => void {
    this.#releases.add(release)
    return () => {
      this.#releases.delete(release)
    }
  }

  /** Ends the incarnation and releases its resources in the order of their registration. Safe to call more than once. */
  end(): void {
    if (this.#isOver) return
    this.#isOver = true
    for (const release of this.#releases) release()
    this.#releases.clear()
  }
}
