/**
 * Carries calls from the stand-in to the application, as the bindings carry them from their threads to the event loop: in order,
 * and each in an event of its own. Its queue is bounded by those of the clients.
 */

import { later, type Sandbox } from '../sandbox/sandbox.ts'

export type Callback = (...args: unknown[]) => void

/** Code that calls the binding again from each callback must not stop the clock. */
const DELAY_US = 50

export class Dispatcher {
  readonly #sandbox: Sandbox
  readonly #calls: (() => void)[] = []
  #isScheduled = false
  #blocks = 0

  constructor(sandbox: Sandbox) {
    this.#sandbox = sandbox
  }

  /** Does nothing without a callback. */
  call(callback: Callback | undefined, ...args: unknown[]): void {
    if (callback !== undefined) this.#calls.push(() => callback(...args))
    this.#schedule()
  }

  /** Returns the function that completes an operation. The process stays alive until then. */
  begin(callback: unknown): Callback {
    if (typeof callback !== 'function') throw new Error('Need to specify a callback')
    const done: Callback = (...args) => {
      this.call(callback as Callback, ...args)
      this.#sandbox.hold(done, false)
    }
    this.#sandbox.hold(done, true)
    return done
  }

  /** Makes no call until the returned function is called. */
  block(): () => void {
    this.#blocks++
    return () => {
      this.#blocks--
      this.#schedule()
    }
  }

  #schedule(): void {
    if (this.#isScheduled || this.#blocks > 0 || this.#calls.length === 0) return
    this.#isScheduled = true
    later(this.#sandbox, DELAY_US, () => {
      this.#isScheduled = false
      const next = this.#blocks > 0 ? undefined : this.#calls.shift()
      this.#schedule()
      next?.()
    })
  }
}
