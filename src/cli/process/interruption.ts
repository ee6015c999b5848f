/**
 * Handles Ctrl-C. The first one asks a command to finish with its results so far, and the second ends the process at
 * once. A write to standard output that fails asks the same, because nobody will read the result.
 */

import { ExitCode } from '../exit-codes.ts'
import { standardOutput } from './standard-output.ts'

interface InterruptionOptions {
  /** The signals that count as Ctrl-C. Default: SIGINT. */
  readonly signals?: readonly NodeJS.Signals[]
  /** A signal this soon after the first is ignored, because a parent such as npm may forward the same Ctrl-C. Default 0. */
  readonly repeatMs?: number
}

export class Interruption {
  wasAsked = standardOutput.state !== 'open'
  /** Resolves when `wasAsked` becomes true. */
  readonly asked: Promise<void>
  readonly #signals: readonly NodeJS.Signals[]
  readonly #onSignal: () => void

  /** Starts listening. `next` tells the user what happens after the first Ctrl-C. */
  constructor(
    next = 'finishing the current work and writing the report',
    { signals = ['SIGINT'], repeatMs = 0 }: InterruptionOptions = {},
  ) {
    this.#signals = signals
    let askedMs: number | undefined
    const { promise, resolve } = Promise.withResolvers<void>()
    this.asked = promise
    const resolveAsked = (): void => {
      this.wasAsked = true
      resolve()
    }
    void standardOutput.lost.then(resolveAsked)
    this.#onSignal = () => {
      if (askedMs !== undefined && performance.now() - askedMs < repeatMs) return
      if (askedMs !== undefined) process.exit(ExitCode.interrupted)
      askedMs = performance.now()
      process.stderr.write(`\nInterrupted: ${next}. Press Ctrl-C again to exit at once.\n`)
      resolveAsked()
    }
    for (const signal of signals) process.on(signal, this.#onSignal)
  }

  /** Restores the previous behaviour of Ctrl-C. */
  [Symbol.dispose](): void {
    for (const signal of this.#signals) process.off(signal, this.#onSignal)
  }
}
