/**
 * The open loop. Records are due at even intervals, whether earlier ones were acknowledged or not. They fill one batch at a
 * time, as records without a key do in Kafka's producer. The batch is sent when it is full, or when its first record has
 * waited for the linger time.
 *
 * The latency of a record counts from the time when it was due. It includes the wait in the batch, and a stall shows in every
 * record that it delays, so there is no coordinated omission. Tailing readers measure the end-to-end latency.
 *
 * If the next batch is due soon, the generator spins the event loop instead of using a millisecond timer. Its own
 * lateness is recorded separately.
 */

import type { World } from '../../world/world.ts'
import { Histogram } from '../figures/histogram.ts'
import { type LoadBatch, recordsInLinger } from './batch-pool.ts'
import { walkBatches } from './batch-walk.ts'
import { jobFailure } from './job-failure.ts'
import { type LoadConnection, openConnections } from './load-connection.ts'
import type { OfferedLoadJob, OfferedLoadOutcome } from './load-jobs.ts'
import { TallyKeeper } from './tally-keeper.ts'

/** The most batches in flight on one connection. Batches that are due beyond that count as not sent. */
const UNANSWERED_MAX = 2_000
/** Timers are too coarse for waits shorter than this. */
const SPIN_US = 1_500
const TAIL_WAIT_MS = 100
const US_PER_S = 1_000_000
/** In place of the number of a batch's first record, if the batch is not measured. */
const UNMEASURED = -1

/** Runs the job. Rejects if anything fails. */
export async function offerLoad(
  world: World,
  job: OfferedLoadJob,
  pool: readonly LoadBatch[],
): Promise<OfferedLoadOutcome> {
  const { failed, onFailure } = jobFailure()
  const producing = { inFlight: UNANSWERED_MAX, queued: UNANSWERED_MAX }
  const producers = await openConnections(world, job, producing, onFailure)
  const readers = await openConnections(world, job, { inFlight: 1, queued: 1 }, onFailure)
  const loop = new OpenLoop(world, job, pool, onFailure)
  try {
    return await Promise.race([failed, loop.run(producers, readers)])
  } finally {
    loop.stop()
    for (const connection of [...producers, ...readers]) connection.close()
  }
}

class OpenLoop {
  readonly #world: World
  readonly #job: OfferedLoadJob
  readonly #pool: readonly LoadBatch[]
  readonly #onFailure: (reason: string) => void
  readonly #acknowledged: TallyKeeper
  readonly #read: TallyKeeper
  /** For each partition, the number of the first record of each batch that was sent, and how many of them were read. */
  readonly #partitions: readonly { readonly firstRecords: number[]; read: number }[]
  readonly #publish = new Histogram()
  readonly #endToEnd = new Histogram()
  readonly #delay = new Histogram()
  #beganUs = 0
  /** Batches are begun for the records before this one. */
  #endRecord = 0
  #nextRecord = 0
  #nextBatch = 0
  #unanswered = 0
  #unsent = 0
  #lastDueUs = 0
  #lastAnswerUs = 0
  #onDrained: () => void = () => undefined

  constructor(world: World, job: OfferedLoadJob, pool: readonly LoadBatch[], onFailure: (reason: string) => void) {
    this.#world = world
    this.#job = job
    this.#pool = pool
    this.#onFailure = onFailure
    this.#acknowledged = new TallyKeeper(job.leaders.length)
    this.#read = new TallyKeeper(job.leaders.length)
    this.#partitions = job.leaders.map(() => ({ firstRecords: [], read: 0 }))
  }

  async run(producers: readonly LoadConnection[], readers: readonly LoadConnection[]): Promise<OfferedLoadOutcome> {
    for (const reader of readers) this.#readTail(reader)
    // The first append to a partition creates files, which is not part of a running application's latency.
    for (const producer of producers) this.#send(producer, this.#pool[0]!, UNMEASURED)
    await this.#drained()
    const primed = this.#acknowledged.records
    const { recordsPerSecond, warmUpMs, measureMs } = this.#job
    this.#endRecord = Math.ceil((recordsPerSecond * (warmUpMs + measureMs)) / 1_000)
    this.#beganUs = this.#world.clock.monotonicUs()
    const drained = this.#drained()
    this.#pump(producers)
    await drained
    const tookUs = Math.max(this.#lastAnswerUs, this.#dueUs(this.#nextRecord)) - this.#beganUs
    return {
      kind: 'offered',
      tally: this.#acknowledged.tally(),
      read: this.#read.tally(),
      publish: this.#publish.data(),
      endToEnd: this.#endToEnd.data(),
      delay: this.#delay.data(),
      unsent: this.#unsent,
      answeredPerSecond: ((this.#acknowledged.records - primed) * US_PER_S) / tookUs,
      drainUs: Math.max(0, this.#lastAnswerUs - this.#lastDueUs),
    }
  }

  /** Sends nothing more. */
  stop(): void {
    this.#endRecord = 0
  }

  #drained(): Promise<void> {
    return new Promise((resolve) => {
      this.#onDrained = resolve
    })
  }

  #dueUs(record: number): number {
    return this.#beganUs + Math.floor((record * US_PER_S) / this.#job.recordsPerSecond)
  }

  #pump(producers: readonly LoadConnection[]): void {
    const { clock } = this.#world
    const { recordsPerSecond, lingerMs, warmUpMs } = this.#job
    while (this.#nextRecord < this.#endRecord) {
      const batch = this.#pool[this.#nextBatch % this.#pool.length]!
      const first = this.#nextRecord
      const lastUs = this.#dueUs(first + batch.records - 1)
      const isFull = batch.records < recordsInLinger(recordsPerSecond, lingerMs)
      const sendUs = isFull ? lastUs : Math.max(lastUs, this.#dueUs(first) + Math.round(lingerMs * 1_000))
      const aheadUs = sendUs - clock.monotonicUs()
      if (aheadUs > SPIN_US) return void clock.setTimer(aheadUs - SPIN_US, () => this.#pump(producers))
      if (aheadUs > 0) return void setImmediate(() => this.#pump(producers))
      const producer = producers[this.#nextBatch++ % producers.length]!
      const isMeasured = sendUs >= this.#beganUs + warmUpMs * 1_000
      this.#nextRecord += batch.records
      this.#lastDueUs = sendUs
      if (isMeasured) this.#delay.record(Math.abs(aheadUs))
      if (producer.pending < UNANSWERED_MAX) this.#send(producer, batch, isMeasured ? first : UNMEASURED)
      else this.#unsent++
    }
    this.#endIfDrained()
  }

  #send(producer: LoadConnection, batch: LoadBatch, firstRecord: number): void {
    const { partition } = producer
    this.#partitions[partition]!.firstRecords.push(firstRecord)
    this.#unanswered++
    producer.produce(batch.bytes, (baseOffset) => {
      this.#unanswered--
      this.#lastAnswerUs = this.#world.clock.monotonicUs()
      this.#acknowledged.count(partition, baseOffset, batch.crc, batch.records, batch.bytes.length)
      this.#record(this.#publish, firstRecord, batch.records, this.#lastAnswerUs)
      this.#endIfDrained()
    })
  }

  #readTail(reader: LoadConnection): void {
    const { partition } = reader
    const own = this.#partitions[partition]!
    reader.fetch(this.#read.endOffset(partition), TAIL_WAIT_MS, (bytes) => {
      const nowUs = this.#world.clock.monotonicUs()
      const problem = walkBatches(bytes, (baseOffset, crc, records, size) => {
        this.#read.count(partition, baseOffset, crc, records, size)
        this.#record(this.#endToEnd, own.firstRecords[own.read++] ?? UNMEASURED, records, nowUs)
      })
      if (problem !== undefined) return this.#onFailure(problem)
      this.#endIfDrained()
      this.#readTail(reader)
    })
  }

  #record(histogram: Histogram, firstRecord: number, records: number, nowUs: number): void {
    if (firstRecord === UNMEASURED) return
    for (let record = firstRecord; record < firstRecord + records; record++) {
      histogram.record(Math.max(0, nowUs - this.#dueUs(record)))
    }
  }

  #endIfDrained(): void {
    const isSent = this.#nextRecord >= this.#endRecord
    if (isSent && this.#unanswered === 0 && this.#read.batches >= this.#acknowledged.batches) this.#onDrained()
  }
}
