/**
 * The closed loop. Each connection keeps a fixed number of single-batch requests in flight, and sends the next when a
 * response arrives. Tailing readers may run at the same time, and then share the broker's capacity.
 *
 * The warm-up and the measurement each begin and end with nothing in flight, so the measured time contains exactly the work
 * that is counted. Brokers respond in bursts, and a window in a running stream would gain or lose a whole burst at each end.
 *
 * This measures a broker's capacity, not latency: a slow response delays the next request, so the wait is never seen.
 * `offered-load.ts` measures latency.
 */

import type { World } from '../../world/world.ts'
import type { LoadBatch } from './batch-pool.ts'
import { walkBatches } from './batch-walk.ts'
import { jobFailure } from './job-failure.ts'
import { type LoadConnection, openConnections, openProducers } from './load-connection.ts'
import type { MeasuredPart, ProduceJob, ProduceOutcome } from './load-jobs.ts'
import { Stopwatch } from './stopwatch.ts'
import { TallyKeeper } from './tally-keeper.ts'

const TAIL_WAIT_MS = 100
const WARM_UP_SHARE_OF_BYTES = 1 / 8

/** Runs the job. Rejects if anything fails. */
export async function produceInTurn(
  world: World,
  job: ProduceJob,
  pool: readonly LoadBatch[],
): Promise<ProduceOutcome> {
  const { failed, onFailure } = jobFailure()
  const options = { inFlight: job.inFlight, queued: job.inFlight }
  const producers = await openProducers(world, job, job.producers, options, onFailure)
  const readers = job.tails ? await openConnections(world, job, { inFlight: 1, queued: 1 }, onFailure) : []
  try {
    return await Promise.race([failed, new Loop(world, job, pool, onFailure).run(producers, readers)])
  } finally {
    for (const connection of [...producers, ...readers]) connection.close()
  }
}

/** The warm-up or the measurement. It sends until either limit is reached. */
interface Phase {
  readonly untilUs: number
  readonly untilBytes: number
  readonly end: () => void
}

class Loop {
  readonly #world: World
  readonly #job: ProduceJob
  readonly #pool: readonly LoadBatch[]
  readonly #onFailure: (reason: string) => void
  readonly #acknowledged: TallyKeeper
  readonly #read: TallyKeeper
  #phase: Phase = { untilUs: 0, untilBytes: 0, end: () => undefined }
  readonly #sent = { batches: 0, bytes: 0, plainBytes: 0, valueBytes: 0 }

  constructor(world: World, job: ProduceJob, pool: readonly LoadBatch[], onFailure: (reason: string) => void) {
    this.#world = world
    this.#job = job
    this.#pool = pool
    this.#onFailure = onFailure
    this.#acknowledged = new TallyKeeper(job.leaders.length)
    this.#read = new TallyKeeper(job.leaders.length)
  }

  async run(producers: readonly LoadConnection[], readers: readonly LoadConnection[]): Promise<ProduceOutcome> {
    const { warmUpMs, measureMs, bytesMax, tails } = this.#job
    for (const reader of readers) this.#readTail(reader)
    await this.#produce(producers, warmUpMs, bytesMax * WARM_UP_SHARE_OF_BYTES)
    const measured = await this.#produce(producers, measureMs, bytesMax)
    const tally = this.#acknowledged.tally()
    return {
      kind: 'produced',
      tally,
      measured,
      compressionRatio: this.#sent.plainBytes / this.#sent.bytes,
      recordBytes: this.#sent.valueBytes / tally.records,
      read: tails ? this.#read.tally() : undefined,
    }
  }

  /** Resolves when everything that it sent was acknowledged and has reached the readers. */
  async #produce(producers: readonly LoadConnection[], ms: number, untilBytes: number): Promise<MeasuredPart> {
    const { clock } = this.#world
    const before = this.#acknowledged.tally()
    const stopwatch = new Stopwatch(clock)
    await new Promise<void>((end) => {
      this.#phase = { untilUs: clock.monotonicUs() + ms * 1_000, untilBytes, end }
      for (let sent = 0; sent < this.#job.inFlight; sent++) for (const producer of producers) this.#send(producer)
    })
    const { batches, records, bytes } = this.#acknowledged
    const counts = { batches: batches - before.batches, records: records - before.records, bytes: bytes - before.bytes }
    return { ...counts, ...stopwatch.stop() }
  }

  #send(connection: LoadConnection): void {
    const sent = this.#sent
    const { bytes, crc, records, plainBytes, valueBytes } = this.#pool[sent.batches++ % this.#pool.length]!
    sent.bytes += bytes.length
    sent.plainBytes += plainBytes
    sent.valueBytes += valueBytes
    connection.produce(bytes, (baseOffset, partition) => {
      this.#acknowledged.count(partition, baseOffset, crc, records, bytes.length)
      const { untilUs, untilBytes } = this.#phase
      if (this.#world.clock.monotonicUs() < untilUs && sent.bytes < untilBytes) this.#send(connection)
      else this.#endIfDrained()
    })
  }

  #readTail(reader: LoadConnection): void {
    const { partition } = reader
    reader.fetch(this.#read.endOffset(partition), TAIL_WAIT_MS, (bytes) => {
      const problem = walkBatches(bytes, (baseOffset, crc, records, size) => {
        this.#read.count(partition, baseOffset, crc, records, size)
      })
      if (problem !== undefined) return this.#onFailure(problem)
      this.#endIfDrained()
      this.#readTail(reader)
    })
  }

  #endIfDrained(): void {
    const { batches } = this.#sent
    if (this.#acknowledged.batches === batches && (!this.#job.tails || this.#read.batches >= batches)) this.#phase.end()
  }
}
