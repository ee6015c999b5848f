/**
 * Runs one student's stages in a process of its own, in a scratch directory and without this process's environment. If the
 * process dies, that stage fails, and the next gets a new one.
 */

import type { ChildProcess } from 'node:child_process'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { inBoth, type Language } from '../../lab/bilingual.ts'
import { exitOf } from '../../real/processes/exit.ts'
import { RemoteProcess } from '../../real/processes/remote-process.ts'
import { messageOf } from '../../world/message-of.ts'
import type { CheckerFunctions } from './checker-process.ts'
import { shortened, type Task, type Verdict } from './verdict.ts'
import { LAST_WORDS, MEMORY_MIB_MAX, outOfMemory, tooSlow } from './watchdog.ts'

const PROGRAM = fileURLToPath(new URL('../../../dist/course/checker/checker-process.js', import.meta.url))
/** Only a process whose watchdog does not run gets this far. */
const WALL_MS_MAX = 6 * 3_600_000
const STDERR_LENGTH_MAX = 16_384

export class Checker {
  readonly #language: Language
  readonly #scratch = realpathSync.native(mkdtempSync(join(tmpdir(), 'samsa-course-')))
  #running: { readonly remote: RemoteProcess<CheckerFunctions>; readonly closed: Promise<unknown> } | undefined
  #stderr = ''

  constructor(language: Language) {
    this.#language = language
  }

  /** Tasks must not overlap. */
  async run(task: Task): Promise<Verdict> {
    this.#running ??= this.#start()
    const { remote } = this.#running
    const timer = setTimeout(() => remote.kill(), WALL_MS_MAX)
    try {
      return await remote.call('verdictOf', task)
    } catch (error) {
      const hasDied = remote.hasEnded
      await this.#stop()
      const { file } = task.source
      const reason = hasDied ? this.#causeOfDeath(remote.child) : shortened(messageOf(error))
      return { problem: reason.startsWith(file) ? reason : `${file}: ${reason}` }
    } finally {
      clearTimeout(timer)
    }
  }

  async close(): Promise<void> {
    await this.#stop()
    rmSync(this.#scratch, { recursive: true, force: true, maxRetries: 10 })
  }

  /** Resolves when its last words have been read. */
  async #stop(): Promise<void> {
    const running = this.#running
    this.#running = undefined
    await Promise.all([running?.remote.kill(), running?.closed])
  }

  #start() {
    const remote = new RemoteProcess<CheckerFunctions>('the checker', PROGRAM, {
      args: [this.#language],
      // Ctrl-C must also end code that never returns.
      detached: false,
      cwd: this.#scratch,
      env: { KAFKAJS_NO_PARTITIONER_WARNING: '1' },
      execArgv: [`--max-old-space-size=${MEMORY_MIB_MAX / 2}`],
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    })
    this.#stderr = ''
    remote.child.stderr!.setEncoding('utf8').on('data', (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-STDERR_LENGTH_MAX)
    })
    return { remote, closed: exitOf(remote.child, 'close') }
  }

  #causeOfDeath({ killed, exitCode, signalCode }: ChildProcess): string {
    const said = this.#stderr.trim()
    const lastWords = said.split('\n').findLast((line) => line.startsWith(LAST_WORDS))
    if (lastWords !== undefined) return lastWords.slice(LAST_WORDS.length)
    if (killed) return tooSlow[this.#language]
    if (/out of memory|invalid (size|table size)/i.test(said)) return outOfMemory[this.#language]
    const how = signalCode ?? `exit ${exitCode}`
    const what = inBoth(
      `the process has ended in the middle of the stage (${how}).`,
      `단계 도중에 프로세스가 종료되었습니다(${how}).`,
    )
    return shortened(`${what[this.#language]}\n${said}`.trim())
  }
}
