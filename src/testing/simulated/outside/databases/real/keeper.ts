/** Starts real servers that end with this thread, in a private temporary folder. `keeper-process.ts` does the work. */

import { fork } from 'node:child_process'
import { tmpdir } from 'node:os'
import { ApplicationError } from '../../../application-error.ts'
import { builtFile } from './built-file.ts'
import type { Operations } from './keeper-process.ts'
import { loadSuspend, type Suspend } from './suspension.ts'

interface Reply {
  readonly id: number
  readonly value?: unknown
  readonly problem?: string
}

/** The path of a Unix socket has at most 103 bytes on macOS. */
const PARENT_BYTES_MAX = 56
const CALL_MS_MAX = 300_000

let shared: Promise<Keeper> | undefined

export class Keeper {
  /** The working directory of the servers. */
  folder = ''
  // It is detached, so that a signal to the process group leaves it time to clean up.
  readonly #child = fork(builtFile('databases/real/keeper-process.js'), {
    detached: true,
    execArgv: [],
    env: { ...process.env, NODE_OPTIONS: '' },
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  })
  readonly #calls = new Map<number, (reply: Reply) => void>()
  readonly #suspend: Suspend | undefined
  #lastId = 0

  private constructor(suspend: Suspend | undefined) {
    this.#suspend = suspend
    const failAll = (cause: unknown): void => {
      const problem = `the process that runs the database servers has failed: ${cause}`
      for (const [id, settle] of this.#calls) settle({ id, problem })
    }
    this.#child.on('message', (reply: Reply) => this.#calls.get(reply.id)?.(reply))
    this.#child.on('error', failAll).on('exit', (code, signal) => failAll(`it exited with ${code ?? signal}`))
    this.#child.unref()
    this.#child.channel?.unref()
  }

  /** @throws {ApplicationError} */
  static ofThisThread(): Promise<Keeper> {
    shared ??= Keeper.#start()
    return shared
  }

  static async #start(): Promise<Keeper> {
    const keeper = new Keeper(await loadSuspend())
    // A server that drops the rights of root may be unable to enter its temporary folder.
    const isFit =
      process.platform === 'win32' || (process.getuid!() !== 0 && Buffer.byteLength(tmpdir()) <= PARENT_BYTES_MAX)
    keeper.folder = await keeper.call('createFolder', isFit ? tmpdir() : '/tmp')
    return keeper
  }

  /** @throws {ApplicationError} with the output of the server */
  call<Name extends keyof Operations>(
    name: Name,
    ...args: Parameters<Operations[Name]>
  ): Promise<Awaited<ReturnType<Operations[Name]>>> {
    const id = ++this.#lastId
    return new Promise((resolve, reject) => {
      const settle = ({ value, problem }: Reply): void => {
        clearTimeout(timer)
        this.#calls.delete(id)
        if (problem === undefined) resolve(value as never)
        else reject(new ApplicationError(problem))
      }
      // The timer also keeps this thread alive.
      const problem = `a database server has not responded within ${CALL_MS_MAX / 1000} s`
      const timer = setTimeout(() => settle({ id, problem }), CALL_MS_MAX)
      this.#calls.set(id, settle)
      this.#child.send([id, name, args])
    })
  }

  /** Stops or continues a child of a server, unless it has ended. Returns false if this system cannot do that. */
  suspend(pid: number, isSuspended: boolean): boolean {
    if (this.#suspend === undefined) return false
    this.#child.send([null, 'noteSuspended', [pid, isSuspended]])
    this.#suspend(pid, isSuspended)
    return true
  }
}
