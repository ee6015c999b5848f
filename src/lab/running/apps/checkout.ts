/**
 * A shop that writes each order and its payment in one transaction, slowly enough to be interrupted. All instances have
 * the same transactional id. The command `abort` aborts the open transaction, or else the next one.
 */

import { Client } from '../../../client/client.ts'
import type { TransactionOutcome } from '../../../client/transactions/transaction-outcomes.ts'
import type { TransactionalProducer } from '../../../client/transactions/transactional-producer.ts'
import { encodeUtf8 } from '../../../protocol/utf8.ts'
import type { Process } from '../../../sim/programs/supervisor.ts'
import { sleep } from '../../../world/sleep.ts'
import type { World } from '../../../world/world.ts'
import { inBoth } from '../../bilingual.ts'
import type { AppNews } from '../../recording/app-news.ts'
import { orderText } from '../../recording/batch-content.ts'
import type { SceneApp } from '../../scenes/app.ts'
import { TRANSACTION_TIMEOUT } from '../../scenes/app-settings.ts'
import { clientOptionsOf, type Surroundings } from '../surroundings.ts'
import { type App, nextPeriod, sendAndReport } from './app.ts'

const TRANSACTION_EVERY_MS = 3000
/** The pause after each record. */
const STEP_MS = 1000

/** One incarnation. */
interface Instance {
  readonly world: World
  readonly producer: TransactionalProducer
  isAbortAsked: boolean
  /** Ends the current pause early. */
  wake: () => void
  /** Settles when the latest transaction has ended. */
  transaction: Promise<unknown>
}

export class Checkout implements App {
  readonly #planned: SceneApp
  readonly #around: Surroundings
  /** Undefined while the process is down or stopping, and after a fatal error. */
  #instance: Instance | undefined

  constructor(planned: SceneApp, around: Surroundings) {
    this.#planned = planned
    this.#around = around
  }

  /** A clean stop aborts the open transaction, as closing Java's producer does. */
  async main({ world, serve }: Process): Promise<void> {
    const { name } = this.#planned
    const producer = new Client(world, clientOptionsOf(name, this.#around)).transactionalProducer({
      transactionalId: 'checkout',
      transactionTimeoutMs: Number(this.#around.settingsOf(name)[TRANSACTION_TIMEOUT]),
    })
    const instance: Instance = {
      world,
      producer,
      isAbortAsked: false,
      wake: () => undefined,
      transaction: Promise.resolve(),
    }
    this.#instance = instance
    this.#work(instance).catch(this.#around.fail)
    await serve()
    this.command()
    this.#instance = undefined
    await instance.transaction
  }

  onEnded(): void {
    this.#instance = undefined
  }

  command(): boolean {
    if (this.#instance === undefined) return false
    this.#instance.isAbortAsked = true
    this.#instance.wake()
    return true
  }

  async #work(instance: Instance): Promise<void> {
    let outcome = await untilKnown(() => instance.producer.init())
    const epoch = instance.producer.identity?.epoch
    if (epoch !== undefined && epoch > 0) {
      this.#report({ says: inBoth(`took over, in epoch ${epoch}`, `넘겨받았습니다(에포크 ${epoch})`), tone: 'plain' })
    }
    while (outcome.kind === 'ok' || outcome.recovery !== 'close') {
      const order = await nextPeriod(instance.world, this.#around, TRANSACTION_EVERY_MS)
      if (this.#instance !== instance) return
      const transaction = this.#transact(instance, order)
      instance.transaction = transaction
      outcome = await transaction
    }
    this.#instance = undefined
    const { error } = outcome
    if (error !== 'PRODUCER_FENCED')
      return this.#report({ says: inBoth(`stops: ${error}`, `멈췄습니다(${error})`), tone: 'bad' })
    this.#report({
      says: inBoth('fenced', '차단(fence)되었습니다'),
      tone: 'bad',
      why: inBoth(
        'The coordinator has raised the epoch of its transactional id, so it can never write again (KIP-98).',
        '코디네이터가 이 transactional.id의 에포크를 올렸으므로 이 프로듀서의 쓰기는 거부됩니다(KIP-98).',
      ),
      fact: { kind: 'fenced' },
    })
  }

  async #transact(instance: Instance, order: number): Promise<TransactionOutcome> {
    const { producer } = instance
    const begun = producer.begin()
    if (begun.kind === 'failed') return begun
    if (await this.#write(instance, order)) {
      const committed = await untilKnown(() => producer.commit())
      if (committed.kind === 'ok') this.#report({ says: inBoth('committed', '커밋했습니다'), tone: 'good' })
      if (committed.kind === 'ok' || committed.recovery !== 'abort') return committed
    }
    instance.isAbortAsked = false
    const aborted = await untilKnown(() => producer.abort())
    if (aborted.kind === 'ok') this.#report({ says: inBoth('aborted', '중단(abort)했습니다'), tone: 'bad' })
    return aborted
  }

  /** Writes one record to each topic. Returns whether the transaction should commit. */
  async #write(instance: Instance, order: number): Promise<boolean> {
    const { name, writes } = this.#planned
    for (const topic of writes) {
      const record = { topic, key: 'ABCDEFGHIJ'[(order - 1) % 10]!, value: encodeUtf8(orderText(name, order)) }
      const sent = sendAndReport(name, instance.producer, record, this.#around)
      const woken = new Promise<void>((resolve) => {
        instance.wake = resolve
      })
      await Promise.race([sleep(instance.world, STEP_MS), woken])
      if ((await sent).kind === 'failed' || instance.isAbortAsked) return false
    }
    return true
  }

  #report(news: Omit<AppNews, 'client'>): void {
    this.#around.note({ kind: 'app', client: this.#planned.name, ...news })
  }
}

/** Repeats a call that timed out. The end of the scene bounds the retries. */
async function untilKnown(call: () => Promise<TransactionOutcome>): Promise<TransactionOutcome> {
  for (;;) {
    const outcome = await call()
    if (outcome.kind === 'ok' || outcome.recovery !== 'retry') return outcome
  }
}
