/**
 * Runs the transactions of one actor and records them in the history.
 *
 * It keeps its producer across transactions. If the producer is fenced, fails or abandons a transaction, the next
 * transaction starts a new instance, as a restarted application would.
 */

import type { CommittedOffset } from '../../client/group/committed-offsets.ts'
import type { GroupConsumer } from '../../client/group/group-consumer.ts'
import type { TransactionOutcome } from '../../client/transactions/transaction-outcomes.ts'
import type { TransactionalProducer } from '../../client/transactions/transactional-producer.ts'
import type { Compression } from '../../protocol/record-batch.ts'
import { type Actor, type AddressedRecord, keyOf } from '../actor/actor.ts'
import { batchBytes } from '../choices/topic-choices.ts'
import type { ProducerInstance, TransactionName } from '../history/operation.ts'
import type { ActorSession, PlannedTransaction } from '../workload.ts'

/** One step of a transaction. */
export type TransactionStep =
  | { readonly send: readonly AddressedRecord[] }
  | { readonly offsets: readonly CommittedOffset[]; readonly group: GroupConsumer['groupMetadata'] }
  | 'pause'

interface Instance {
  readonly producer: TransactionalProducer
  readonly identity: ProducerInstance
}

/** How often a call that timed out is made. */
const ATTEMPTS_MAX = 2

export class Transactor {
  readonly #session: ActorSession
  readonly #actor: Actor
  #instance: Instance | undefined

  constructor(session: ActorSession, actor: Actor) {
    this.#session = session
    this.#actor = actor
  }

  /** Starts a producer if there is none. Returns false if that fails. */
  async start(planned: PlannedTransaction, compression: Compression = 'none'): Promise<boolean> {
    if (this.#instance !== undefined) return true
    const { client, history, producerOptions = {} } = this.#session
    const { transactionalId, protocol = 'auto', timeoutMs } = planned
    const { firstSequence: _, ...options } = producerOptions
    const producer = client.transactionalProducer({
      batchBytes,
      deliveryTimeoutMs: 15_000,
      maxBlockMs: 10_000,
      ...options,
      transactionalId,
      transactionProtocol: protocol,
      transactionTimeoutMs: timeoutMs,
      compression,
    })
    const identity = { transactionalId, instance: `${transactionalId}@${history.operations.length}` }
    const token = this.#actor.invoke('init-producer', { value: identity })
    const outcome = await producer.init()
    this.#actor.complete(token, asUnknown(outcome))
    if (outcome.kind === 'ok') this.#instance = { producer, identity }
    else producer.close()
    return outcome.kind === 'ok'
  }

  /**
   * Runs one transaction, which is aborted as soon as a step fails. Returns whether it certainly committed. `start` must
   * have succeeded since the last transaction.
   */
  async run({ pauseMs, end }: PlannedTransaction, steps: readonly TransactionStep[]): Promise<boolean> {
    const { producer, identity } = this.#instance!
    const name = `${identity.transactionalId}#${this.#session.history.operations.length}`
    producer.begin()
    this.#actor.complete(this.#actor.invoke('begin-transaction', { value: { ...identity, name } }))
    let isIntact = true
    for (const step of steps) {
      if (step === 'pause') await this.#actor.pause(pauseMs)
      else isIntact = await this.#write(producer, name, step)
      if (!isIntact) break
    }
    if (end === 'commit' && isIntact && (await this.#commit(producer, name))) return true
    if (end === 'abandon' || !(await this.#abort(producer, name))) this.close()
    return false
  }

  /** Closes the producer without a word to its coordinator. */
  close(): void {
    this.#instance?.producer.close()
    this.#instance = undefined
  }

  async #write(
    producer: TransactionalProducer,
    transaction: TransactionName,
    step: Exclude<TransactionStep, 'pause'>,
  ): Promise<boolean> {
    if ('send' in step) {
      if (step.send.length === 0) return true
      const outcomes = await this.#actor.sendEach(producer, step.send, { acks: 'all', idempotent: true, transaction })
      return outcomes.every(({ kind }) => kind === 'acknowledged')
    }
    const { offsets, group } = step
    const value = offsets.map((position) => ({ key: keyOf(position), offset: position.offset }))
    const token = this.#actor.invoke('commit', {
      value,
      group: group.groupId,
      generation: group.generation,
      transaction,
    })
    const outcome = await producer.sendOffsets(offsets, group)
    this.#actor.complete(token, asUnknown(outcome))
    return outcome.kind === 'ok'
  }

  async #commit(producer: TransactionalProducer, name: TransactionName): Promise<boolean> {
    for (let attempt = 1; ; attempt++) {
      const token = this.#actor.invoke('commit-transaction', { value: name })
      const outcome = await producer.commit()
      this.#actor.complete(token, outcome.kind === 'ok' ? undefined : outcome)
      if (outcome.kind === 'ok' || outcome.recovery !== 'retry' || attempt === ATTEMPTS_MAX)
        return outcome.kind === 'ok'
    }
  }

  /** Returns whether the same instance can go on. A new producer id means that the transactional id had expired. */
  async #abort(producer: TransactionalProducer, name: TransactionName): Promise<boolean> {
    if (producer.state === 'failed') return false
    const producerId = producer.identity?.producerId
    const token = this.#actor.invoke('abort-transaction', { value: name })
    this.#actor.complete(token, asUnknown(await producer.abort()))
    return producer.state === 'ready' && producer.identity?.producerId === producerId
  }
}

/** The client's certainty is about the transaction. A failed request may still have had its own effect. */
function asUnknown(outcome: TransactionOutcome): { certainty: 'indefinite'; error: string } | undefined {
  return outcome.kind === 'ok' ? undefined : { certainty: 'indefinite', error: outcome.error }
}
