/**
 * Rate-limits log lines about things that can happen any number of times, so that a misbehaving client cannot flood the
 * log. Suppressed lines are counted, and the count is logged with the next line.
 */

import type { Clock } from '../../world/clock.ts'
import type { LogLevel, Observer } from './observer.ts'

/** The most lines in one interval. */
const LINES_MAX = 20
const SPAN_US = 10_000_000

export class Complaints {
  readonly #clock: Clock
  readonly #observer: Observer
  readonly #subject: string
  #spanStartUs = 0
  #lines = 0
  #leftOut = 0

  /** `subject` says what the lines are about; it appears with the count of suppressed lines. */
  constructor(clock: Clock, observer: Observer, subject = 'connections') {
    this.#clock = clock
    this.#observer = observer
    this.#subject = subject
  }

  /** Logs a warning, or counts it as suppressed. */
  warn(message: string): void {
    this.#say('warn', message)
  }

  /** Like `warn`, at the info level. */
  info(message: string): void {
    this.#say('info', message)
  }

  #say(level: Exclude<LogLevel, 'error'>, message: string): void {
    const nowUs = this.#clock.monotonicUs()
    if (nowUs - this.#spanStartUs >= SPAN_US) {
      this.#spanStartUs = nowUs
      this.#lines = 0
    }
    if (this.#lines === LINES_MAX) {
      this.#leftOut++
      return
    }
    this.#lines++
    if (this.#leftOut > 0) this.#observer[level](`${this.#leftOut} lines about ${this.#subject} were suppressed`)
    this.#leftOut = 0
    this.#observer[level](message)
  }
}
