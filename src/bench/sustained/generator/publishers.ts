/**
 * The producers of one generator. Topics get records in proportion to their partitions, and their producers take turns. A producer
 * gets the records of its turn as one series, and reports their outcomes as ranges. If the values differ in length, a series has one record.
 */

import type { Client } from '../../../client/client.ts'
import { producerSettings } from '../../../client/options.ts'
import { Producer } from '../../../client/producer.ts'
import type { RecordSeries } from '../../../client/producer-batch.ts'
import { seriesSizeBound } from '../../../client/record-size.ts'
import type { GeneratorJob } from './generator-job.ts'
import type { Ledger } from './ledger.ts'
import { NumberedRecords } from './numbered-records.ts'
import { TransactionPool } from './transaction-pool.ts'
import { Turns } from './turns.ts'

/** These bound the unacknowledged records of all producers together. */
const PENDING_MAX = 1_000_000
const PENDING_BYTES_MAX = 256 * 2 ** 20
/** The records that wait for a transaction must be few, so that an overloaded run can still commit them at its end. */
const TRANSACTIONS_PENDING_MAX = 4

/** One producer of the workload. */
interface Lane {
  readonly send: (series: RecordSeries) => void
  pending: number
  pendingBytes: number
}

interface Topic {
  readonly firstPartition: number
  readonly lanes: readonly Lane[]
  readonly turns: Turns
  sent: number
}

export class Publishers {
  pending = 0
  readonly #job: GeneratorJob
  readonly #ledger: Ledger
  readonly #nowMs: () => number
  readonly #records: NumberedRecords
  readonly #topics: Topic[] = []
  readonly #turns: Turns
  readonly #pools: TransactionPool[] = []
  readonly #batchBytes: number
  readonly #laneMax: { readonly records: number; readonly bytes: number }
  #pendingBytes = 0

  constructor(client: Client, job: GeneratorJob, ledger: Ledger, nowMs: () => number) {
    const { producer, transactions } = job.driver
    const { topics } = job.share
    this.#job = job
    this.#ledger = ledger
    this.#nowMs = nowMs
    this.#records = new NumberedRecords(job.workload, job.values, job.share.header)
    const { batchBytes, bufferBytes } = producerSettings(producer)
    this.#batchBytes = batchBytes
    this.#laneMax = { records: Infinity, bytes: bufferBytes }
    let weights = topics.map(({ partitions }) => partitions)
    const turnMax = transactions?.records ?? Infinity
    if (transactions !== undefined) {
      // A producer that commits takes few records, so long turns would leave the others idle.
      const divisor = weights.reduce(commonDivisor)
      weights = weights.map((weight) => weight / divisor)
      const records = TRANSACTIONS_PENDING_MAX * transactions.concurrency * transactions.records
      this.#laneMax = { records, bytes: Infinity }
    }
    this.#turns = new Turns(weights, turnMax)
    let firstPartition = 0
    for (const { name, idPrefix, partitions, producers: length } of topics) {
      const lanes = Array.from({ length }, (_, index) => ({
        send: this.#open(client, name, `${idPrefix}-${index}`),
        pending: 0,
        pendingBytes: 0,
      }))
      this.#topics.push({ firstPartition, lanes, turns: new Turns(Array(length).fill(1), turnMax), sent: 0 })
      firstPartition += partitions
    }
  }

  /** The transactional ids that have a transaction, or are not initialized. */
  get busyIds(): readonly string[] {
    return this.#pools.flatMap(({ busyIds }) => busyIds)
  }

  /** Sends the records `[first, end)` until a buffer is full. Returns the first record that it has not sent. */
  send(first: number, end: number): number {
    const sentMs = this.#nowMs()
    let next = first
    while (next < end) {
      const ofTopic = this.#turns.next(end - next)
      const topic = this.#topics[ofTopic.member]!
      const ofLane = topic.turns.next(ofTopic.count)
      const lane = topic.lanes[ofLane.member]!
      const size = seriesSizeBound(this.#records.record(next, 0, 0), this.#batchBytes)
      const count = Math.min(this.#records.areAlike ? ofLane.count : 1, this.#roomIn(lane, size))
      if (count <= 0) break
      this.#turns.took(count)
      topic.turns.took(count)
      this.#ledger.send(next, next + count, sentMs)
      this.#sendOn(topic, lane, { first: next, count, size, sentMs })
      next += count
    }
    return next
  }

  /** Commits the transactions that are not full. */
  flush(): void {
    for (const pool of this.#pools) pool.flush()
  }

  /** Call it before the client is closed. */
  close(): void {
    for (const pool of this.#pools) pool.close()
  }

  /** How many more records of this size a lane takes. An empty buffer takes one of any size. */
  #roomIn(lane: Lane, size: number): number {
    const fitting = (bytesMax: number, used: number) =>
      Math.max(used === 0 ? 1 : 0, Math.floor((bytesMax - used) / size))
    return Math.min(
      PENDING_MAX - this.pending,
      this.#laneMax.records - lane.pending,
      fitting(PENDING_BYTES_MAX, this.#pendingBytes),
      fitting(this.#laneMax.bytes, lane.pendingBytes),
    )
  }

  #addPending(lane: Lane, count: number, size: number): void {
    lane.pending += count
    lane.pendingBytes += count * size
    this.pending += count
    this.#pendingBytes += count * size
  }

  #sendOn(
    topic: Topic,
    lane: Lane,
    { first, count, size, sentMs }: Readonly<Record<'first' | 'count' | 'size' | 'sentMs', number>>,
  ): void {
    const turn = topic.sent
    const timestamp = Date.now()
    topic.sent += count
    this.#addPending(lane, count, size)
    lane.send({
      count,
      record: (index) => this.#records.record(first + index, turn + index, timestamp),
      settle: (outcome, start, end) => {
        this.#addPending(lane, start - end, size)
        if (outcome.kind === 'failed') return this.#ledger.fail(first + start, first + end, outcome, this.#nowMs())
        const partition = topic.firstPartition + outcome.partition
        this.#ledger.acknowledge(first + start, first + end, { partition, sentMs }, this.#nowMs())
      },
    })
  }

  #open(client: Client, topic: string, idPrefix: string): Lane['send'] {
    const { producer: options, transactions } = this.#job.driver
    if (transactions === undefined) {
      const producer = client.producer(options)
      return (series) => Producer.sendSeries(producer, topic, series)
    }
    const pool = new TransactionPool(client, {
      topic,
      idPrefix,
      producer: options,
      transactions,
      onFailure: (failure) => this.#ledger.note(failure, 'producers'),
    })
    this.#pools.push(pool)
    return (series) => pool.send(series)
  }
}

function commonDivisor(a: number, b: number): number {
  return b === 0 ? a : commonDivisor(b, a % b)
}
