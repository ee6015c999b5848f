/** samsa and Apache Kafka beside it, each one broker on a directory of its own, for programs that compare them in one run. */

import type { ChildProcess } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { listenerOf } from '../../src/bench/targets/process-usage.ts'
import { apacheKafka, ended, started } from '../../test/support/processes/commands.ts'
import { freePort } from '../../test/support/processes/free-port.ts'
import { type Settings, samsaUp, setOptions } from '../../test/support/processes/samsa.ts'
import { endWhenInterrupted, print, requireApache } from './program.ts'

export interface SideBySide {
  /** samsa first; alone where `SAMSA_APACHE_KAFKA` names nothing. */
  readonly brokers: readonly ComparedBroker[]
  /** For files of the program; it is removed with everything else when the program ends. */
  readonly directory: string
  /** Processes that end with the program. */
  readonly children: Set<ChildProcess>
}

export type BrokerKind = 'samsa' | 'apache'

/** The brokers that this machine can run. */
export const kindsHere: readonly BrokerKind[] = apacheKafka === undefined ? ['samsa'] : ['samsa', 'apache']

/** A broker as a process; `start` it first. */
export class ComparedBroker {
  readonly name: string
  readonly port: number
  /** Its log directory. */
  readonly data: string
  readonly #kind: BrokerKind
  readonly #home: string
  readonly #settings: Settings
  /** samsa itself, or the script that runs Apache Kafka. */
  #child: ChildProcess | undefined
  #pid: number | undefined

  constructor(kind: BrokerKind, port: number, home: string, settings: Settings = {}) {
    this.name = kind === 'samsa' ? 'samsa' : 'Apache Kafka'
    this.port = port
    this.data = kind === 'samsa' ? home : join(home, 'broker-1/data')
    this.#kind = kind
    this.#home = home
    this.#settings = settings
  }

  get address(): string {
    return `127.0.0.1:${this.port}`
  }

  get pid(): number {
    return this.#pid!
  }

  async start(): Promise<void> {
    if (this.#kind === 'samsa') {
      const samsa = samsaUp(this.#home, this.port, this.#settings)
      this.#child = samsa.child
      this.#pid = samsa.child.pid
      await samsa.ready()
    } else {
      const args = ['broker', this.#home, '--port', String(this.port), '--keep', ...setOptions(this.#settings)]
      this.#pid = undefined
      await started(requireApache(), args, /^ready /m, (script) => {
        this.#child = script
      })
      this.#pid = listenerOf(this.port)
    }
  }

  /** Sends the signal to the broker, and waits until it has ended. */
  async end(signal: NodeJS.Signals): Promise<void> {
    if (this.#kind === 'samsa') return ended(this.#child!, signal)
    process.kill(this.pid, signal)
    await ended(this.#child!, 'SIGTERM')
  }

  /** At once, for the end of the program. A script whose broker is still starting ends that broker itself. */
  kill(): void {
    if (this.#child?.exitCode !== null || this.#child.signalCode !== null) return
    if (this.#pid === undefined) this.#child.kill('SIGTERM')
    else process.kill(this.#pid, 'SIGKILL')
  }
}

/** Starts brokers that end with this program. `settingsOf` gives the settings of one whose plaintext listener has this port. */
export async function startBrokers(
  kinds: readonly BrokerKind[],
  settingsOf: (kind: BrokerKind, port: number) => Promise<Settings>,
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
  for (const [index, kind] of kinds.entries()) {
    const port = await freePort()
    const broker = new ComparedBroker(kind, port, join(directory, `broker-${index}`), await settingsOf(kind, port))
    brokers.push(broker)
    await broker.start()
  }
  return { brokers, directory, children }
}

/** Starts both; they end with this program, which ends after so many minutes at the latest. */
export function startSideBySide(
  minutes: number,
  settings: Settings = {},
  company: 'with Apache' | 'alone' = 'with Apache',
): Promise<SideBySide> {
  setTimeout(() => {
    print(`ended after ${minutes} min`)
    process.exit(1)
  }, minutes * 60_000).unref()
  if (company === 'with Apache' && apacheKafka === undefined)
    print('without Apache Kafka: set SAMSA_APACHE_KAFKA to the script that runs it')
  return startBrokers(company === 'alone' ? ['samsa'] : kindsHere, async () => settings)
}
