/**
 * The lifetime of one incarnation of a node. Ending it disables all of the node's devices at once, permanently.
 *
 * A device checks `isOver` before it does anything, and delivers callbacks through `later`. It uses `whenOver` to
 * register the resources (sockets, files, locks) that must be released at the end.
 *
 * An incarnation can be paused, like a process that gets SIGSTOP. Its callbacks are then held, and its sockets are not
 * read. The held callbacks are bounded, because only the node's own code starts new timers and disk operations.
 */

import { nativeSetImmediate } from './native-timers.ts'

/** A device that takes input from outside. */
interface Pausable {
  pause(): void
  resume(): void
}

/** A world creates one of these and passes it to all its devices. */
export class Life {
  #isOver = false
  readonly #releases = new Set<() => void>()
  readonly #readers = new Set<Pausable>()
  #isStopped = false
  /** The callbacks that are waiting for the end of a pause. Undefined once all of them have run. */
  #held: (() => void)[] | undefined

  /** Whether the incarnation has ended. */
  get isOver(): boolean {
    return this.#isOver
  }

  /** Runs `fire` in a separate event, in call order, unless the incarnation ends first. */
  later(fire: () => void): void {
    nativeSetImmediate(() => this.deliver(fire))
  }

  /** Runs `fire` now, or after the pause if there is one, unless the incarnation has ended. */
  deliver(fire: () => void): void {
    if (this.#isOver) return
    if (this.#held === undefined) fire()
    else this.#held.push(fire)
  }

  /** Whether callbacks are held. After `resume` this stays true until the held ones have run. */
  get isPaused(): boolean {
    return this.#held !== undefined
  }

  /** Pauses and resumes a device with the incarnation. Returns a function that cancels this. */
  pausesWith(reader: Pausable): () => void {
    this.#readers.add(reader)
    return () => {
      this.#readers.delete(reader)
    }
  }

  pause(): void {
    this.#isStopped = true
    this.#held ??= []
    for (const reader of this.#readers) reader.pause()
  }

  /** Runs the held callbacks in order, each in a separate event, and then reads the sockets again. */
  resume(): void {
    if (!this.#isStopped) return
    this.#isStopped = false
    nativeSetImmediate(this.#runHeld)
  }

  readonly #runHeld = (): void => {
    if (this.#isOver || this.#isStopped || this.#held === undefined) return
    const fire = this.#held.shift()
    if (fire === undefined) {
      this.#held = undefined
      for (const reader of this.#readers) reader.resume()
      return
    }
    nativeSetImmediate(this.#runHeld)
    fire()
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
