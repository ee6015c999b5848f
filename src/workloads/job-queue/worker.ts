/** A member of a share group. It joins with its first poll, and again as a new member after it has left or crashed. */

import type { ShareRecord } from '../../client/share/acquired-records.ts'
import type { AcknowledgeType, ShareConsumer } from '../../client/share/share-consumer.ts'
import { scramble } from '../../world/scramble.ts'
import { sleep } from '../../world/sleep.ts'
import type { ActorSession, PlannedOperation } from '../workload.ts'
import { shareGroups } from './groups.ts'

const POLL_MS = 400
const SLOW_MS = 500
/** A worker does not wait for longer locks to expire. */
export const LOCK_MS_MAX = 2000

/** The id decides the options of a new member. `count` is the number of polls. */
type Step = Pick<PlannedOperation, 'id' | 'count'>

export class Worker {
  readonly #session: ActorSession
  readonly #groupId: string
  #isConfigured = false
  #consumer: ShareConsumer | undefined

  constructor(session: ActorSession, groupId: string) {
    this.#session = session
    this.#groupId = groupId
  }

  /** In one operation of three it polls again at once, so that its acknowledgements travel with the fetch. In another it is slow. */
  async work({ id, count }: Step): Promise<void> {
    for (let polls = 0; polls < count; polls++) {
      const records = await this.#take({ id, count: 1 })
      if (id % 3 === 2 && records.length > 0) await sleep(this.#session.world, SLOW_MS)
      const acknowledged = this.#acknowledge(records)
      if (id % 3 !== 1) await acknowledged
    }
  }

  /** Finishes the earlier or the later half of its records, and keeps the others for longer than a lock lasts. */
  async hold(step: Step, renews: boolean): Promise<void> {
    const records = [...(await this.#take(step))]
    if (records.length === 0) return
    if (step.id % 2 === 0) records.reverse()
    await this.#acknowledge(records.splice((records.length + 1) >> 1))
    for (let round = 0; round < 2; round++) {
      await sleep(this.#session.world, Math.ceil(0.6 * Math.min(records[0]!.lockMs, LOCK_MS_MAX)))
      if (renews) await this.#acknowledge(records, 'renew')
    }
    await this.#acknowledge(records)
  }

  /** Disconnects with records in hand, while the first one is being acknowledged. */
  async crash(step: Step): Promise<void> {
    void this.#acknowledge((await this.#take(step)).slice(0, 1))
    await sleep(this.#session.world, step.id % 3)
    this.#consumer?.close()
    this.#consumer = undefined
  }

  async leave(): Promise<void> {
    await this.#consumer?.leave()
    this.#consumer = undefined
  }

  /** Polls until it has records. */
  async #take({ id, count }: Step): Promise<readonly ShareRecord[]> {
    this.#consumer ??= await this.#join(scramble(id))
    for (let polls = 0; polls < count; polls++) {
      const polled = await this.#consumer?.poll(POLL_MS)
      if (polled?.kind !== 'records') await sleep(this.#session.world, POLL_MS)
      else if (polled.records.length > 0) return polled.records
    }
    return []
  }

  async #join(drawn: number): Promise<ShareConsumer | undefined> {
    const { client, topics } = this.#session
    const groupId = this.#groupId
    this.#isConfigured ||= (await client.setGroupConfigs(groupId, shareGroups.get(groupId)!)).kind === 'changed'
    if (!this.#isConfigured || topics.length === 0) return undefined
    return client.shareConsumer({
      groupId,
      topics: topics.map(({ name }) => name),
      maxPollRecords: [500, 2, 5, 20][drawn & 3]!,
      acquireMode: drawn & 4 ? 'record_limit' : 'batch_optimized',
      fetchMaxBytes: drawn & 8 ? 700 : 1_000_000,
      fetchMaxWaitMs: POLL_MS,
    })
  }

  #acknowledge(records: readonly ShareRecord[], type?: AcknowledgeType): Promise<unknown> {
    return Promise.all(records.map((record) => this.#consumer!.acknowledge(record, type ?? verdictOn(record))))
  }
}

/** Of twelve jobs, one is invalid, one always fails, and two fail once. */
function verdictOn({ offset, partition, deliveryCount }: ShareRecord): AcknowledgeType {
  const drawn = (scramble(offset * 8 + partition + 1) >>> 0) % 12
  if (drawn === 0) return 'reject'
  return drawn === 1 || (drawn < 4 && deliveryCount === 1) ? 'release' : 'accept'
}
