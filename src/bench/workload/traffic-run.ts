/**
 * Sends one profile's traffic through samsa's client while its readers follow, and verifies what they receive.
 *
 * The loop is open: latency counts from the time at which a record was due, so a stall delays every record behind it. Each record
 * has a header with that time and one with its number within its key. A processor recomputes the number from its table.
 */

import type { Client } from '../../client/client.ts'
import { decodeUtf8OrEmpty } from '../../protocol/utf8.ts'
import type { Process } from '../../services/streams/process.ts'
import type { TrafficProfile } from '../../workloads/traffic/profiles.ts'
import { traffic } from '../../workloads/traffic/traffic.ts'
import { sleep } from '../../world/sleep.ts'
import type { World } from '../../world/world.ts'
import { Histogram, type Percentile } from '../figures/histogram.ts'
import { Receipts } from './receipts.ts'

export interface TrafficJob {
  readonly profile: TrafficProfile
  readonly input: string
  /** The topic of the readers. It equals `input` unless there is a processor in between. */
  readonly output: string
  readonly partitions: number
  readonly warmUpMs: number
  readonly measureMs: number
}

/** The figures of the records after the warm-up. */
export interface TrafficFigures {
  readonly records: number
  /** The bytes of keys and values, before compression. */
  readonly bytes: number
  /** Until the last reader had the last record, and at least `measureMs`. */
  readonly tookMs: number
  /** How late the generator sent. It is part of the other two latencies. */
  readonly delay: readonly Percentile[]
  readonly acknowledged: readonly Percentile[]
  readonly endToEnd: readonly Percentile[]
}

/** How far the generator or a reader may fall behind before the run fails. */
const BEHIND_MS_MAX = 30_000
/** A generator that is behind lets the event loop run after this many records. */
const SENDS_PER_TURN = 200

const adviceFor = (error: string) =>
  error.endsWith('_AUTHORIZATION_FAILED') ? 'choose a --prefix to which your ACLs allow writes' : 'try a lower --rate'

/** The processor of a benchmark: forwards each record with the running count of its key. */
export function countInto(topic: string): Process<number> {
  return ({ key, value, headers }, { table, emit }) => {
    const count = (table.get(decodeUtf8OrEmpty(key)) ?? 0) + 1
    table.set(decodeUtf8OrEmpty(key), count)
    emit({ topic, key, value, headers: [headers[0]!, { key: 'n', value: String(count) }] })
  }
}

/** One measurement of one traffic profile. */
export class TrafficRun {
  readonly #world: World
  readonly #client: Client
  readonly #job: TrafficJob
  readonly #sent: Receipts
  readonly #latency = { delay: new Histogram(), acknowledged: new Histogram(), endToEnd: new Histogram() }
  /** When the measurement starts. Times are relative to it, so those of the warm-up are negative. */
  readonly #startUs: number
  #bytes = 0
  #lastReceiptUs = 0
  #sentAllUs: number | undefined
  /** Why a record was not sent or not acknowledged. */
  #failure: string | undefined

  /** Closing the client ends the run. */
  constructor(world: World, client: Client, job: TrafficJob) {
    this.#world = world
    this.#client = client
    this.#job = job
    this.#sent = new Receipts(world.codecs.crc32c)
    this.#startUs = world.clock.monotonicUs() + job.warmUpMs * 1000
  }

  /** Rejects if a record fails, or if a reader does not receive each key's records intact and in order. */
  async measure(): Promise<TrafficFigures> {
    await Promise.all([this.#produce(), ...Array.from({ length: this.#job.profile.readers }, () => this.#read())])
    const { delay, acknowledged, endToEnd } = this.#latency
    return {
      records: delay.count,
      bytes: this.#bytes,
      tookMs: Math.max(this.#job.measureMs, this.#lastReceiptUs / 1000),
      delay: delay.percentiles(),
      acknowledged: acknowledged.percentiles(),
      endToEnd: endToEnd.percentiles(),
    }
  }

  get #nowUs(): number {
    return this.#world.clock.monotonicUs() - this.#startUs
  }

  *#schedule() {
    const { profile, warmUpMs, measureMs } = this.#job
    for (const record of traffic(profile, warmUpMs, 0)) yield { ...record, atUs: record.atUs - warmUpMs * 1000 }
    yield* traffic(profile, measureMs, 1)
  }

  async #produce(): Promise<void> {
    const producer = this.#client.producer({ ...this.#job.profile.producer, deliveryTimeoutMs: BEHIND_MS_MAX })
    for (const { atUs, key, value: text } of this.#schedule()) {
      if (this.#sent.count % SENDS_PER_TURN === 0) await sleep(this.#world, 0)
      while (this.#nowUs < atUs) await sleep(this.#world, 1)
      if (this.#nowUs - atUs > BEHIND_MS_MAX * 1000)
        this.#failure ??= 'this machine cannot generate that rate; try a lower --rate'
      if (this.#failure !== undefined) break
      const value = text === null ? null : Buffer.from(text)
      const headers = [
        { key: 't', value: String(atUs) },
        { key: 'n', value: String(this.#sent.add(key, value)) },
      ]
      this.#record('delay', atUs)
      if (atUs >= 0) this.#bytes += key.length + (value?.length ?? 0)
      void producer.send({ topic: this.#job.input, key, value, headers }).then((outcome) => {
        if (outcome.kind === 'failed') this.#failure ??= `${outcome.message}; ${adviceFor(outcome.error)}`
        else this.#record('acknowledged', atUs)
      })
    }
    await producer.flush()
    if (this.#failure !== undefined) throw new Error(this.#failure)
    this.#sentAllUs = this.#nowUs
  }

  async #read(): Promise<void> {
    const { profile, output: topic, partitions } = this.#job
    const allowsDuplicates = profile.isProcessed === true || profile.producer.acks === 1
    const received = new Receipts(this.#world.codecs.crc32c)
    const consumer = this.#client.consumer()
    consumer.assign(Array.from({ length: partitions }, (_, partition) => ({ topic, partition, from: 0 })))
    while (this.#expectsMore(received)) {
      const polled = await consumer.poll(100)
      if (polled.kind === 'failed') throw new Error(polled.message)
      // A failed record leaves a gap in its key, which is no loss.
      if (this.#failure !== undefined) throw new Error(this.#failure)
      for (const { key, value, headers } of polled.records) {
        if (
          !received.receive(
            decodeUtf8OrEmpty(key),
            value,
            Number(decodeUtf8OrEmpty(headers[1]?.value)),
            allowsDuplicates,
          )
        )
          continue
        this.#record('endToEnd', Number(decodeUtf8OrEmpty(headers[0]?.value)))
        this.#lastReceiptUs = this.#nowUs
      }
    }
    received.mustEqual(this.#sent)
  }

  #expectsMore({ count }: Receipts): boolean {
    if (this.#sentAllUs === undefined) return true
    return count < this.#sent.count && this.#nowUs < this.#sentAllUs + BEHIND_MS_MAX * 1000
  }

  #record(what: 'delay' | 'acknowledged' | 'endToEnd', dueUs: number): void {
    if (dueUs >= 0) this.#latency[what].record(this.#nowUs - dueUs)
  }
}
