/** Plays broker 2 for the only partition of an internal topic. While it is paused, the coordinator's writes stay uncommitted. */

import { apis } from '../../../src/protocol/apis.ts'
import { batchBytes, batchLastOffset, LOG_OVERHEAD } from '../../../src/protocol/record-batch.ts'
import { sleep } from '../../../src/world/sleep.ts'
import { errorOf, type Requester } from './requester.ts'

const FETCH_BYTES = 2 ** 24
const WAIT_MS = 200

export class Follower {
  isPaused = false
  readonly #leader: Requester
  readonly #topic: string
  readonly #running: Promise<void>
  #fetchOffset = 0
  #isStopped = false

  constructor(leader: Requester, topic: string) {
    this.#leader = leader
    this.#topic = topic
    this.#running = this.#follow()
  }

  /** Waits until each of the ids is in a record that this follower has not acknowledged. */
  async awaitUncommitted(ids: readonly string[]): Promise<void> {
    const missing = async () => {
      const records = Buffer.from(await this.#fetch())
      return ids.filter((id) => !records.includes(id))
    }
    await this.#leader.until(missing, ({ length }) => length === 0)
  }

  /** Waits until it has acknowledged the whole log. */
  async catchUp(): Promise<void> {
    this.isPaused = false
    await this.#leader.until(
      () => this.#fetch(),
      ({ length }) => length === 0,
    )
  }

  stop(): Promise<void> {
    this.#isStopped = true
    return this.#running
  }

  async #follow(): Promise<void> {
    while (!this.#isStopped) {
      const records = await this.#fetch()
      if (this.isPaused) await sleep(this.#leader.world, WAIT_MS)
      else this.#acknowledge(records)
    }
  }

  #acknowledge(records: Uint8Array): void {
    const isWhole = (at: number) =>
      at + LOG_OVERHEAD <= records.length && at + batchBytes(records, at) <= records.length
    for (let at = 0; isWhole(at); at += batchBytes(records, at)) this.#fetchOffset = batchLastOffset(records, at) + 1
  }

  async #fetch(): Promise<Uint8Array> {
    const partitions = [{ partition: 0, fetchOffset: this.#fetchOffset, partitionMaxBytes: FETCH_BYTES }]
    const body = {
      replicaId: 2,
      maxWaitMs: WAIT_MS,
      minBytes: 1,
      topics: [{ topic: this.#topic, partitions }],
      forgottenTopicsData: [],
    }
    const response = await this.#leader.ask(apis.fetch, 11, body)
    if (errorOf(response) !== 'NONE') await sleep(this.#leader.world, WAIT_MS)
    return response.responses[0]?.partitions[0]?.records ?? new Uint8Array()
  }
}
