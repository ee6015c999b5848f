/**
 * The workload *changing tables*: compacted topics as tables (change-data capture). Writers change rows and delete them, readers
 * rebuild the tables; whoever reads from the beginning must find what was written last, and nothing that was deleted.
 *
 * Operations: `send` (`count` changes of rows of one partition), `tail` (`count` polls of all of a topic, from its beginning on),
 * `load` (reads a partition from its beginning, `count` polls), `transact` (`count` changes in a transaction, which is committed or
 * aborted; only where the session can). Oracle: `table-contents.ts`. Not here: where nobody else writes to a row, what a reader
 * finds before all is over.
 */

import type { Consumer } from '../client/consumer.ts'
import type { Producer } from '../client/producer.ts'
import { Actor, type Reading } from './actor.ts'
import { planChangingTables } from './changing-tables-plan.ts'
import { readAll } from './read-all.ts'
import { mix, type RecordContent, recordValue } from './record-content.ts'
import { tableContents } from './table-contents.ts'
import { rowChangeOf } from './table-rows.ts'
import { batchBytes, partitionsOf } from './topic-choices.ts'
import type { ActorSession, PlannedOperation, Workload } from './workload.ts'
import { UnknownOperationKind } from './workload-errors.ts'

const name = 'changing-tables'

/** How often a change is sent, at most, and the first pause between two times, in milliseconds; it doubles. */
const attemptsMax = 5
const firstPauseMs = 200
/** A transaction stays open for so long, at most, in milliseconds. */
const openMsMax = 700

export const changingTables: Workload = {
  name,
  summary: 'Tables as compacted topics: whoever rebuilds one finds every row as it was last written.',
  keepsEverything: true,
  writesRecords: true,
  rowChangeOf,
  generate: planChangingTables,
  act: async (session, operations) => {
    const changes = new Changes(session)
    for (const operation of operations) await changes.perform(operation)
    changes.close()
  },
  readAll,
  judge: tableContents,
}

/** One actor at work. Its producer and its consumer live until it has done everything. */
class Changes {
  readonly #session: ActorSession
  readonly #actor: Actor
  #producer: Producer | undefined
  #consumer: Consumer | undefined
  /** Whether the consumer goes on where it was. */
  #isFollowing = false

  constructor(session: ActorSession) {
    this.#session = session
    this.#actor = new Actor(session)
  }

  async perform(operation: PlannedOperation): Promise<void> {
    await this.#actor.until(operation.atMs)
    switch (operation.kind) {
      case 'send':
        return this.#send(operation)
      case 'tail':
        return this.#tail(operation)
      case 'load':
        return this.#load(operation)
      case 'transact':
        return this.#transact(operation)
      default:
        throw new UnknownOperationKind(name, operation.kind)
    }
  }

  close(): void {
    this.#producer?.close()
    this.#consumer?.close()
  }

  /** As long as anything is in doubt nothing is sent again: it would come behind what was sent since. */
  async #send({ id, topic, partition, count, compression = 'none' }: PlannedOperation): Promise<void> {
    const bounds = { batchBytes, deliveryTimeoutMs: 30_000, maxBlockMs: 10_000 }
    this.#producer ??= this.#session.client.producer({ ...bounds, ...this.#session.producerOptions, compression })
    let indexes: readonly number[] = Array.from({ length: count }, (_, index) => index)
    for (let attempt = 0; attempt < attemptsMax && indexes.length > 0; attempt++) {
      if (attempt > 0) await this.#actor.pause(firstPauseMs << (attempt - 1))
      const records = indexes.map((index) => this.#change(id, index, attempt))
      const burst = { topic, partition, acks: 'all', idempotent: true, records } as const
      const outcomes = await this.#actor.send(this.#producer, burst)
      if (outcomes.some((outcome) => outcome.kind === 'failed' && outcome.certainty === 'indefinite')) return
      indexes = indexes.filter((_, position) => outcomes[position]?.kind === 'failed')
    }
  }

  #change(id: number, index: number, attempt: number): RecordContent {
    const timestampMs = this.#actor.nowMs()
    const value = recordValue(id, index, { attempt, timestampMs })
    const { row, isDeletion } = rowChangeOf(value)!
    return { value, timestampMs, key: row, isDeletion }
  }

  async #tail({ topic, count }: PlannedOperation): Promise<void> {
    const partitions = partitionsOf(this.#session.topics.filter((planned) => planned.name === topic))
    const reading: Reading = { partitions, from: 'beginning' }
    this.#consumer ??= this.#session.client.consumer({ maxPollRecords: 20 })
    if (!this.#isFollowing) this.#actor.assign(this.#consumer, reading)
    this.#isFollowing = true
    await this.#actor.pollOn(this.#consumer, reading, count)
  }

  async #load({ topic, partition, count }: PlannedOperation): Promise<void> {
    this.#consumer ??= this.#session.client.consumer({ maxPollRecords: 10 })
    const reading: Reading = { partitions: [{ topic, partition }], from: 'beginning' }
    this.#actor.assign(this.#consumer, reading)
    await this.#actor.pollOn(this.#consumer, reading, count)
  }

  async #transact({ id, topic, partition, count }: PlannedOperation): Promise<void> {
    const { transactions } = this.#session
    if (transactions === undefined) return
    const records = Array.from({ length: count }, (_, index) => this.#change(id, index, 0))
    const drawn = mix(id)
    await this.#actor.transact(transactions, {
      topic,
      partition,
      records,
      type: drawn % 2 === 0 ? 'COMMIT' : 'ABORT',
      openMs: (drawn >>> 1) % openMsMax,
    })
  }
}
