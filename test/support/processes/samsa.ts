/** The built command in child processes, none of which outlives this process. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterEach, beforeEach } from 'vitest'
import { isWindows } from '../platform.ts'

const bin = fileURLToPath(new URL('../../../bin/samsa.js', import.meta.url))

/** On Windows these commands get `--stop-on-eof`, so that `stop` works. */
const STOPPABLE = ['up', 'registry', 'mirror', 'consume']

export interface Ended {
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
}

const alive = new Set<ChildProcess>()
process.on('exit', () => {
  for (const child of alive) child.kill('SIGKILL')
})

/** A command that is running. */
export class Samsa {
  readonly child: ChildProcess
  readonly ended: Promise<Ended>
  stdout = ''
  stderr = ''

  constructor(
    args: readonly string[],
    cwd: string,
    env: Readonly<Record<string, string>> = {},
    /** Null leaves standard input open. */
    input: string | Uint8Array | null = '',
  ) {
    const options = { cwd, env: { ...process.env, ...env } }
    const stopsOnEof = isWindows && STOPPABLE.includes(args[0]!)
    const all = stopsOnEof ? args.toSpliced(1, 0, '--stop-on-eof') : args
    this.child = spawn(process.execPath, [bin, ...all], { ...options, stdio: ['pipe', 'pipe', 'pipe'] })
    alive.add(this.child)
    this.child.on('exit', () => alive.delete(this.child))
    // A command that ends early does not read all of it.
    this.child.stdin?.on('error', () => undefined)
    if (input !== null && !stopsOnEof) this.child.stdin?.end(input)
    this.child.stdout?.on('data', (chunk: Buffer) => {
      this.stdout += chunk.toString()
    })
    this.child.stderr?.on('data', (chunk: Buffer) => {
      this.stderr += chunk.toString()
    })
    this.ended = once(this.child, 'close').then(([code]) => ({ code, stdout: this.stdout, stderr: this.stderr }))
  }

  get hasEnded(): boolean {
    return this.child.exitCode !== null || this.child.signalCode !== null
  }

  /** Waits until `samsa up` is ready, and returns the port of its first broker. @throws if it ends before. */
  async ready(): Promise<number> {
    return Number((await this.says(/^ready [^,\s]*:(\d+)\D/m))[1])
  }

  /** Does nothing if the command has ended. */
  kill(): Promise<Ended> {
    this.child.kill('SIGKILL')
    return this.ended
  }

  /** Asks for a clean stop, in the way of this system. */
  stop(): Promise<Ended> {
    if (isWindows) this.child.stdin?.end()
    else this.child.kill('SIGTERM')
    return this.ended
  }

  /** The first match in standard output. @throws if the command ends without one. */
  async says(pattern: RegExp): Promise<RegExpExecArray> {
    for (;;) {
      const match = pattern.exec(this.stdout)
      if (match !== null) return match
      const isOver = await Promise.race([
        this.ended.then(() => true),
        once(this.child.stdout!, 'data').then(() => false),
      ])
      if (isOver && pattern.exec(this.stdout) === null)
        throw new Error(`never said ${pattern}:\n${this.stdout}${this.stderr}`)
    }
  }
}

export type Settings = Readonly<Record<string, string>>

/** Starts `samsa up` with one broker, and does not wait until it is ready. Port 0 stands for any free one. */
export function samsaUp(directory: string, port = 0, settings: Settings = {}): Samsa {
  return new Samsa(['up', '--dir', directory, '--port', String(port), ...setOptions(settings)], process.cwd())
}

/** The options that give a broker these settings. */
export function setOptions(settings: Settings): readonly string[] {
  return Object.entries(settings).flatMap(([name, value]) => ['--set', `${name}=${value}`])
}

/** Starts commands in a fresh folder for each test; whatever still runs at its end is killed. */
export function samsaInTests() {
  const running: Samsa[] = []
  let folder = ''
  beforeEach(() => {
    // A command sees the real path of its folder, and on macOS the temporary directory is behind a link.
    folder = realpathSync.native(mkdtempSync(join(tmpdir(), 'samsa-cli-')))
  })
  afterEach(async () => {
    for (const samsa of running.splice(0)) await samsa.kill()
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  })
  const start = (
    args: readonly string[],
    env?: Readonly<Record<string, string>>,
    input?: string | Uint8Array | null,
  ): Samsa => {
    const samsa = new Samsa(args, folder, env, input)
    running.push(samsa)
    return samsa
  }
  return {
    start,
    run: (...args: readonly string[]): Promise<Ended> => start(args).ended,
    /** With this on its standard input. */
    feed: (input: string | Uint8Array, ...args: readonly string[]): Promise<Ended> => start(args, {}, input).ended,
    path: (name: string): string => join(folder, name),
  }
}
