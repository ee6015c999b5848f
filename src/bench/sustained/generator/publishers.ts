/** The producers of one generator. Topics get records in proportion to their partitions, and their producers take turns. */

import type { Client } from '../../../client/client.ts'
import { producerSettings } from '../../../client/options.ts'
import type { Producer } from '../../../client/producer.ts'
import type { GeneratorJob } from './generator-job.ts'
import type { Ledger } from './ledger.ts'
import { numberHeaders } from './record-number.ts'

/** These bound the unacknowledged records of all producers together. */
const PENDING_MAX = 100_000
const PENDING_BYTES_MAX = 256 * 2 ** 20
/** More than a producer reserves for a record besides its value. */
const OVERHEAD_BYTES = 160
/** The OpenMessaging Benchmark also has 10 000 keys of 10 characters. */
const KEYS = Array.from({ length: 10_000 }, (_, key) => Buffer.from(String(key).padStart(10, '0')))

interface Topic {
  readonly name: string
  readonly firstPartition: number
  readonly producers: readonly { readonly producer: Producer; pending: number }[]
  sent: number
}

export class Publishers {
  pending = 0
  readonly #job: GeneratorJob
  readonly #ledger: Ledger
  readonly #nowMs: () => number
  /** Each topic, once for each of its partitions. */
  readonly #turns: Topic[] = []
  readonly #pendingMax: number
  readonly #pendingOfProducerMax: number
  #sent = 0

  constructor(client: Client, job: GeneratorJob, ledger: Ledger, nowMs: () => number) {
    this.#job = job
    this.#ledger = ledger
    this.#nowMs = nowMs
    const fitting = (bytes: number) => Math.max(1, Math.floor(bytes / (job.workload.recordBytes + OVERHEAD_BYTES)))
    this.#pendingMax = Math.min(PENDING_MAX, fitting(PENDING_BYTES_MAX))
    this.#pendingOfProducerMax = fitting(producerSettings(job.driver.producer).bufferBytes)
    for (const { name, partitions, producers: length } of job.share.topics) {
      const producers = Array.from({ length }, () => ({ producer: client.producer(job.driver.producer), pending: 0 }))
      const topic = { name, firstPartition: this.#turns.length, producers, sent: 0 }
      for (let partition = 0; partition < partitions; partition++) this.#turns.push(topic)
    }
  }

  /** Returns false, and sends nothing, if the buffer is full. */
  send(record: number): boolean {
    const topic = this.#turns[this.#sent % this.#turns.length]!
    const own = topic.producers[topic.sent % topic.producers.length]!
    if (this.pending >= this.#pendingMax || own.pending >= this.#pendingOfProducerMax) return false
    const { values } = this.#job
    const key = this.#keyOf(topic.sent++)
    const value = values[Math.floor(Math.random() * values.length)]!
    const sentMs = this.#nowMs()
    this.#sent++
    this.pending++
    own.pending++
    this.#ledger.send(record, sentMs)
    void own.producer.send({ topic: topic.name, key, value, headers: numberHeaders(record) }).then((outcome) => {
      this.pending--
      own.pending--
      if (outcome.kind === 'failed') this.#ledger.fail(outcome, this.#nowMs())
      else this.#ledger.acknowledge(record, topic.firstPartition + outcome.partition, sentMs, this.#nowMs())
    })
    return true
  }

  #keyOf(turn: number): Uint8Array | null {
    const { keys } = this.#job.workload
    if (keys === 'NO_KEY') return null
    return KEYS[keys === 'KEY_ROUND_ROBIN' ? turn % KEYS.length : Math.floor(Math.random() * KEYS.length)]!
  }
}
