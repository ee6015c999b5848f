/**
 * The path of a record from `send` to its outcome, for plain and transactional producers.
 *
 * Records are assigned to partitions in send order once the topic's metadata is known, and then batched. `sender.ts`
 * sends and retries the batches.
 */

import { BATCH_HEADER_BYTES } from '../protocol/record-batch.ts'
import type { RecordInput } from '../protocol/record-batch-encode.ts'
import { assert } from '../world/assert.ts'
import { Accumulator, type Incoming } from './accumulator.ts'
import { type ProducerOptions, type ProducerSettings, producerSettings } from './options.ts'
import { clientFailure, type Failure } from './outcomes.ts'
import { partitionOfKey, StickyPartitions } from './partitioner.ts'
import { recordSizeBound, type Settle } from './producer-batch.ts'
import { type ProducerRecord, recordToSend } from './record-to-send.ts'
import { Sender } from './sender.ts'
import { type Services, wantedUntilUs } from './services.ts'
import { type Target, TopicArrivals } from './topic-arrivals.ts'
import type { CurrentTransaction } from './transactions/sending-transaction.ts'

export class SendPipeline {
  readonly #services: Services
  readonly #settings: ProducerSettings
  readonly #accumulator: Accumulator
  readonly #sender: Sender
  readonly #sticky: StickyPartitions
  readonly #arrivals: TopicArrivals
  #isClosed = false

  constructor(services: Services, options: ProducerOptions, transaction?: CurrentTransaction) {
    this.#services = services
    this.#settings = producerSettings(options)
    services.trace?.emit({
      type: 'ProducerOpened',
      settings: this.#settings,
      isTransactional: transaction !== undefined,
    })
    this.#accumulator = new Accumulator(this.#settings, services.rules)
    this.#sticky = new StickyPartitions(services.world.random, this.#settings.stickyBytes)
    this.#sender = new Sender(services, this.#settings, this.#accumulator, {
      batchClosed: (topic, partition) => this.#sticky.release(topic, partition),
      transaction,
    })
    this.#arrivals = new TopicArrivals(services, this.#settings, this.#accumulator, (target, incoming) =>
      this.#place(target, incoming),
    )
  }

  /** Sends without lingering, and calls `done` in the event in which the last earlier record gets its outcome. */
  flush(done: () => void): void {
    this.#services.trace?.emit({ type: 'FlushStarted' })
    this.#accumulator.flush(() => {
      this.#services.trace?.emit({ type: 'FlushEnded' })
      done()
    })
    this.#sender.drain()
    this.#check()
  }

  /** Makes the sender look at its batches again, in a later event, because their transaction has changed. */
  wake(): void {
    this.#sender.wakeAt(this.#services.world.clock.monotonicUs())
  }

  /** Fails the records that wait for the metadata of their topics. */
  failArrivals(failure: Failure): void {
    this.#arrivals.failAll(failure)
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
    this.#services.trace?.emit({ type: 'ClientClosed' })
    this.#sender.close()
    this.failArrivals(clientFailure('definite', 'CLOSED', 'the producer was closed before its topic was known'))
    this.#services.connections.close()
    this.#check()
  }

  /** `done` is called once, possibly synchronously. */
  send(record: ProducerRecord<object>, done: Settle): void {
    const { topic } = record
    const input = recordToSend(record, record.timestampMs ?? this.#services.world.clock.wallMs())
    if (typeof input === 'string') {
      done(clientFailure('definite', 'INVALID_RECORD', `a record for ${topic} was not sent: ${input}`))
      return
    }
    const settle = this.#traced(record, input, done)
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

  #traced({ topic, partition }: ProducerRecord<object>, record: RecordInput, settle: Settle): Settle {
    const { trace } = this.#services
    if (trace === undefined) return settle
    trace.emit({ type: 'SendStarted', record, topic, partition })
    return (outcome) => {
      trace.emit({ type: 'SendEnded', record, outcome })
      settle(outcome)
    }
  }

  /** Adds the record to a batch and schedules the send. The topic's partitions must be known. */
  #place({ topic, partition }: Target, incoming: Incoming): void {
    const chosen = partition ?? this.#choose(topic, incoming.record.key)
    const nowUs = this.#services.world.clock.monotonicUs()
    const added = this.#accumulator.add(topic, chosen, incoming, nowUs)
    if (partition === undefined && incoming.record.key === null) {
      this.#sticky.count(topic, incoming.size - (added === 'to-open' ? BATCH_HEADER_BYTES : 0))
    }
    if (added === 'to-open') return
    this.#services.metadata.want(topic, wantedUntilUs(this.#services, nowUs))
    if (added === 'closed-and-began') this.#sender.drain()
    // If a flush started while the record waited for metadata, the record is sent without lingering.
    const isFlushed = incoming.era < this.#accumulator.eras.current
    this.#sender.wakeAt(isFlushed ? nowUs : nowUs + this.#settings.lingerMs * 1000)
  }

  #choose(topic: string, key: Uint8Array | null): number {
    const { metadata, rules } = this.#services
    const { partitions } = metadata.topic(topic)!
    if (rules.partition !== undefined) return rules.partition(topic, key, partitions)
    if (key !== null) return partitionOfKey(key, partitions.length)
    return this.#sticky.choose(topic, partitions)
  }

  #check(): void {
    if (!this.#services.world.checksState) return
    this.#accumulator.check(this.#arrivals.waiting)
    assert(!this.#isClosed || this.#accumulator.active.size === 0, 'a producer that closes settles all its records')
  }
}
