/** The results of a run: a file with a line of JSON for each method, from which the run can resume. */

import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { caught } from '../../src/world/caught.ts'

export interface MethodResult {
  readonly method: string
  /** How many of its cases passed. A method has one case for each set of parameters. */
  readonly passed: number
  /** One for each case that failed, was aborted or did not end: what the adapter noticed, and then the error. */
  readonly failures: readonly string[]
  /** How the adapter changed the settings that the test asked for. */
  readonly adaptations: readonly string[]
  readonly seconds: number
}

type Stored = MethodResult & { readonly sources: string }

export function hasPassed({ passed, failures }: MethodResult): boolean {
  return passed > 0 && failures.length === 0
}

/** Whether `adapter/Findings.java` has reported a failed assertion of the broker. No entry and no later attempt excuses it. */
export function isCrash(failure: string): boolean {
  return failure.includes('samsa crashed: ')
}

export class Results {
  /** The latest result of each method, or its first crash. */
  readonly byMethod = new Map<string, MethodResult>()
  /** The methods that have failed in any attempt. */
  readonly everFailed = new Set<string>()
  readonly #path: string
  readonly #sources: string

  /**
   * `subject` is samsa, Apache or a mutant. Each has its own file, so one's results never count for another. Neither do those
   * with another digest of the `sources`.
   */
  constructor(folder: string, subject: string, sources: string) {
    this.#sources = sources
    mkdirSync(folder, { recursive: true })
    this.#path = join(folder, `${subject}.jsonl`)
    const text = existsSync(this.#path) ? readFileSync(this.#path, 'utf8') : ''
    if (/[^\n]$/.test(text)) appendFileSync(this.#path, '\n')
    for (const line of text.split('\n')) {
      // An interrupted run can leave half a line. Its method has no result, and runs again.
      const parsed = caught(SyntaxError, () => JSON.parse(line.trim())) as Stored | SyntaxError | null
      if (parsed instanceof SyntaxError || parsed?.sources !== sources) continue
      const { sources: _, ...result } = parsed
      this.#note(result)
    }
  }

  add(result: MethodResult): void {
    this.#note(result)
    appendFileSync(this.#path, `${JSON.stringify({ ...result, sources: this.#sources })}\n`)
  }

  #note(result: MethodResult): void {
    if (!hasPassed(result)) this.everFailed.add(result.method)
    if (!this.byMethod.get(result.method)?.failures.some(isCrash)) this.byMethod.set(result.method, result)
  }
}
