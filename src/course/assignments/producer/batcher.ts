/** The front half of a producer, in either world. It collects records as a student's functions say, and samsa's client sends them. */

import type { Hash, Limits, OpenBatch } from '../../../../course/types.d.ts'
import type { Client } from '../../../client/client.ts'
import { murmur2, partitionOfKey } from '../../../client/partitioner.ts'
import type { Producer } from '../../../client/producer.ts'
import type { SendOutcome } from '../../../client/producer-batch.ts'
import { TOPIC } from '../../../lab/scenes/scene.ts'
import { encodeUtf8 } from '../../../protocol/utf8.ts'
import type { Clock, Timer } from '../../../world/clock.ts'

export type ProducerCode = {
  partitionOfKey(key: Uint8Array, partitions: number, murmur2: Hash): number
  sendAt(batch: OpenBatch, limits: Limits): number
  partitionWithoutKey(waiting: number[]): number
}

export interface BatcherOptions {
  readonly client: Client
  readonly clock: Clock
  /** The time that the student's code sees. */
  nowUs(): number
  /** Without the student's functions, it partitions as Kafka does and sends at once. */
  readonly own: Partial<ProducerCode>
  readonly partitions: number
  readonly limits: Limits
}

interface Waiting {
  readonly key: string | null
  readonly value: string
  readonly atMs: number
  readonly done: (outcome: SendOutcome) => void
}

const WAIT_MS_MAX = 60_000

export class Batcher {
  readonly producer: Producer
  readonly #options: BatcherOptions
  /** By partition, each with at most `maxRecords`. */
  readonly #waiting: Waiting[][]
  readonly #timers: (Timer | undefined)[] = []

  constructor(options: BatcherOptions) {
    this.#options = options
    this.#waiting = Array.from({ length: options.partitions }, () => [])
    // The client must add no wait of its own, and an idempotent one has only five requests in flight.
    this.producer = options.client.producer({ lingerMs: 0, idempotent: false, maxInFlight: 100 })
  }

  /** Returns false and drops the record if its partition's batch is full. */
  add(key: string | null, value: string, done: Waiting['done']): boolean {
    const { clock, nowUs, own, limits } = this.#options
    const partition = this.#partitionOf(key)
    const batch = this.#waiting[partition]!
    if (batch.length >= limits.maxRecords) return false
    const atMs = Math.floor(nowUs() / 1000)
    batch.push({ key, value, atMs, done })
    const dueMs = own.sendAt?.({ records: batch.length, firstMs: batch[0]!.atMs, lastMs: atMs }, { ...limits }) ?? atMs
    this.#timers[partition]?.cancel()
    if (dueMs <= atMs) this.#send(partition)
    else
      this.#timers[partition] = clock.setTimer(Math.ceil(Math.min(dueMs - atMs, WAIT_MS_MAX) * 1000), () =>
        this.#send(partition),
      )
    return true
  }

  #partitionOf(key: string | null): number {
    const { own, partitions } = this.#options
    if (key !== null) return (own.partitionOfKey ?? partitionOfKey)(encodeUtf8(key), partitions, murmur2)
    return own.partitionWithoutKey?.(this.#waiting.map(({ length }) => length)) ?? 0
  }

  #send(partition: number): void {
    for (const { key, value, done } of this.#waiting[partition]!.splice(0)) {
      void this.producer.send({ topic: TOPIC, partition, key, value }).then(done)
    }
  }
}
