/** Tries `producer`. Latencies are measured at the application, and batches are counted in the broker's logs. */

import type { Limits } from '../../../../course/types.d.ts'
import { inBoth } from '../../../lab/bilingual.ts'
import { TOPIC } from '../../../lab/scenes/scene.ts'
import type { Attempt, Scripts } from '../../engine/attempt.ts'
import { type Call, Failure } from '../../engine/failure.ts'
import { SHOP, sceneOf, steadyNetwork } from '../../engine/scenes.ts'
import { Trial } from '../../engine/trial.ts'
import { Batcher, type ProducerCode } from './batcher.ts'
import { tooManyBatches, unevenShares } from './demands.ts'

/** What a round trip may take beyond the network's latency. */
const MARGIN_MS = 6

export const usual: Limits = { budgetMs: 150, roundTripMs: 30, maxRecords: 100 }

export const scripts: Scripts = {
  async keys(attempt) {
    for (const partitions of [3, 7]) {
      const shop = await Shop.start(attempt, partitions, usual)
      await shop.sendKeys([...'ABCDEFGHJKLM', ''])
    }
  },
  async budget(attempt) {
    for (const limits of [usual, { ...usual, budgetMs: 500, roundTripMs: 200 }]) {
      const shop = await Shop.start(attempt, 1, limits)
      await shop.stream(80, limits.budgetMs / 5)
    }
  },
  async rush(attempt) {
    const shop = await Shop.start(attempt, 1, { ...usual, maxRecords: 8 })
    await shop.stream(61, 5)
    await shop.stream(20, 0)
    const unbatched = await Shop.start(attempt, 1, { ...usual, maxRecords: 1 })
    await unbatched.stream(3, 5)
  },
  async sticky(attempt) {
    const shop = await Shop.start(attempt, 4, usual)
    await shop.stream(600, 40)
    const single = await Shop.start(attempt, 1, usual)
    await single.stream(20, 40)
  },
  async random(attempt) {
    const { choose } = attempt
    const roundTripMs = 2 * choose.between('latency', 8, 40)
    const waitMs = choose.between('wait', 100, 300)
    const limits = { budgetMs: roundTripMs + waitMs, roundTripMs, maxRecords: choose.between('records', 5, 9) }
    const shop = await Shop.start(attempt, choose.between('partitions', 2, 4), limits)
    await shop.sendKeys(choose.several('keys', 4, 4, (each) => `C${each.between('key', 1, 99)}`))
    await shop.stream(700, Math.floor(waitMs / 2))
  },
}

interface Order {
  readonly value: string
  readonly atMs: number
  /** The student's calls for it. */
  readonly calls: readonly Call[]
  acknowledged?: { readonly atMs: number; readonly partition: number }
}

export class Shop {
  readonly #trial: Trial
  readonly #batcher: Batcher
  readonly #limits: Limits
  #count = 0

  private constructor(trial: Trial, batcher: Batcher, limits: Limits) {
    this.#trial = trial
    this.#batcher = batcher
    this.#limits = limits
  }

  static async start(attempt: Attempt, partitions: number, limits: Limits, marginMs = MARGIN_MS): Promise<Shop> {
    const network = steadyNetwork((limits.roundTripMs - marginMs) / 2)
    const trial = await Trial.start(attempt, sceneOf(1, { partitions, network, consumers: [] }))
    const own = attempt.codeFor<ProducerCode>(SHOP)
    return trial.inside(async () => {
      const batcher = new Batcher({
        client: trial.clientOf(SHOP),
        clock: trial.worldOf(SHOP).clock,
        nowUs: attempt.nowUs,
        own,
        partitions,
        limits,
      })
      // Connecting does not count against the budget.
      await batcher.producer.send({ topic: TOPIC, value: 'order-0' })
      return new Shop(trial, batcher, limits)
    })
  }

  /** For each key, sends an order, and then its cancellation with Kafka's usual partitioner. */
  async sendKeys(keys: readonly string[]): Promise<void> {
    for (const key of keys) {
      const order = await this.#send(key)
      await this.#awaitAll([order])
      const { partition } = order.acknowledged!
      const other = await this.#trial.inside(() =>
        this.#batcher.producer.send({ topic: TOPIC, key, value: 'cancelled' }),
      )
      if (other.kind === 'failed' || other.partition === partition) continue
      const what = inBoth(
        `You sent the order of customer "${key}" to partition ${partition}, and another client sent its cancellation to partition ${other.partition}. A consumer may see the cancellation first.`,
        `고객 "${key}"의 주문은 파티션 ${partition}에, 다른 클라이언트가 보낸 취소는 파티션 ${other.partition}에 들어갔습니다. 컨슈머가 취소를 먼저 볼 수 있습니다.`,
      )
      throw new Failure(what, order.calls[0])
    }
  }

  /** Sends orders without keys, with random pauses or none. */
  stream(count: number, pauseMsMax: number): Promise<void> {
    const { choose } = this.#trial.attempt
    return this.play(
      Array.from({ length: count }, (_, index) => (pauseMsMax > 0 ? 1 + choose.draw('pause', index, pauseMsMax) : 0)),
    )
  }

  /** Sends an order without a key before each of these pauses. */
  async play(pausesMs: readonly number[]): Promise<void> {
    const trial = this.#trial
    const { steps } = trial.run.recorder
    const before = steps.length
    const orders: Order[] = []
    for (const pauseMs of pausesMs) {
      orders.push(await this.#send(null))
      if (pauseMs > 0) await trial.wait(pauseMs)
    }
    await this.#awaitAll(orders)
    this.#checkBatches(orders, steps.slice(before).filter(({ change }) => change.kind === 'appended').length)
    this.#checkShares(orders)
  }

  #send(key: string | null): Promise<Order> {
    const trial = this.#trial
    const { attempt } = trial
    return trial.inside(async () => {
      const value = `order-${++this.#count}`
      const before = attempt.calls.length
      const settle = trial.run.recorder.noteSend({ client: SHOP, key: key ?? undefined, value })
      const isTaken = this.#batcher.add(key, value, (outcome) => {
        settle()
        if (outcome.kind !== 'failed') order.acknowledged = { atMs: trial.nowMs, partition: outcome.partition }
      })
      const order: Order = { value, atMs: trial.nowMs, calls: attempt.calls.slice(before) }
      if (isTaken) return order
      const what = inBoth(
        `${value} is dropped, because the batch of its partition is full and still waiting.`,
        `파티션의 배치가 가득 찬 채 기다리고 있어서 ${value} 주문이 버려졌습니다.`,
      )
      throw new Failure(what, attempt.lastCall('sendAt'))
    })
  }

  async #awaitAll(orders: readonly Order[]): Promise<void> {
    const { budgetMs } = this.#limits
    await this.#trial.until(() => orders.every(({ acknowledged }) => acknowledged), 2 * budgetMs)
    const waitOf = ({ atMs, acknowledged }: Order): number => (acknowledged?.atMs ?? this.#trial.nowMs) - atMs
    const late = orders.find((order) => waitOf(order) > budgetMs)
    if (late === undefined) return
    const what = inBoth(
      `The customer of ${late.value} has waited ${waitOf(late)} ms for its acknowledgement. The budget is ${budgetMs} ms.`,
      `${late.value} 주문의 고객이 ack를 ${waitOf(late)} ms 동안 기다렸습니다. 예산은 ${budgetMs} ms입니다.`,
    )
    const lastOfBatch = orders.findLast(({ acknowledged }) => acknowledged?.atMs === late.acknowledged?.atMs)!
    throw new Failure(what, lastOfBatch.calls.at(-1))
  }

  #checkBatches(orders: readonly Order[], batches: number): void {
    const what = tooManyBatches(
      batches,
      orders.map(({ atMs }) => atMs),
      this.#limits,
    )
    if (what === undefined) return
    throw new Failure(what, orders.flatMap(({ calls }) => calls).find(opensSecondBatch) ?? orders[0]!.calls.at(-1))
  }

  #checkShares(orders: readonly Order[]): void {
    const counts = Array.from(
      { length: this.#trial.scene.partitions },
      (_, index) => orders.filter(({ acknowledged }) => acknowledged!.partition === index).length,
    )
    const what = unevenShares(counts)
    if (what !== undefined) throw new Failure(what, orders[0]!.calls[0])
  }
}

function opensSecondBatch({ args: [waiting], result }: Call): boolean {
  return Array.isArray(waiting) && waiting[Number(result)] === 0 && waiting.some((count) => count > 0)
}
