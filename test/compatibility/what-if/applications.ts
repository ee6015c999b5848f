/**
 * Producers and consumers with the real clients, as processes that a test steers record by record.
 *
 * Each program of `programs` takes `producer|consumer BOOTSTRAP TOPIC SETTING=VALUE…`. The role is its client id, and the topic
 * names its group. A record is a number, and all have the same key. A producer sends each line of its input without waiting, and
 * later prints `acknowledged N` or `failed N`. A consumer prints `received N`, and stays in its handler until it reads a line. On
 * SIGTERM, a consumer of Java or librdkafka finishes the records of its poll, and closes.
 */

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import type { WhatIfSetup } from '../../../src/index.ts'
import { GRACE_MS } from '../../../src/sim/programs/running-programs.ts'
import { apacheKafka, ended } from '../../support/processes/commands.ts'

export const python = process.env['SAMSA_PYTHON']

const program = (name: string): string => fileURLToPath(new URL(`programs/${name}`, import.meta.url))
const COMMANDS = {
  java: [apacheKafka!, 'run', program('Application.java')],
  librdkafka: [python!, program('application.py')],
  kafkajs: [process.execPath, program('application.mjs')],
} as const
/** The default of `whatIf`. */
const WORK_MS = 10
const LOG_CHARACTERS_MAX = 3000

export interface Place {
  readonly bootstrap: string
  readonly topic: string
}

abstract class Application {
  /** The end of its output, to explain a failed test. */
  log = ''
  readonly #child: ChildProcessWithoutNullStreams

  constructor(role: 'producer' | 'consumer', setup: WhatIfSetup, { bootstrap, topic }: Place) {
    const [command, ...args] = COMMANDS[setup.client ?? 'java']
    const settings = Object.entries(setup[role] ?? {}).map(([name, value]) => `${name}=${value}`)
    this.#child = spawn(command, [...args, role, bootstrap, topic, ...settings])
    this.#child.stdin.on('error', (error) => this.#note(error.message))
    createInterface({ input: this.#child.stderr }).on('line', (line) => this.#note(line))
    createInterface({ input: this.#child.stdout }).on('line', (line) => {
      this.#note(line)
      const [word, record] = line.split(' ')
      this.onLine(word!, Number(record))
    })
  }

  get isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null
  }

  kill(): Promise<void> {
    return ended(this.#child, 'SIGKILL')
  }

  /** Stops it as a deployment does. */
  async stop(): Promise<void> {
    const timer = setTimeout(() => void this.kill(), GRACE_MS)
    await ended(this.#child, 'SIGTERM')
    clearTimeout(timer)
  }

  protected abstract onLine(word: string, record: number): void

  protected write(line: string): void {
    this.#child.stdin.write(`${line}\n`)
  }

  #note(line: string): void {
    this.log = `${this.log}${line}\n`.slice(-LOG_CHARACTERS_MAX)
  }
}

export class ProducerApplication extends Application {
  /** With acks=0, those that were sent. */
  readonly acknowledged: number[] = []
  readonly failed: number[] = []
  #sent = 0

  constructor(setup: WhatIfSetup, place: Place) {
    super('producer', setup, place)
  }

  /** Whether every record has its outcome. */
  get isIdle(): boolean {
    return this.acknowledged.length + this.failed.length === this.#sent
  }

  /** Sends the next record, and returns its number. The first is 1. */
  send(): number {
    this.write(String(++this.#sent))
    return this.#sent
  }

  protected onLine(word: string, record: number): void {
    if (word === 'acknowledged') this.acknowledged.push(record)
    if (word === 'failed') this.failed.push(record)
  }
}

export class ConsumerApplication extends Application {
  readonly received: number[] = []
  readonly handled: number[] = []
  /** The handler finishes this record only by `finish`. */
  stuckAt: number | undefined
  workMs: number

  constructor(setup: WhatIfSetup, place: Place) {
    super('consumer', setup, place)
    this.workMs = setup.workMs ?? WORK_MS
  }

  protected onLine(word: string, record: number): void {
    if (word !== 'received') return
    this.received.push(record)
    if (record === this.stuckAt) return
    setTimeout(() => this.finish(record), this.workMs).unref()
  }

  finish(record: number): void {
    if (!this.isRunning) return
    this.handled.push(record)
    this.write('done')
  }
}
