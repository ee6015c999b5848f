/** Runs the transactions of a verification one after another. It aborts some on purpose, after their records are written. */

import type { TransactionFailure, TransactionOutcome } from '../../../client/transactions/transaction-outcomes.ts'
import type { TransactionalProducer } from '../../../client/transactions/transactional-producer.ts'
import { encodeRecord, recordValue } from '../../../workloads/actor/record-content.ts'
import { Availability } from '../availability.ts'
import { MARKER } from '../final-read.ts'
import type { Session } from '../session.ts'
import type { TransactionEnd, TransactionLedger } from './transaction-ledger.ts'

const PAUSE_MS = 50
const ABORT_EVERY = 5
/** If this process is killed, its open transaction ends after this long. */
const TRANSACTION_TIMEOUT_MS = 30_000

export class TransactionWriter {
  /** A success is a transaction that has ended as intended. */
  readonly availability: Availability
  /** The number of the last transaction with each outcome. */
  readonly last: Record<TransactionEnd, number> = { committed: -1, aborted: -1, failed: -1, unknown: -1 }
  protocol: 'old' | 'v2' | null = null
  /** Set when the last transaction has committed. It has an end marker in every partition. */
  hasEnded = false
  lastError: string | null = null
  /** Whether every transaction has an outcome, and no further one will begin. */
  isDone = false
  readonly #session: Session
  readonly #topic: string
  readonly #ledger: TransactionLedger
  #producer: TransactionalProducer
  #isStopped = false
  #isClosed = false

  /** Starts to write. The topic's name is also the transactional id. */
  constructor(session: Session, topic: string, ledger: TransactionLedger) {
    this.#session = session
    this.#topic = topic
    this.#ledger = ledger
    this.availability = new Availability(session.settings.gapMsMin)
    this.#producer = this.#newProducer()
    session.spawn(this.#run())
  }

  /** Ends the current transaction, and then writes the end markers. */
  stop(): void {
    this.#isStopped = true
  }

  close(): void {
    this.#isClosed = true
    this.#producer.close()
  }

  async #run(): Promise<void> {
    const session = this.#session
    while (!this.#isClosed && !this.hasEnded) {
      this.availability.expect(session.nowMs())
      if (await this.#begin()) {
        if (this.#isStopped || this.#ledger.isFull) await this.#writeMarkers()
        else {
          const number = this.#ledger.begin(session.nowMs())
          const end = await this.#transact(number)
          this.#ledger.note(number, end)
          this.last[end] = number
          if (end === 'committed' || end === 'aborted') this.availability.succeed(session.nowMs(), false)
        }
      }
      await session.pause(PAUSE_MS)
    }
    this.isDone = true
  }

  /** After a failure the producer is replaced. Its successor's initialization ends the transaction one way or the other. */
  async #begin(): Promise<boolean> {
    if (this.#producer.state === 'new' && !this.#succeeds(await this.#producer.init())) return false
    this.protocol = this.#producer.protocol ?? this.protocol
    return this.#succeeds(this.#producer.begin())
  }

  async #transact(number: number): Promise<TransactionEnd> {
    const { world, settings } = this.#session
    const producer = this.#producer
    const topic = this.#topic
    const sends = this.#ledger.partitionsOf(number).map((partition) => {
      const value = recordValue(number, partition)
      const timestampMs = world.clock.wallMs()
      return producer.send({
        topic,
        partition,
        key: value,
        timestampMs,
        ...encodeRecord({ value, key: value, timestampMs }),
      })
    })
    const offsets = [{ topic, partition: 0, offset: number + 1 }]
    if (settings.group !== null && !this.#succeeds(await producer.sendOffsets(offsets, settings.group))) return 'failed'
    for (const sending of sends) {
      const outcome = await sending
      if (outcome.kind === 'acknowledged') continue
      this.#fail(outcome)
      return 'failed'
    }
    if (number % ABORT_EVERY === 1) return this.#succeeds(await producer.abort()) ? 'aborted' : 'failed'
    this.#ledger.note(number, 'committing')
    const outcome = await producer.commit()
    if (outcome.kind === 'ok') return 'committed'
    this.#fail(outcome)
    return outcome.certainty === 'definite' ? 'failed' : 'unknown'
  }

  async #writeMarkers(): Promise<void> {
    for (const { partition } of this.#session.partitions) {
      // A failed send makes the commit fail.
      void this.#producer.send({ topic: this.#topic, partition, key: MARKER, value: MARKER })
    }
    this.hasEnded = this.#succeeds(await this.#producer.commit())
    if (this.hasEnded) this.availability.succeed(this.#session.nowMs(), false)
  }

  #succeeds(outcome: TransactionOutcome): boolean {
    if (outcome.kind === 'failed') this.#fail(outcome)
    return outcome.kind === 'ok'
  }

  #fail({ error }: Pick<TransactionFailure, 'error'>): void {
    if (this.#isClosed) return
    this.lastError = error
    this.availability.noteError(error)
    this.#producer.close()
    this.#producer = this.#newProducer()
  }

  #newProducer(): TransactionalProducer {
    return this.#session.client.transactionalProducer({
      transactionalId: this.#topic,
      transactionTimeoutMs: TRANSACTION_TIMEOUT_MS,
      deliveryTimeoutMs: TRANSACTION_TIMEOUT_MS,
    })
  }
}
