/** Tries `transactions`. The shop's producers interleave their transactions, and billing reads along or afterwards. */

import type { FetchedBatch } from '../../../../course/transaction-types.d.ts'
import type { TransactionalProducer } from '../../../client/transactions/transactional-producer.ts'
import { leadingReplica } from '../../../lab/recording/picture.ts'
import { TOPIC } from '../../../lab/scenes/scene.ts'
import { assert } from '../../../world/assert.ts'
import type { Attempt, Scripts } from '../../engine/attempt.ts'
import { batchesIn, Requests } from '../../engine/requests.ts'
import { SHOP, sceneOf } from '../../engine/scenes.ts'
import { Trial } from '../../engine/trial.ts'
import { Billing } from './billing.ts'

/** One batch that is written. */
export type Step = Pick<FetchedBatch, 'producerId' | 'marker'>

/** Longer than a fetch of billing waits, so it asks while a batch is only on the leader. */
const FOLLOWER_DELAY_MS = 500
/** No batch of these scripts is larger, and none has less than nine tenths of it. */
const BATCH_BYTES = 80

export const scripts: Scripts = {
  async open(attempt) {
    const shop = await Shop.start(attempt)
    // The first transaction begins at offset 0, and the later of two ends first.
    await shop.write(stepsOf('A . A+ . A B B+ C A- . C+'), await Billing.start(shop.trial))
  },
  async markers(attempt) {
    const shop = await Shop.start(attempt, 3)
    await shop.write(stepsOf('A A+ A . B A- B+'), await Billing.start(shop.trial))
  },
  async aborted(attempt) {
    for (const text of ['A A- . B B+', 'A A+ A B . A- A B+ A+', 'A A- A A-', 'A B B- A A-']) {
      const shop = await Shop.start(attempt)
      await shop.write(stepsOf(text))
      await shop.read(0)
    }
  },
  async pieces(attempt) {
    const shop = await Shop.start(attempt)
    await shop.write(stepsOf('A B A . A A- A B+ A+'))
    for (const batches of [4, 1]) await shop.read(0, batches * BATCH_BYTES)
    for (const from of [2, 5]) await shop.read(from)
  },
  async random(attempt) {
    const { choose } = attempt
    const shop = await Shop.start(attempt, choose.pick('brokers', [1, 1, 3]))
    const open = new Set<number>()
    const steps = choose.several('steps', 10, 14, (each): Step => {
      const producerId = each.pick('producer', [null, 0, 0, 1, 1, 2])
      if (producerId === null) return { producerId, marker: null }
      const marker = open.has(producerId) ? each.pick('marker', ['commit', 'abort', null]) : null
      open[marker === null ? 'add' : 'delete'](producerId)
      return { producerId, marker }
    })
    const billing = await Billing.start(shop.trial)
    await shop.write(steps, billing)
    await billing.close()
    if (shop.trial.picture.isr.length === 1) await shop.restart()
    await shop.read(choose.between('from', 0, 5), choose.upTo('batches', 8) * BATCH_BYTES)
  },
}

/** Writes these batches while billing reads along. With three brokers, each is only on the leader for a while. */
export async function replayLive(attempt: Attempt, steps: readonly Step[], brokers: 1 | 3): Promise<void> {
  const shop = await Shop.start(attempt, brokers)
  await shop.write(steps, await Billing.start(shop.trial))
}

/** Writes these batches. The first fetch of billing then gets those in `[from, to)`. */
export async function replayFetch(attempt: Attempt, steps: readonly Step[], from: number, to: number): Promise<void> {
  const shop = await Shop.start(attempt)
  await shop.write(steps)
  const sizes = batchesIn(shop.trial.segmentOn(1)).map(({ length }) => length)
  await shop.read(
    from,
    sizes.slice(from, to).reduce((sum, bytes) => sum + bytes, 0),
  )
}

/** `A` is an order in a transaction of producer A, `A+` commits it and `A-` aborts it. `.` is an order without a transaction. */
function stepsOf(text: string): readonly Step[] {
  return text.split(' ').map(([name, end]) => ({
    producerId: name === '.' ? null : 'ABC'.indexOf(name!),
    marker: end === undefined ? null : end === '+' ? 'commit' : 'abort',
  }))
}

class Shop {
  readonly trial: Trial
  readonly #requests: Requests
  /** By the ids of the steps. The cluster gives them its own. */
  readonly #producers = new Map<number, TransactionalProducer>()

  private constructor(trial: Trial) {
    this.trial = trial
    this.#requests = new Requests(trial)
  }

  /** Followers are slow. */
  static async start(attempt: Attempt, brokers: 1 | 3 = 1): Promise<Shop> {
    const settings = {
      'transaction.state.log.num.partitions': '1',
      'transaction.state.log.replication.factor': '1',
      'transaction.state.log.min.isr': '1',
    }
    const trial = await Trial.start(attempt, sceneOf(brokers, { settings }))
    const [leader, ...followers] = trial.picture.isr
    for (const follower of followers) trial.delay(leader!, follower, FOLLOWER_DELAY_MS)
    return new Shop(trial)
  }

  /** Each batch is replicated before the next is sent. If billing is given, it catches up after each. */
  async write(steps: readonly Step[], billing?: Billing): Promise<void> {
    const log = () => leadingReplica(this.trial.picture)!
    for (const { producerId, marker } of steps) {
      const offset = log().endOffset
      await (producerId === null ? this.#requests.write() : this.#transact(producerId, marker))
      assert(await this.trial.until(() => log().highWatermark > offset), 'a healthy cluster replicates each batch')
      await billing?.catchUp()
    }
  }

  /** A new consumer reads the log from an offset on. */
  async read(from: number, fetchBytes?: number): Promise<void> {
    const billing = await Billing.start(this.trial, from, fetchBytes)
    await billing.catchUp()
    await billing.close()
  }

  /** The only broker rebuilds its transactions from the disk. */
  async restart(): Promise<void> {
    this.trial.heal([this.trial.kill(1)])
    await this.trial.wait(100)
    await this.#requests.leader()
  }

  async #transact(id: number, marker: Step['marker']): Promise<void> {
    const { trial } = this
    const { kind } = await trial.inside(async () => {
      const producer = this.#producers.getOrInsertComputed(id, () =>
        trial.clientOf(SHOP).transactionalProducer({ transactionalId: `${SHOP}-${id}`, transactionTimeoutMs: 600_000 }),
      )
      if (producer.state === 'new') await producer.init()
      if (marker !== null) return producer[marker]()
      if (producer.state === 'ready') producer.begin()
      const { value } = this.#requests.orders()[0]!
      const settle = trial.run.recorder.noteSend({ client: SHOP, key: undefined, value })
      return producer.send({ topic: TOPIC, value }).finally(settle)
    })
    assert(kind !== 'failed', 'a healthy cluster serves each step of a transaction')
  }
}
