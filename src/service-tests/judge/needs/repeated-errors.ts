/** Counts the errors that a service logs without any fault. One for each input may mean that part of its work is never tested. */

import { type LogMessage, patternOf } from '../../../render/log-reader.ts'
import { errorTextOf, quoted, ROUTINE } from './last-error.ts'

type Logged = Pick<LogMessage, 'what' | 'details'>

const PATTERNS_MAX = 200

export class RepeatedErrors {
  readonly #byPattern = new Map<string, { readonly first: Logged; count: number }>()

  add(error: Logged): void {
    const pattern = patternOf(error.what)
    if (ROUTINE.test(pattern) || (this.#byPattern.size >= PATTERNS_MAX && !this.#byPattern.has(pattern))) return
    this.#byPattern.getOrInsertComputed(pattern, () => ({ first: error, count: 0 })).count++
  }

  /** A sentence, if one error has come at least as often as an input. */
  warning(label: string, inputCount: number): string | undefined {
    const error = [...this.#byPattern.values()].find(({ count }) => count >= Math.max(2, inputCount))
    if (error === undefined) return undefined
    return `Without any fault, ${label} has logged this error as often as it got an input, so part of its work may not be tested: ${quoted(errorTextOf(error.first))}`
  }
}
