/** Runs default seeds in child processes on a copy of the build, and replaces a process if a run kills it. */

import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'

/** About ten times what the correct broker needs. */
const HEAP_MEGABYTES_MAX = 2048

export interface SeedRequest {
  readonly seed: number
  /** For the suites. Default: the one whose turn it is. */
  readonly property?: string | undefined
  /** The changes to switch on. */
  readonly on: readonly number[]
  /** The CPU time after which the run is given up. */
  readonly secondsMax: number
}

export interface SeedRun {
  /** The property that the suites have run. */
  readonly property?: string
  readonly hash: string
  readonly events: number
  /** CPU time of all threads. */
  readonly seconds: number
  /** The changes that made a difference in this run, or would have. */
  readonly reached: readonly number[]
  /** The names of the run's coverage counters. */
  readonly counters: readonly string[]
  /** What `samsa chaos` would report. */
  readonly violation: string | null
}

/** `samsa chaos` reports an event that does not end after 20 s. Its number of events is unknown, so it is charged in full. */
const endlessLoop: SeedRun = {
  hash: '',
  events: Infinity,
  seconds: 20,
  reached: [],
  counters: [],
  violation: 'time goes on: one event does not end',
}

/** Resolves with undefined if the run exceeded its CPU time or its memory. Calls may overlap. */
export type RunSeed = (request: SeedRequest) => Promise<SeedRun | undefined>

/** Spreads runs over several processes. A process starts only when all others are busy, because each must warm up. */
export class SeedRunner {
  readonly #processes: readonly SeedProcess[]
  readonly #idle: SeedProcess[]
  readonly #waiting: ((process: SeedProcess) => void)[] = []

  constructor(build: string, jobs = 1, env: NodeJS.ProcessEnv = {}) {
    this.#processes = Array.from({ length: jobs }, () => new SeedProcess(build, env))
    this.#idle = [...this.#processes]
  }

  readonly run: RunSeed = async (request) => {
    const taken = this.#idle.pop() ?? (await new Promise<SeedProcess>((resolve) => this.#waiting.push(resolve)))
    const run = await taken.run(request)
    const next = this.#waiting.shift()
    if (next === undefined) this.#idle.push(taken)
    else next(taken)
    return run
  }

  /** Lets the processes exit by themselves, so that they write their coverage. */
  async close(): Promise<void> {
    await Promise.all(this.#processes.map((each) => each.close()))
  }
}

class SeedProcess {
  readonly #build: string
  readonly #env: NodeJS.ProcessEnv
  #child: ChildProcess | undefined

  constructor(build: string, env: NodeJS.ProcessEnv) {
    this.#build = build
    this.#env = { ...process.env, ...env }
    process.once('exit', () => this.#child?.kill('SIGKILL'))
  }

  /** Calls must not overlap. */
  readonly run: RunSeed = async (request) => {
    const child = this.#child ?? (await this.#start())
    child.send(request)
    const run = await nextMessage<SeedRun>(child)
    if (run !== undefined) return run
    this.#child = undefined
    return child.signalCode === 'SIGTERM' ? endlessLoop : undefined
  }

  async close(): Promise<void> {
    const child = this.#child
    if (child === undefined) return
    child.disconnect()
    await once(child, 'exit')
    this.#child = undefined
  }

  async #start(): Promise<ChildProcess> {
    const program = join(this.#build, 'tools/blind/seed-process.js')
    const execArgv = [`--max-old-space-size=${HEAP_MEGABYTES_MAX}`]
    this.#child = fork(program, { execArgv, env: this.#env, stdio: ['ignore', 'ignore', 'ignore', 'ipc'] })
    if ((await nextMessage(this.#child)) === undefined) throw new Error(`${program} does not start. Run it to see why.`)
    return this.#child
  }
}

/** Resolves with undefined if the process exits first. */
function nextMessage<T>(child: ChildProcess): Promise<T | undefined> {
  return new Promise((resolve) => {
    const settle = (message: T | undefined): void => {
      child.off('message', settle).off('exit', onExit)
      resolve(message)
    }
    const onExit = (): void => settle(undefined)
    child.on('message', settle).on('exit', onExit)
  })
}
