/** The ways in which one run has differed from a run in Node. They qualify its result, whether it passes or fails. */

import type { ApplicationCode } from '../code/application-code.ts'

const WARNINGS_MAX = 20

export class Warnings {
  readonly #code: ApplicationCode
  readonly #bySubject = new Map<string, string>()

  constructor(code: ApplicationCode) {
    this.#code = code
  }

  get all(): readonly string[] {
    return [...this.#code.warnings, ...this.#bySubject.values()]
  }

  /** For the end of an error's message. */
  get lines(): readonly string[] {
    return this.all.map((warning) => `WARNING: ${warning}.`)
  }

  /** Only the first message about a subject is kept. */
  add(message: string, subject = message): void {
    if (this.#accepts(subject)) this.#bySubject.set(subject, message)
  }

  /** Warns about something that the calling code uses, with its line. */
  addUse(what: string, consequence: string): void {
    if (this.#accepts(what)) this.add(`the code uses ${what}${this.#code.callerClause()}; ${consequence}`, what)
  }

  /** Looks in a log line or an error for a failure that the compilation may have caused. Clients catch and log a handler's errors. */
  scan(text: string): void {
    const error = text.includes(' is not defined') ? /[\w$]{1,80} is not defined/.exec(text)?.[0] : undefined
    if (error === undefined) return
    this.add(
      `the code has failed with "${error}"; if it works in Node, declare that name in a source file, because samsa compiles in strict mode and reads no .d.ts files`,
    )
  }

  #accepts(subject: string): boolean {
    return !this.#bySubject.has(subject) && this.#bySubject.size < WARNINGS_MAX
  }
}
