/** A client program in a child process that can be killed and started again. It ends with this process at the latest. */

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { ended } from '../../../test/support/processes/commands.ts'

export type CommandLine = readonly [command: string, ...args: readonly string[]]

const LINES_KEPT = 40

export class ChildProgram {
  /** Called with each line of standard output. */
  onLine: (line: string) => void = () => undefined
  /** Called if the program exits without having been killed. */
  onExit: () => void = () => {
    throw new Error(`${this.#name} exited:\n${this.lastLines.join('\n')}`)
  }
  /** Of standard output and standard error. */
  readonly lastLines: string[] = []
  readonly #name: string
  readonly #commandLine: CommandLine
  #child: ChildProcess | undefined

  constructor(name: string, commandLine: CommandLine) {
    this.#name = name
    this.#commandLine = commandLine
    process.on('exit', () => this.#child?.kill('SIGKILL'))
  }

  start(): this {
    const [command, ...args] = this.#commandLine
    const child = spawn(command, args)
    this.#child = child
    createInterface({ input: child.stderr }).on('line', (line) => this.#keep(line))
    createInterface({ input: child.stdout }).on('line', (line) => {
      this.#keep(line)
      this.onLine(line)
    })
    void once(child, 'close').then(() => {
      if (this.#child === child) this.onExit()
    })
    return this
  }

  write(line: string): void {
    this.#child?.stdin?.write(`${line}\n`)
  }

  pause(isPaused: boolean): void {
    this.#child?.kill(isPaused ? 'SIGSTOP' : 'SIGCONT')
  }

  /** Sends SIGKILL at once, and resolves when the process has exited. */
  async kill(): Promise<void> {
    const child = this.#child
    this.#child = undefined
    if (child !== undefined) await ended(child, 'SIGKILL')
  }

  #keep(line: string): void {
    if (this.lastLines.push(line.slice(0, 400)) > LINES_KEPT) this.lastLines.shift()
  }
}
