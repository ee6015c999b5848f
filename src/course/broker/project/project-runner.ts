/**
 * Builds and tests one submitted project in a process of its own. That process reads and changes the brokers' files, so it is in their
 * sandbox, where a symbolic link leads nowhere. If it dies, that stage fails, and the next gets a new one.
 */

import type { ForkOptions } from 'node:child_process'
import { realpathSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { inBoth, type Language } from '../../../lab/bilingual.ts'
import type { Sandbox } from '../../../real/processes/isolation/sandbox.ts'
import { toolchains } from '../../../real/processes/isolation/toolchains.ts'
import { RemoteProcess } from '../../../real/processes/remote-process.ts'
import { TemporaryFolder } from '../../../real/processes/temporary-folder.ts'
import { messageOf } from '../../../world/message-of.ts'
import type { Stage } from '../checks/stage.ts'
import type { StageResult } from '../run-stage.ts'
import type { ProjectFunctions } from './project-process.ts'

export interface Isolation {
  readonly sandbox: Sandbox
  /** Absolute paths, besides those of the known toolchains. */
  readonly readable: readonly string[]
}

type StageFailure = Omit<NonNullable<StageResult['failure']>, 'check'>

const PROGRAM = fileURLToPath(new URL('../../../../dist/course/broker/project/project-process.js', import.meta.url))
/** Only a process that the student's program has stopped gets this far. */
const WALL_MS_MAX = 3_600_000

export class ProjectRunner {
  readonly #folder: string
  readonly #language: Language
  readonly #isolation: Isolation | undefined
  /** For the caches of compilers, and the brokers' data. */
  readonly #home = new TemporaryFolder('samsa-home-')
  #remote: RemoteProcess<ProjectFunctions> | undefined

  constructor(folder: string, language: Language, isolation: Isolation | undefined) {
    this.#folder = folder
    this.#language = language
    this.#isolation = isolation
  }

  /** Returns what went wrong, or undefined if it has succeeded. */
  build(line: string): Promise<string | undefined> {
    return this.#call((remote) => remote.call('build', line)).catch((error: unknown) => this.#problemOf(error))
  }

  /** Returns undefined if the stage is passed. */
  runStage({ number }: Stage, line: string): Promise<StageFailure | undefined> {
    return this.#call((remote) => remote.call('runStage', number, line)).catch((error: unknown) => ({
      isUnstarted: false,
      problem: this.#problemOf(error),
    }))
  }

  async close(): Promise<void> {
    await this.#stop()
    this.#home.remove()
  }

  async #call<T>(use: (remote: RemoteProcess<ProjectFunctions>) => Promise<T>): Promise<T> {
    this.#remote ??= new RemoteProcess('the test', PROGRAM, { args: [this.#language], ...this.#forkOptions() })
    const timer = setTimeout(() => this.#stop(), WALL_MS_MAX)
    try {
      return await use(this.#remote)
    } catch (error) {
      await this.#stop()
      throw error
    } finally {
      clearTimeout(timer)
    }
  }

  async #stop(): Promise<void> {
    const remote = this.#remote
    this.#remote = undefined
    await remote?.kill()
  }

  #forkOptions(): ForkOptions {
    const cwd = realpathSync.native(this.#folder)
    const options: ForkOptions = { cwd, execArgv: [], stdio: ['ignore', 'ignore', 'ignore', 'ipc'] }
    if (this.#isolation === undefined) return options
    const { sandbox, readable } = this.#isolation
    const { paths, env } = toolchains()
    const home = realpathSync.native(this.#home.path)
    const view = { readable: [...paths, ...readable], writable: [cwd, home] }
    return { ...options, env: { HOME: home, TMPDIR: home, ...env }, ...sandbox.forkOptions(view) }
  }

  #problemOf(error: unknown): string {
    const reason = messageOf(error)
    return inBoth(`It could not be tested to the end: ${reason}`, `끝까지 테스트하지 못했습니다: ${reason}`)[
      this.#language
    ]
  }
}
