/** One life of a process, from its start to its exit, and what a failure report says about it. */

import { existsSync } from 'node:fs'
import { type Exit, type Launch, ProcessGroup } from './process-group.ts'

/** How many lines of output and notes of faults are kept, and how much of each line. */
const LINES_MAX = 12
const SHOWN_LENGTH_MAX = 300

export class Incarnation {
  readonly group: ProcessGroup
  /** Whether a line of output has matched the pattern for readiness. */
  hasMatched = false
  isReady = false
  /** Set if a fault has ended it, such as `was killed (SIGKILL)`. */
  endedBy: string | undefined
  readonly #name: string
  readonly #launch: Launch
  readonly #lines: string[] = []
  #exit: Exit | undefined

  constructor(name: string, launch: Launch, readyPattern: RegExp | undefined) {
    this.#name = name
    this.#launch = launch
    const onLine = (line: string): void => {
      // `search` ignores the position that a global expression remembers.
      this.hasMatched ||= readyPattern !== undefined && line.search(readyPattern) >= 0
      if (line === '') return
      const shown = line.slice(0, SHOWN_LENGTH_MAX).replace(/\p{Cc}/gu, ' ')
      this.#keep(`| ${shown}`)
      launch.onLine(shown)
    }
    this.group = new ProcessGroup({ ...launch, onLine, needsEveryLine: readyPattern !== undefined })
    void this.group.ended.then((exit) => {
      this.#exit = exit
    })
  }

  /** Undefined while it runs. */
  get exit(): Exit | undefined {
    return this.#exit
  }

  get hasSucceeded(): boolean {
    return this.#exit?.kind === 'code' && this.#exit.code === 0
  }

  /** Records a fault among the lines of output. */
  note(text: string): void {
    this.#keep(`* ${text}`)
  }

  /** How it ended, and its last lines. */
  get report(): readonly string[] {
    return [
      `${this.#name} ${this.outcome}${this.#lines.length === 0 ? ', without output' : ':'}`,
      ...this.#lines.map((line) => `  ${line}`),
    ]
  }

  /** Such as `exited with code 1`. */
  get outcome(): string {
    const exit = this.#exit
    if (exit?.kind === 'unstarted') return `could not be started (${this.#whyUnstarted(exit.error)})`
    if (exit === undefined) return this.endedBy ?? 'was still running'
    if (exit.kind === 'signal') return this.endedBy ?? `died of ${exit.signal}`
    return `${this.endedBy === undefined ? '' : `${this.endedBy}, and `}exited with code ${exit.code}`
  }

  #whyUnstarted(error: string): string {
    const { argv, cwd } = this.#launch
    if (error === 'ENOTDIR' || !existsSync(cwd)) return `there is no directory ${cwd}`
    if (error === 'ENOENT') return `${argv[0]} was not found ${argv[0]!.includes('/') ? `from ${cwd}` : 'on the PATH'}`
    return error === 'EACCES' ? `${argv[0]} is not executable` : error
  }

  #keep(line: string): void {
    if (this.#lines.push(line) > LINES_MAX) this.#lines.shift()
  }
}
