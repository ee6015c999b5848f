/** The results of a run: a file with a line of JSON for each method, from which the run can resume. */

import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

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

export function hasPassed({ passed, failures }: MethodResult): boolean {
  return passed > 0 && failures.length === 0
}

export class Results {
  /** The latest result of each method. */
  readonly byMethod = new Map<string, MethodResult>()
  readonly #path: string

  /** `subject` is samsa, Apache or a mutant. Each has its own file, so one's results never count for another. */
  constructor(folder: string, subject: string) {
    mkdirSync(folder, { recursive: true })
    this.#path = join(folder, `${subject}.jsonl`)
    const lines = existsSync(this.#path) ? readFileSync(this.#path, 'utf8').split('\n') : []
    for (const line of lines.filter((each) => each !== '')) {
      const result = JSON.parse(line) as MethodResult
      this.byMethod.set(result.method, result)
    }
  }

  add(result: MethodResult): void {
    this.byMethod.set(result.method, result)
    appendFileSync(this.#path, `${JSON.stringify(result)}\n`)
  }
}
