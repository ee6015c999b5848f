/**
 * The public producer. `send` returns a promise of the record's outcome and never rejects.
 *
 * Records are assigned to partitions in send order once the topic's metadata is known, and then batched. `sender.ts`
 * sends and retries the batches.
 */

import { assert } from '../world/assert.ts'
import { promised } from '../world/promises.ts'
import { Accumulator, type Incoming } from './accumulator.ts'
import { type ProducerOptions, type ProducerSettings, producerSettings } from './options.ts'
import { clientFailure } from './outcomes.ts'
import { partitionOfKey, StickyPartitions } from './partitioner.ts'
import { recordSizeBound, type SendOutcome, type Settle } from './producer-batch.ts'
import { type ProducerRecord, recordToSend } from './record-to-send.ts'
import { Sender } from './sender.ts'
import { type Services, wantedUntilUs } from './services.ts'
import { type Target, TopicArrivals } from './topic-arrivals.ts'

export class Producer {
  readonly #services: Services
  readonly #settings: ProducerSettings
  readonly #accumulator: Accumulator
  readonly #sender: Sender
  readonly #sticky: StickyPartitions
  readonly #arrivals: TopicArrivals
  #isClosed = false

  constructor(services: Services, options: ProducerOptions) {
    this.#services = services
    this.#settings = producerSettings(options)
    this.#accumulator = new Accumulator(this.#settings, services.rules)
    this.#sticky = new StickyPartitions(services.world.random)
    this.#sender = new Sender(services, this.#settings, this.#accumulator, (topic, partition) =>
      this.#sticky.release(topic, partition),
    )
    this.#arrivals = new TopicArrivals(services, this.#settings, this.#accumulator, (target, incoming) =>
      this.#place(target, incoming),
    )
  }

  /**
   * Sends a record. The caller must not modify the key, value or headers until the send completes. Records for one
   * partition are appended in send order, given idempotence or `maxInFlight` 1.
   *
   * The send fails immediately and definitely with `INVALID_RECORD` if the content cannot be sent, `MESSAGE_TOO_LARGE`
   * if the record exceeds `maxRequestBytes`, or `BUFFER_EXHAUSTED` if pending records would exceed `bufferBytes`.
   */
  send(record: ProducerRecord<object>): Promise<SendOutcome> {
    return promised(this.#services.world.promises, (done) =>
      this.#accept(record, (outcome) => done(undefined, outcome)),
    )
  }

  /** Sends without lingering, and resolves when all earlier records have an outcome. */
  flush(): Promise<void> {
    return promised(this.#services.world.promises, (done) => {
      this.#accumulator.flush(() => done(undefined, undefined))
      this.#sender.drain()
      this.#check()
    })
  }

  /** True after `close`. */
  get isClosed(): boolean {
    return this.#isClosed
  }

  /**
   * Immediately fails all pending records with `CLOSED`. The failure is indefinite for records that may have been
   * appended.
   */
  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#sender.close()
    this.#arrivals.close()
    this.#services.connections.close()
    this.#check()
  }

  #accept(record: ProducerRecord<object>, settle: Settle): void {
    const { topic } = record
    const input = recordToSend(record, record.timestampMs ?? this.#services.world.clock.wallMs())
    if (typeof input === 'string') {
      settle(clientFailure('definite', 'INVALID_RECORD', `a record for ${topic} was not sent: ${input}`))
      return
    }
    const size = recordSizeBound(input)
    // Checking only the first record of a burst keeps the cost linear.
    if (this.#accumulator.active.size === 0 && this.#arrivals.isEmpty) this.#check()
    if (this.#isClosed) settle(clientFailure('definite', 'CLOSED', 'the producer is closed'))
    else if (size > this.#settings.maxRequestBytes) {
      const detail = `${size} bytes are more than maxRequestBytes=${this.#settings.maxRequestBytes}`
      settle(clientFailure('definite', 'MESSAGE_TOO_LARGE', `a record for ${topic} was not sent: ${detail}`))
    } else if (!this.#accumulator.reserve(size)) {
      const detail = `bufferBytes=${this.#settings.bufferBytes} is used up by unacknowledged records`
      settle(clientFailure('definite', 'BUFFER_EXHAUSTED', `a record for ${topic} was not sent: ${detail}`))
    } else {
      const incoming: Incoming = { record: input, size, era: this.#accumulator.eras.current, settle }
      this.#arrivals.arrive({ topic, partition: record.partition }, incoming)
    }
  }

  /** Adds the record to a batch and schedules the send. The topic's partitions must be known. */
  #place({ topic, partition }: Target, incoming: Incoming): void {
    const chosen = partition ?? this.#choose(topic, incoming.record.key)
    const nowUs = this.#services.world.clock.monotonicUs()
    const added = this.#accumulator.add(topic, chosen, incoming, nowUs)
    if (added === 'to-open') return
    this.#services.metadata.want(topic, wantedUntilUs(this.#services, nowUs))
    if (added === 'closed-and-began') this.#sender.drain()
    // If a flush started while the record waited for metadata, the record is sent without lingering.
    const isFlushed = incoming.era < this.#accumulator.eras.current
    this.#sender.wakeAt(isFlushed ? nowUs : nowUs + this.#settings.lingerMs * 1000)
  }

  #choose(topic: string, key: Uint8Array | null): number {
    const { metadata } = this.#services
    const { partitions } = metadata.topic(topic)!
    if (key !== null) return partitionOfKey(key, partitions.length)
    return this.#sticky.choose(topic, partitions)
  }

  #check(): void {
    if (!this.#services.world.checksState) return
    this.#accumulator.check(this.#arrivals.waiting)
    assert(!this.#isClosed || this.#accumulator.active.size === 0, 'a producer that closes settles all its records')
  }
}
