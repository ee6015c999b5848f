/**
 * Writes records in transactions of a fixed size. One of its producers fills a transaction while the others commit theirs, and
 * records wait in order if none is free. A record is acknowledged when its transaction has committed, and otherwise fails with it.
 */

import { setTimeout as sleep } from 'node:timers/promises'
import type { Client } from '../../../client/client.ts'
import type { ProducerOptions } from '../../../client/options.ts'
import type { Failure } from '../../../client/outcomes.ts'
import type { RecordSeries, SendOutcome } from '../../../client/producer-batch.ts'
import { TransactionalProducer } from '../../../client/transactions/transactional-producer.ts'
import type { Transactions } from '../scenario.ts'

interface PoolOptions {
  readonly topic: string
  /** Each producer has a transactional id that begins with this. */
  readonly idPrefix: string
  readonly producer: ProducerOptions
  readonly transactions: Transactions
  /** Receives the failures that affect no record. */
  readonly onFailure: (failure: Failure) => void
}

interface Member {
  readonly id: string
  producer: TransactionalProducer
}

/** The outcome of the append of the records `[start, end)`. */
interface Appended {
  readonly series: RecordSeries
  readonly start: number
  readonly end: number
  readonly outcome: SendOutcome
}

interface Filling {
  readonly producer: TransactionalProducer
  readonly appended: Appended[]
  readonly commit: () => void
  room: number
}

const RETRY_MS = 100

export class TransactionPool {
  readonly #client: Client
  readonly #options: PoolOptions
  readonly #members: readonly Member[]
  /** The members that can begin a transaction. */
  readonly #idle: Member[] = []
  /** The caller bounds it. Only the first can have been sent in part. */
  readonly #waiting: { readonly series: RecordSeries; sent: number }[] = []
  #filling: Filling | undefined
  #isFlushing = false
  #isClosed = false

  constructor(client: Client, options: PoolOptions) {
    this.#client = client
    this.#options = options
    this.#members = Array.from({ length: options.transactions.concurrency }, (_, member) => {
      const id = `${options.idPrefix}-${member}`
      return { id, producer: this.#open(id) }
    })
    for (const member of this.#members) void this.#recover(member)
  }

  /** The transactional ids that have a transaction, or are not initialized. */
  get busyIds(): readonly string[] {
    return this.#members.filter((member) => !this.#idle.includes(member)).map(({ id }) => id)
  }

  send(series: RecordSeries): void {
    this.#waiting.push({ series, sent: 0 })
    this.#isFlushing = false
    this.#advance()
  }

  /** Commits the records that it has, although their last transaction is not full. */
  flush(): void {
    this.#isFlushing = true
    this.#advance()
  }

  /** Starts and reports nothing more. The client closes the producers. */
  close(): void {
    this.#isClosed = true
    this.#filling?.commit()
  }

  #advance(): void {
    for (let next = this.#waiting[0]; next !== undefined && !this.#isClosed; next = this.#waiting[0]) {
      if (this.#filling === undefined && this.#idle.length > 0) void this.#transact(this.#idle.shift()!)
      if (this.#filling === undefined) return
      next.sent += this.#fill(this.#filling, next.series, next.sent)
      if (next.sent === next.series.count) this.#waiting.shift()
      if (this.#filling.room === 0) this.#filling.commit()
    }
    if (this.#isFlushing) this.#filling?.commit()
  }

  /** Sends the records from `first` on that fit into the transaction, and returns their number. */
  #fill(filling: Filling, series: RecordSeries, first: number): number {
    const count = Math.min(filling.room, series.count - first)
    filling.room -= count
    TransactionalProducer.sendSeries(filling.producer, this.#options.topic, {
      count,
      record: (index) => series.record(first + index),
      settle: (outcome, start, end) =>
        filling.appended.push({ series, start: first + start, end: first + end, outcome }),
    })
    return count
  }

  /** Sets `#filling` before it returns, because the member is ready. */
  async #transact(member: Member): Promise<void> {
    const { producer } = member
    const { records, timeoutMs } = this.#options.transactions
    const appended: Appended[] = []
    const fill = (done: () => void): void => {
      const commit = (): void => {
        clearTimeout(timer)
        this.#filling = undefined
        done()
      }
      // At a low rate, the coordinator would abort the transaction before it is full.
      const timer = setTimeout(commit, timeoutMs / 2)
      this.#filling = { producer, appended, commit, room: records }
    }
    const ended = await producer.transaction(() => new Promise<void>(fill))
    // A producer that was fenced reports that before its last records have an outcome.
    if (ended.kind === 'failed') await producer.flush()
    if (this.#isClosed) return
    for (const { series, start, end, outcome } of appended)
      series.settle(ended.kind === 'ok' ? outcome : ended, start, end)
    await this.#recover(member)
  }

  /** Makes the member ready and idle. After a fatal failure, a new producer with its id ends what the old one has left open. */
  async #recover(member: Member): Promise<void> {
    while (member.producer.state !== 'ready') {
      if (this.#isClosed) return
      if (member.producer.state !== 'new') {
        member.producer.close()
        member.producer = this.#open(member.id)
      }
      const initialized = await member.producer.init()
      if (initialized.kind === 'ok' || this.#isClosed) continue
      this.#options.onFailure(initialized)
      await sleep(RETRY_MS)
    }
    this.#idle.push(member)
    this.#advance()
  }

  #open(transactionalId: string): TransactionalProducer {
    const { acks: _acks, idempotent: _idempotent, ...options } = this.#options.producer
    const transactionTimeoutMs = this.#options.transactions.timeoutMs
    return this.#client.transactionalProducer({ transactionalId, transactionTimeoutMs, ...options })
  }
}
