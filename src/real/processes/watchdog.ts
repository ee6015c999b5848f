/**
 * Cleans up after this process however it ends, even by SIGKILL. The watchdog is a shell that reads lines from a pipe, and runs
 * the last one when the system closes that pipe. It does nothing on Windows, or in a container without a shell.
 */

import { type ChildProcess, spawn } from 'node:child_process'

export interface WatchdogOptions {
  /** Shell commands that run at the start, such as assignments of variables. */
  readonly setup?: string
  /** Whether it can use `/dev/tty`. It then shares the process group of this process, and a SIGKILL to the group ends both. */
  readonly hasTerminal?: boolean
}

/** The job control signals would stop a background process that writes to the terminal. */
const IGNORE_SIGNALS = "trap '' HUP INT QUIT TERM TSTP TTIN TTOU"
const RUN_LAST_LINE = 'last=; while read -r line; do last=$line; done; eval "$last"'

export class Watchdog {
  readonly #shell: ChildProcess | undefined

  constructor({ setup = '', hasTerminal = false }: WatchdogOptions = {}) {
    if (process.platform === 'win32') return
    const script = [IGNORE_SIGNALS, setup, RUN_LAST_LINE].join('\n')
    this.#shell = spawn('/bin/sh', ['-c', script], { detached: !hasTerminal, stdio: ['pipe', 'ignore', 'ignore'] })
    for (const emitter of [this.#shell, this.#shell.stdin]) emitter?.on('error', () => undefined)
    this.#shell.unref()
  }

  /** Replaces the shell commands that clean up. They must not contain line breaks. All run, even if some fail. */
  instruct(commands: readonly string[]): void {
    this.#shell?.stdin?.write(`${commands.join('; ')}\n`)
  }

  /** Ends it without a cleanup. */
  dismiss(): void {
    this.#shell?.kill('SIGKILL')
  }
}
