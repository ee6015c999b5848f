/**
 * A broker of a cluster on this machine, as a process of its own that can be killed, paused, stopped and started again on
 * its directory, at its address.
 *
 * down → starting → running → stopping → down. It can die in any of them. Paused (SIGSTOP) is beside that: the process is
 * there, and does nothing.
 */

import { type ChildProcess, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import type { FromMember, ToMember } from './member-messages.ts'

const command = fileURLToPath(new URL('../../../bin/samsa.js', import.meta.url))

export interface BrokerProcessOptions {
  readonly id: number
  /** Of `samsa up`, without the command itself. */
  readonly args: readonly string[]
  /** It is in another state, or in another process. */
  readonly onChange: () => void
  /** What it writes on standard error, a line at a time. */
  readonly onLine: (line: string) => void
}

export type ProcessState = 'down' | 'starting' | 'running' | 'stopping'

/** A process writes one reason at its end; so much of it is kept. */
const REASON_LENGTH_MAX = 2_000
const REASON = /^samsa: (.*)$/

interface Life {
  readonly child: ChildProcess
  /** Settled by the messages of its kind, and at its end. */
  readonly ready: Promise<void>
  readonly left: Promise<void>
  readonly ended: Promise<void>
}

export class BrokerProcess {
  readonly id: number
  readonly #options: BrokerProcessOptions
  #life: Life | undefined
  #state: ProcessState = 'down'
  #isPaused = false
  /** Whether somebody here asked for the end that comes. */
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
    return this.#life?.child.pid
  }

  /** Why it ended, where nobody here asked for that; undefined after another start. */
  get failure(): string | undefined {
    return this.#failure
  }

  /** Starts the next life, where none is under way; resolves when clients can connect, or it has ended: with false. */
  async start(): Promise<boolean> {
    if (this.#life !== undefined) return true
    const args = [command, 'up', '--member', ...this.#options.args]
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'pipe', 'ipc'] })
    const life = this.#follow(child)
    this.#life = life
    this.#isEndWanted = false
    this.#failure = undefined
    this.#enter('starting')
    return Promise.race([life.ready.then(() => true), life.ended.then(() => false)])
  }

  /** As `kill -9`: at once, whatever it is doing. Resolves when it has ended. */
  async kill(): Promise<void> {
    if (this.#life === undefined) return
    this.#isEndWanted = true
    this.#life.child.kill('SIGKILL')
    await this.#life.ended
  }

  /** Stops the process where it stands, or lets it go on. */
  pause(isPaused: boolean): void {
    if (this.#life === undefined || this.#isPaused === isPaused) return
    this.#life.child.kill(isPaused ? 'SIGSTOP' : 'SIGCONT')
    this.#isPaused = isPaused
    this.#options.onChange()
  }

  /** Has it ask the controller to be let go; resolves when that is so, or it has ended. It goes on if it was paused. */
  async leave(): Promise<void> {
    const life = this.#ask('leave')
    if (life !== undefined) await Promise.race([life.left, life.ended])
  }

  /** Stops it cleanly; resolves when it has ended. */
  async stop(): Promise<void> {
    await this.#ask('stop')?.ended
  }

  #ask(message: ToMember): Life | undefined {
    const life = this.#life
    if (life === undefined) return undefined
    this.pause(false)
    this.#isEndWanted = true
    this.#enter('stopping')
    // One that has just died is told of by its end.
    life.child.send(message, () => undefined)
    return life
  }

  #follow(child: ChildProcess): Life {
    const settled = (event: 'message' | 'close', wanted?: FromMember): Promise<void> =>
      new Promise((resolve) => {
        child.on(event, (message: unknown) => {
          if (wanted === undefined || message === wanted) resolve()
        })
      })
    const life = {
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
      this.#life = undefined
      this.#isPaused = false
      // A requested stop can still fail, which gives an exit code; a requested kill gives only a signal.
      if (code === null ? !this.#isEndWanted : code !== 0)
        this.#failure = reason || `it ended with ${signal ?? `exit code ${code}`}`
      this.#enter('down')
    })
    return life
  }

  #enter(state: ProcessState): void {
    this.#state = state
    this.#options.onChange()
  }
}
