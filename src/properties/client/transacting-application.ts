/** An application that runs one transaction after another, and always follows the recovery that its producer advises. */

import type { Transaction } from '../../client/transactions/run-transaction.ts'
import type { TransactionalProducerOptions } from '../../client/transactions/transaction-options.ts'
import type { TransactionOutcome } from '../../client/transactions/transaction-outcomes.ts'
import type { TransactionalProducer } from '../../client/transactions/transactional-producer.ts'
import type { Token } from '../../workloads/history/history.ts'
import { type Context, ensure } from '../harness/property.ts'
import type { Cluster } from './cluster.ts'
import type { Target, Writes } from './writes.ts'

export const states = [
  'a commit is repeated',
  'an abort is repeated',
  'an abort follows a commit in doubt',
  'the producer is fenced',
] as const

export interface Job {
  /** Records, and the groups that get an offset. */
  readonly contents: readonly (Target | string)[]
  readonly pauseMs: number
  readonly ending: 'commit' | 'commit once' | 'abort' | 'commit in a function'
}

const statesAfter = {
  none: ['ready', 'failed'],
  abort: ['abortable'],
  retry: ['new', 'committing', 'aborting'],
  close: ['failed'],
}

export class TransactingApplication {
  /** The first is running. */
  readonly jobs: Job[] = []
  /** The offsets of each transaction, as `group offset`. */
  readonly offsets = new Map<string, string[]>()
  producer: TransactionalProducer
  commits = 0
  readonly #cluster: Cluster
  readonly #writes: Writes
  readonly #options: TransactionalProducerOptions
  readonly #context: Context<(typeof states)[number]>
  #instance = 1
  #mustClose = false

  constructor(
    cluster: Cluster,
    writes: Writes,
    options: TransactionalProducerOptions,
    context: Context<(typeof states)[number]>,
  ) {
    this.#cluster = cluster
    this.#writes = writes
    this.#options = options
    this.#context = context
    this.producer = cluster.client.transactionalProducer(options)
  }

  add(job: Job): void {
    if (this.jobs.push(job) === 1) this.#cluster.spawn(this.#work())
  }

  async #work(): Promise<void> {
    for (let job = this.jobs[0]; job !== undefined; job = this.jobs[0]) {
      if (this.#mustClose) {
        this.producer.close()
        this.producer = this.#cluster.client.transactionalProducer(this.#options)
        this.#instance++
        this.#mustClose = false
      }
      await (job.ending === 'commit in a function' ? this.#runFunction(job) : this.#runCalls(job))
      this.jobs.shift()
    }
  }

  async #runFunction(job: Job): Promise<void> {
    let token: Token<'commit-transaction'> | undefined
    const outcome = await this.producer.transaction(async (transaction) => {
      token = this.#invokeCommit(await this.#fill(transaction, job))
    })
    if (token !== undefined) this.#completeCommit(token, outcome)
    const recovery = this.#recoveryOf('transaction', outcome)
    ensure(recovery === 'none' || recovery === 'close', `the function's transaction advises to ${recovery}`)
  }

  async #runCalls(job: Job): Promise<void> {
    if (this.producer.state === 'new' && (await this.#call('init')) !== 'none') return
    if (this.producer.state === 'aborting') await this.#abort()
    if (this.#recoveryOf('begin', this.producer.begin()) === 'close') return
    const name = await this.#fill(this.producer, job)
    if (job.ending === 'abort') return this.#abort()
    let recovery = await this.#call('commit', this.#invokeCommit(name))
    while (recovery === 'retry' && job.ending === 'commit') {
      this.#context.reach('a commit is repeated')
      recovery = await this.#call('commit', this.#invokeCommit(name))
    }
    if (recovery === 'retry' || recovery === 'abort') await this.#abort()
  }

  async #abort(): Promise<void> {
    while ((await this.#call('abort')) === 'retry') this.#context.reach('an abort is repeated')
  }

  /** Returns the name of the transaction. */
  async #fill(transaction: Transaction, { contents, pauseMs }: Job): Promise<string> {
    const { history, process } = this.#writes
    const offset = this.offsets.size + 1
    const name = `T${offset}`
    const value = { name, transactionalId: this.#options.transactionalId, instance: String(this.#instance) }
    history.ok(history.invoke(process, 'begin-transaction', { value }))
    this.offsets.set(
      name,
      contents.flatMap((content) => (typeof content === 'string' ? `${content} ${offset}` : [])),
    )
    for (const content of contents) {
      this.#cluster.spawn(
        typeof content === 'string'
          ? transaction.sendOffsets([{ topic: 'a', partition: 0, offset }], content)
          : this.#writes.send(transaction, content, { acks: 'all', idempotent: true, transaction: name }),
      )
      if (pauseMs > 0) await this.#cluster.sleep(pauseMs)
    }
    return name
  }

  async #call(call: 'init' | 'commit' | 'abort', token?: Token<'commit-transaction'>) {
    const running = this.producer[call]()
    const overlapping = await this.producer[call]()
    ensure(overlapping.kind === 'failed', `two calls of ${call} have run at once`)
    const outcome = await running
    if (token !== undefined) this.#completeCommit(token, outcome)
    const recovery = this.#recoveryOf(call, outcome)
    const { state } = this.producer
    ensure(
      state === 'closed' || statesAfter[recovery].includes(state),
      `the ${call} advises ${recovery} in the state ${state}`,
    )
    return recovery
  }

  #recoveryOf(call: string, outcome: TransactionOutcome<unknown>) {
    if (outcome.kind === 'ok') return 'none'
    const { certainty, error, recovery } = outcome
    this.#context.note(
      `the ${call} fails with ${error} (${certainty === 'definite' ? 'it had no effect' : 'it may have taken effect'}); the producer advises this recovery: ${recovery}`,
    )
    ensure(error !== 'INVALID_STATE' && error !== 'INVALID_OFFSETS', `a valid ${call} was refused`)
    if (error === 'COMMIT_UNKNOWN') this.#context.reach('an abort follows a commit in doubt')
    if (error === 'PRODUCER_FENCED') this.#context.reach('the producer is fenced')
    this.#mustClose ||= recovery === 'close'
    return recovery
  }

  #invokeCommit(name: string): Token<'commit-transaction'> {
    return this.#writes.history.invoke(this.#writes.process, 'commit-transaction', { value: name })
  }

  #completeCommit(token: Token<'commit-transaction'>, outcome: TransactionOutcome<unknown>): void {
    const { history } = this.#writes
    if (outcome.kind === 'failed')
      return history[outcome.certainty === 'definite' ? 'fail' : 'info'](token, outcome.error)
    history.ok(token)
    this.commits++
  }
}
