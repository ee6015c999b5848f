/**
 * Follows the batches of an open loop until they are acknowledged and a tailing reader has them. The latency of a record counts from
 * the time when it was due, so a stall shows in every record that it delays, and there is no coordinated omission.
 */

import type { World } from '../../world/world.ts'
import { Histogram } from '../figures/histogram.ts'
import type { LoadBatch } from './batch-pool.ts'
import { walkBatches } from './batch-walk.ts'
import { jobFailure } from './job-failure.ts'
import { LoadConnection } from './load-connection.ts'
import type { LoadPlace, OfferedLoadOutcome } from './load-jobs.ts'
import { TallyKeeper } from './tally-keeper.ts'

const TAIL_WAIT_MS = 100
/** After the last acknowledgement, the readers get this many empty responses each. What they lack then is missing. */
const EMPTY_FETCHES_MAX = 100

export interface OutgoingBatch extends Pick<LoadBatch, 'bytes' | 'crc' | 'records'> {
  readonly partition: number
  /** When each of its measured records was due. */
  readonly dueUs: readonly number[]
}

export class Deliveries {
  /** How late the generator was. */
  readonly delay = new Histogram()
  isClosed = false
  readonly #world: World
  readonly #place: LoadPlace
  readonly #failure = jobFailure()
  readonly #connections: LoadConnection[] = []
  readonly #acknowledged: TallyKeeper
  readonly #read: TallyKeeper
  /** The due times of the unread batches, by partition and checksum, because a reader may be ahead of the acknowledgement. */
  readonly #unread: readonly Map<number, (readonly number[])[]>[]
  readonly #publish = new Histogram()
  readonly #endToEnd = new Histogram()
  #unanswered = 0
  #emptyFetches = 0
  #lastAnswerUs = 0
  #onDrained: () => void = () => undefined

  private constructor(world: World, place: LoadPlace) {
    this.#world = world
    this.#place = place
    this.#acknowledged = new TallyKeeper(place.leaders.length)
    this.#read = new TallyKeeper(place.leaders.length)
    this.#unread = place.leaders.map(() => new Map())
  }

  /** Runs a load with a reader for each partition, and closes all connections. Rejects if anything fails. */
  static async during<T>(world: World, place: LoadPlace, load: (deliveries: Deliveries) => Promise<T>): Promise<T> {
    const deliveries = new Deliveries(world, place)
    try {
      for (const partition of place.leaders.keys()) deliveries.#readTail(await deliveries.connect([partition], 1))
      return await Promise.race([deliveries.#failure.failed, load(deliveries)])
    } finally {
      deliveries.isClosed = true
      for (const connection of deliveries.#connections) connection.close()
    }
  }

  /** Connects to the leader of these partitions. */
  async connect(partitions: readonly number[], inFlight: number): Promise<LoadConnection> {
    const limits = { inFlight, queued: inFlight }
    const connection = await LoadConnection.open(this.#world, this.#place, partitions, limits, this.#failure.onFailure)
    if (this.isClosed) connection.close()
    this.#connections.push(connection)
    return connection
  }

  /** The first append to a partition creates files, which is not part of a running application's latency. */
  async prime(connections: readonly LoadConnection[], batch: LoadBatch): Promise<void> {
    for (const connection of connections) {
      this.send(
        connection,
        connection.partitions.map((partition) => ({ ...batch, partition, dueUs: [] })),
      )
    }
    await this.#drained()
  }

  /** Sends one request. The caller bounds the requests in flight. */
  send(connection: LoadConnection, batches: readonly OutgoingBatch[], onAnswer?: () => void): void {
    for (const { partition, crc, dueUs } of batches) {
      const unread = this.#unread[partition]!
      unread.set(crc, [...(unread.get(crc) ?? []), dueUs])
    }
    this.#unanswered++
    connection.produceAll(batches, (baseOffsets) => {
      this.#unanswered--
      this.#emptyFetches = 0
      this.#lastAnswerUs = this.#world.clock.monotonicUs()
      for (const [at, { partition, crc, records, bytes, dueUs }] of batches.entries()) {
        this.#acknowledged.count(partition, baseOffsets[at]!, crc, records, bytes.length)
        for (const us of dueUs) this.#publish.record(Math.max(0, this.#lastAnswerUs - us))
      }
      onAnswer?.()
      this.#endIfDrained()
    })
  }

  /** Waits for all that was sent. The measured records were due during `measureMs`, and the last request at `lastDueUs`. */
  async outcome({
    measureMs,
    lastDueUs,
    unsent,
  }: Readonly<Record<'measureMs' | 'lastDueUs' | 'unsent', number>>): Promise<OfferedLoadOutcome> {
    await this.#drained()
    const drainUs = Math.max(0, this.#lastAnswerUs - lastDueUs)
    return {
      kind: 'offered',
      tally: this.#acknowledged.tally(),
      read: this.#read.tally(),
      publish: this.#publish.data(),
      endToEnd: this.#endToEnd.data(),
      delay: this.delay.data(),
      unsent,
      answeredPerSecond: (this.#publish.count * 1e6) / Math.max(1, measureMs * 1_000 + drainUs),
      drainUs,
    }
  }

  #drained(): Promise<void> {
    return new Promise((resolve) => {
      this.#onDrained = resolve
      this.#endIfDrained()
    })
  }

  #readTail(reader: LoadConnection): void {
    const { partition } = reader
    const unread = this.#unread[partition]!
    reader.fetch(this.#read.endOffset(partition), TAIL_WAIT_MS, (bytes) => {
      const nowUs = this.#world.clock.monotonicUs()
      const problem = walkBatches(bytes, (baseOffset, crc, records, size) => {
        this.#read.count(partition, baseOffset, crc, records, size)
        const alike = unread.get(crc) ?? []
        for (const us of alike.shift() ?? []) this.#endToEnd.record(Math.max(0, nowUs - us))
        if (alike.length === 0) unread.delete(crc)
      })
      if (problem !== undefined) return this.#failure.onFailure(problem)
      this.#emptyFetches = bytes.length === 0 ? this.#emptyFetches + 1 : 0
      this.#endIfDrained()
      this.#readTail(reader)
    })
  }

  #endIfDrained(): void {
    const isStalled = this.#emptyFetches > EMPTY_FETCHES_MAX * this.#unread.length
    if (this.#unanswered === 0 && (isStalled || this.#read.batches >= this.#acknowledged.batches)) this.#onDrained()
  }
}
