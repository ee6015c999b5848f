/** Apache Kafka's consumer follows a topic with `read_committed`, so that the verdict does not depend on samsa's client. */

import { setTimeout as pause } from 'node:timers/promises'
import type { Client } from '../../../src/client/client.ts'
import { ChildProgram, type CommandLine } from './child-program.ts'

export interface CommittedRecord {
  readonly partition: number
  readonly key: string
  readonly value: string
}

const END = 'end-of-test'
const PATIENCE_MS = 120_000

export class CommittedReader {
  readonly records: CommittedRecord[] = []
  readonly #program: ChildProgram
  #ends = 0

  /** `commandLine` runs FollowCommitted.java. */
  constructor(commandLine: CommandLine) {
    this.#program = new ChildProgram('the reader', commandLine).start()
    this.#program.onLine = (line) => {
      const [kind, partition, key = '', value = ''] = line.split(' ')
      if (kind !== 'record') return
      if (value === END) this.#ends++
      else this.records.push({ partition: Number(partition), key, value })
    }
  }

  /**
   * Appends a last record to each partition, and stops when it has read them. Returns false if it does not get there, which
   * means that a transaction hangs.
   */
  async readToEnd(client: Client, topic: string, partitions: number): Promise<boolean> {
    const producer = client.producer()
    for (let partition = 0; partition < partitions; partition++) {
      const outcome = await producer.send({ topic, partition, value: Buffer.from(END) })
      if (outcome.kind !== 'acknowledged')
        throw new Error(`the last record of ${topic} was not written: ${outcome.message}`)
    }
    const isAtEnd = await eventually(() => this.#ends === partitions)
    await this.#program.kill()
    return isAtEnd
  }
}

/** Waits until the condition holds. Returns false if that takes more than two minutes. */
export async function eventually(holds: () => boolean | Promise<boolean>): Promise<boolean> {
  for (const untilMs = performance.now() + PATIENCE_MS; performance.now() < untilMs; await pause(100)) {
    if (await holds()) return true
  }
  return false
}
