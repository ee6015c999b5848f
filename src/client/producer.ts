/** The public producer. `send` returns a promise of the record's outcome and never rejects. */

import { type Promises, promised } from '../world/promises.ts'
import type { ProducerOptions } from './options.ts'
import type { RecordSeries, SendOutcome, Settle } from './producer-batch.ts'
import type { ProducerRecord } from './record-to-send.ts'
import { SendPipeline } from './send-pipeline.ts'
import type { Services } from './services.ts'

/** Sends records in batches, and reports the outcome of each. */
export class Producer {
  readonly #promises: Promises
  readonly #pipeline: SendPipeline

  constructor(services: Services, options: ProducerOptions) {
    this.#promises = services.world.promises
    this.#pipeline = new SendPipeline(services, options)
  }

  /**
   * Sends a record. The caller must not modify the key, value or headers until the send completes. Records for one
   * partition are appended in send order, given idempotence or `maxInFlight` 1.
   *
   * The send fails immediately and definitely with `INVALID_RECORD` if the content cannot be sent, `MESSAGE_TOO_LARGE`
   * if the record exceeds `maxRequestBytes`, or `BUFFER_EXHAUSTED` if pending records would exceed `bufferBytes`.
   */
  send(record: ProducerRecord<object>): Promise<SendOutcome> {
    return promised(this.#promises, (done) => this.#pipeline.send(record, (outcome) => done(undefined, outcome)))
  }

  /** As `send`, without a promise. `done` is called once, possibly at once, and must not call the producer. */
  static sendThen(producer: Producer, record: ProducerRecord<object>, done: Settle): void {
    producer.#pipeline.send(record, done)
  }

  /** As `send` for each record, with one promise for all outcomes. There must be at least one. */
  static sendAll(producer: Producer, records: readonly ProducerRecord<object>[]): Promise<readonly SendOutcome[]> {
    return promised(producer.#promises, (done) => {
      const outcomes = new Array<SendOutcome>(records.length)
      let pending = records.length
      records.forEach((record, index) => {
        producer.#pipeline.send(record, (outcome) => {
          outcomes[index] = outcome
          if (--pending === 0) done(undefined, outcomes)
        })
      })
    })
  }

  /** For modules that send so many records that a promise for each is too slow. A simulation does not check them. */
  static sendSeries(producer: Producer, topic: string, series: RecordSeries): void {
    producer.#pipeline.sendSeries(topic, series)
  }

  /** Whether a producer of `Client.producerAs` must be replaced by one with a higher epoch, because a partition needs that. */
  static isEpochSpent(producer: Producer): boolean {
    return producer.#pipeline.isEpochSpent
  }

  /** Sends without lingering, and resolves when all earlier records have an outcome. */
  flush(): Promise<void> {
    return promised(this.#promises, (done) => this.#pipeline.flush(() => done(undefined, undefined)))
  }

  /** True after `close`. */
  get isClosed(): boolean {
    return this.#pipeline.isClosed
  }

  /**
   * Immediately fails all pending records with `CLOSED`. The failure is indefinite for records that may have been
   * appended.
   */
  close(): void {
    this.#pipeline.close()
  }
}
