/** samsa and Apache Kafka beside it, each one broker on a directory of its own, for programs that compare them in one run. */

import type { ChildProcess } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { listenerOf } from '../../../src/bench/targets/process-usage.ts'
import { apacheKafka, ended, started } from '../../support/processes/commands.ts'
import { freePort } from '../../support/processes/free-port.ts'
import { endWhenInterrupted, print } from './program.ts'

export interface SideBySide {
  /** samsa first; alone where `SAMSA_APACHE_KAFKA` names nothing. */
  readonly brokers: readonly ComparedBroker[]
  /** For files of the program; it is removed with everything else when the program ends. */
  readonly directory: string
  /** Processes that end with the program. */
  readonly children: Set<ChildProcess>
}

const bin = fileURLToPath(new URL('../../../bin/samsa.js', import.meta.url))

/** A broker as a process; `start` it first. */
export class ComparedBroker {
  readonly name: string
  readonly port: number
  /** Its log directory. */
  readonly data: string
  readonly #command: readonly [command: string, ...args: readonly string[]]
  #child: ChildProcess | undefined
  #pid = 0

  constructor(name: string, port: number, data: string, command: readonly [string, ...string[]]) {
    this.name = name
    this.port = port
    this.data = data
    this.#command = command
  }

  get address(): string {
    return `127.0.0.1:${this.port}`
  }

  get pid(): number {
    return this.#pid
  }

  async start(): Promise<void> {
    const [command, ...args] = this.#command
    this.#child = await started(command, args, /^ready /m)
    this.#pid = listenerOf(this.port)!
  }

  /** Ends the broker itself; a script that had started it ends too. */
  async end(signal: NodeJS.Signals): Promise<void> {
    process.kill(this.#pid, signal)
    await ended(this.#child!, 'SIGTERM')
    this.#child = undefined
  }

  /** At once, for the end of the program. */
  kill(): void {
    if (this.#child?.exitCode === null && this.#child.signalCode === null) process.kill(this.#pid, 'SIGKILL')
  }
}

/** Starts both; they end with this program, which ends after so many minutes at the latest. */
export async function startSideBySide(
  minutes: number,
  settings: Readonly<Record<string, string>> = {},
  company: 'with Apache' | 'alone' = 'with Apache',
): Promise<SideBySide> {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-beside-'))
  const children = new Set<ChildProcess>()
  const brokers: ComparedBroker[] = []
  process.on('exit', () => {
    for (const child of children) child.kill('SIGKILL')
    for (const broker of brokers) broker.kill()
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 })
  })
  endWhenInterrupted()
  setTimeout(() => {
    print(`ended after ${minutes} min`)
    process.exit(1)
  }, minutes * 60_000).unref()

  const sets = Object.entries(settings).flatMap(([name, value]) => ['--set', `${name}=${value}`])
  const data = join(directory, 'samsa')
  const port = await freePort()
  const up = [process.execPath, bin, 'up', '--port', String(port), '--dir', data, ...sets] as const
  brokers.push(new ComparedBroker('samsa', port, data, [...up]))
  if (company === 'with Apache' && apacheKafka === undefined)
    print('without Apache Kafka: set SAMSA_APACHE_KAFKA to the script that runs it')
  if (company === 'with Apache' && apacheKafka !== undefined) {
    const home = join(directory, 'apache')
    const other = await freePort()
    const broker = [apacheKafka, 'broker', home, '--port', String(other), '--keep', ...sets] as const
    brokers.push(new ComparedBroker('Apache Kafka', other, join(home, 'broker-1/data'), [...broker]))
  }
  for (const broker of brokers) await broker.start()
  return { brokers, directory, children }
}
