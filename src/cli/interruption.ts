/**
 * Handles Ctrl-C. The first one asks a command to finish with its results so far, and the second ends the process at
 * once.
 */

import { ExitCode } from './exit-codes.ts'

export class Interruption {
  wasAsked = false
  /** Resolves at the first Ctrl-C. */
  readonly asked: Promise<void>
  readonly #onSignal: () => void

  /** Starts listening. `next` tells the user what happens after the first Ctrl-C. */
  constructor(next = 'finishing the current work and writing the report') {
    let resolveAsked: () => void = () => undefined
    this.asked = new Promise((resolve) => {
      resolveAsked = resolve
    })
    this.#onSignal = () => {
      if (this.wasAsked) process.exit(ExitCode.interrupted)
      this.wasAsked = true
      process.stderr.write(`\nInterrupted: ${next}. Press Ctrl-C again to exit at once.\n`)
      resolveAsked()
    }
    process.on('SIGINT', this.#onSignal)
  }

  /** Restores the previous behaviour of Ctrl-C. */
  dispose(): void {
    process.off('SIGINT', this.#onSignal)
  }
}
