/**
 * One started command, with all the processes that it starts in turn. They form a process group, so that a signal also reaches
 * the program behind a wrapper such as `npm start`.
 *
 * A group of its own does not get the terminal's Ctrl-C, and a test runner that is killed cannot clean up. So a watchdog waits
 * on a pipe from this process, and kills the group when the system closes that pipe.
 */

import { type ChildProcess, spawn } from 'node:child_process'
import type { Readable } from 'node:stream'
import { stripVTControlCharacters } from 'node:util'
import { nativeClearTimeout, nativeSetTimeout } from '../../../real/native-timers.ts'

export interface Launch {
  readonly argv: readonly string[]
  readonly cwd: string
  readonly env: Readonly<Record<string, string | undefined>>
  /** Receives each line of standard output and standard error. Long lines are cut. */
  readonly onLine: (line: string) => void
}

/** How the first process of a group ended. */
export type Exit =
  | { readonly kind: 'code'; readonly code: number }
  | { readonly kind: 'signal'; readonly signal: string }
  /** `error` is the system's code, such as ENOENT. */
  | { readonly kind: 'unstarted'; readonly error: string }

const WATCHDOG = 'read group || exit; read never; kill -s KILL -- "-$group"'
const LINE_LENGTH_MAX = 2000
/** How long the pipes may stay open after the group was killed, in ms. A daemon that has left the group may hold them. */
const PIPES_MS_MAX = 500

export class ProcessGroup {
  /** Resolves when the processes are gone and their output has been read. It never rejects. */
  readonly ended: Promise<Exit>
  readonly #child: ChildProcess
  #isTerminating = false
  #isEnded = false
  #pipesTimer: NodeJS.Timeout | undefined

  /** @throws {TypeError} if an argument or a variable has a null byte */
  constructor({ argv: [file, ...args], cwd, env, onLine }: Launch) {
    const child = spawn(file!, args, { cwd, env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] })
    const watchdog = child.pid === undefined ? undefined : watch(child.pid)
    this.#child = child
    for (const stream of [child.stdout, child.stderr]) if (stream) readLines(stream, onLine)
    // As in a container, the others end with the first process. After SIGTERM they have time to stop by themselves.
    child.on('exit', () => this.#isTerminating || this.kill())
    this.ended = new Promise<Exit>((resolve) => {
      child.on('error', (error: NodeJS.ErrnoException) =>
        resolve({ kind: 'unstarted', error: error.code ?? error.message }),
      )
      child.on('close', (code, signal) =>
        resolve(code === null ? { kind: 'signal', signal: signal! } : { kind: 'code', code }),
      )
    }).finally(() => {
      this.signal('SIGKILL')
      this.#isEnded = true
      if (this.#pipesTimer !== undefined) nativeClearTimeout(this.#pipesTimer)
      watchdog?.kill('SIGKILL')
    })
  }

  /** Sends SIGKILL. */
  kill(): void {
    if (this.#isEnded) return
    this.signal('SIGKILL')
    this.#pipesTimer ??= nativeSetTimeout(() => {
      this.#child.stdout?.destroy()
      this.#child.stderr?.destroy()
    }, PIPES_MS_MAX)
  }

  /** Signals every process of the group. It does nothing once the group has ended, because its id may have been reused. */
  signal(signal: 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | 'SIGCONT'): void {
    const { pid } = this.#child
    if (pid === undefined || this.#isEnded) return
    if (signal === 'SIGTERM') this.#isTerminating = true
    try {
      process.kill(-pid, signal)
    } catch (error) {
      // The group is empty. macOS reports EPERM if only zombies are left.
      const { code } = error as NodeJS.ErrnoException
      if (code !== 'ESRCH' && code !== 'EPERM') throw error
    }
  }
}

function watch(group: number): ChildProcess {
  const watchdog = spawn('/bin/sh', ['-c', WATCHDOG], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] })
  // Without a watchdog the group is still killed at the end of its run.
  watchdog.on('error', () => undefined)
  watchdog.stdin?.on('error', () => undefined).write(`${group}\n`)
  return watchdog
}

function readLines(stream: Readable, onLine: (line: string) => void): void {
  let partial = ''
  const emit = (line: string): void => onLine(stripVTControlCharacters(line.slice(0, LINE_LENGTH_MAX)).trimEnd())
  stream.setEncoding('utf8')
  stream.on('data', (text: string) => {
    const lines = (partial + text).split('\n')
    partial = lines.pop()!.slice(0, LINE_LENGTH_MAX)
    for (const line of lines) emit(line)
  })
  stream.on('close', () => partial === '' || emit(partial))
}
