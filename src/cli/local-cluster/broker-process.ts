/**
 * One broker of a local cluster, as a child process. It can be killed, paused, stopped, and restarted with the same
 * directory and address. The states are down → starting → running → stopping → down, and the process can die in any of
 * them. Being paused (SIGSTOP) is independent of the state.
 */

import { type ChildProcess, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import type { FromMember, ToMember } from './member-messages.ts'

const command = fileURLToPath(new URL('../../../bin/samsa.js', import.meta.url))

export interface BrokerProcessOptions {
  readonly id: number
  /** The options of `samsa up`. */
  readonly args: readonly string[]
  /** They are passed as JSON on standard input, because they may have secrets and other users can read command lines. */
  readonly settings: Readonly<Record<string, string>>
  /** Called when the state or the process changes. */
  readonly onChange: () => void
  /** Called with each line of the broker's standard error. */
  readonly onLine: (line: string) => void
}

export type ProcessState = 'down' | 'starting' | 'running' | 'stopping'

/** The maximum length that is kept of a broker's final error message. */
const REASON_LENGTH_MAX = 2_000
const REASON = /^samsa: (.*)$/

interface Incarnation {
  readonly child: ChildProcess
  /** `ready` and `left` resolve on the messages with these names, and `ended` when the process exits. */
  readonly ready: Promise<void>
  readonly left: Promise<void>
  readonly ended: Promise<void>
}

export class BrokerProcess {
  readonly id: number
  readonly #options: BrokerProcessOptions
  #incarnation: Incarnation | undefined
  #state: ProcessState = 'down'
  #isPaused = false
  /** Whether this process requested the stop or kill. */
  #isEndWanted = false
  #failure: string | undefined

  constructor(options: BrokerProcessOptions) {
    this.#options = options
    this.id = options.id
  }

  get state(): ProcessState {
    return this.#state
  }

  get isPaused(): boolean {
    return this.#isPaused
  }

  /** Undefined while it is down. */
  get pid(): number | undefined {
    return this.#incarnation?.child.pid
  }

  /** Why the broker failed. Undefined after a clean stop, a requested kill or a restart. */
  get failure(): string | undefined {
    return this.#failure
  }

  /**
   * Starts the process unless it is running. Resolves with true when clients can connect, or with false if it exits
   * first.
   */
  async start(): Promise<boolean> {
    if (this.#incarnation !== undefined) return true
    const args = [command, 'up', '--member', ...this.#options.args]
    // In an idle process, V8's memory reducer discards the optimised code of the request path.
    const child = spawn(process.execPath, ['--no-memory-reducer', ...args], {
      stdio: ['pipe', 'ignore', 'pipe', 'ipc'],
      windowsHide: true,
    })
    // Writing fails if the process has died. Its close event handles that.
    child.stdin?.on('error', () => undefined).end(JSON.stringify(this.#options.settings))
    const incarnation = this.#follow(child)
    this.#incarnation = incarnation
    this.#isEndWanted = false
    this.#failure = undefined
    this.#enter('starting')
    return Promise.race([incarnation.ready.then(() => true), incarnation.ended.then(() => false)])
  }

  /** Sends SIGKILL. Resolves when the process has exited. */
  async kill(): Promise<void> {
    if (this.#incarnation === undefined) return
    this.#isEndWanted = true
    this.#incarnation.child.kill('SIGKILL')
    await this.#incarnation.ended
  }

  /** Pauses or resumes the process. */
  pause(isPaused: boolean): void {
    if (this.#incarnation === undefined || this.#isPaused === isPaused) return
    this.#incarnation.child.kill(isPaused ? 'SIGSTOP' : 'SIGCONT')
    this.#isPaused = isPaused
    this.#options.onChange()
  }

  /**
   * Requests a controlled shutdown, resuming the process if it is paused. Resolves when the controller has agreed or
   * the process has exited.
   */
  async leave(): Promise<void> {
    const incarnation = this.#ask('leave')
    if (incarnation !== undefined) await Promise.race([incarnation.left, incarnation.ended])
  }

  /** Stops the broker cleanly. Resolves when the process has exited. */
  async stop(): Promise<void> {
    await this.#ask('stop')?.ended
  }

  #ask(message: ToMember): Incarnation | undefined {
    const incarnation = this.#incarnation
    if (incarnation === undefined) return undefined
    this.pause(false)
    this.#isEndWanted = true
    this.#enter('stopping')
    // Sending fails if the process has just died. Its close event handles that.
    incarnation.child.send(message, () => undefined)
    return incarnation
  }

  #follow(child: ChildProcess): Incarnation {
    const settled = (event: 'message' | 'close', wanted?: FromMember): Promise<void> =>
      new Promise((resolve) => {
        child.on(event, (message: unknown) => {
          if (wanted === undefined || message === wanted) resolve()
        })
      })
    const incarnation = {
      child,
      ready: settled('message', 'ready'),
      left: settled('message', 'left'),
      ended: settled('close'),
    }
    child.on('message', (message: FromMember) => {
      if (message === 'ready' && this.#state === 'starting') this.#enter('running')
    })
    let reason = ''
    createInterface({ input: child.stderr! }).on('line', (line) => {
      reason = REASON.exec(line)?.[1]?.slice(0, REASON_LENGTH_MAX) ?? reason
      this.#options.onLine(line)
    })
    child.on('error', (error) => {
      reason = error.message
    })
    child.on('close', (code, signal) => {
      this.#incarnation = undefined
      this.#isPaused = false
      // A requested stop can still fail, which gives an exit code; a requested kill gives only a signal.
      if (code === null ? !this.#isEndWanted : code !== 0)
        this.#failure = reason || `it ended with ${signal ?? `exit code ${code}`}`
      this.#enter('down')
    })
    return incarnation
  }

  #enter(state: ProcessState): void {
    this.#state = state
    this.#options.onChange()
  }
}
