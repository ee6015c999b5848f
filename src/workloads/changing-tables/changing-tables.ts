/**
 * The workload *changing tables* uses compacted topics as tables (change data capture). Writers change and delete rows,
 * and readers rebuild the tables. A reader that starts at the beginning must find the latest value of each row, and no
 * deleted row.
 *
 * Operations: `send` (`count` row changes to one partition), `tail` (`count` polls of a whole topic, starting at its
 * beginning), `load` (reads a partition from its beginning with `count` polls), `transact` (`count` changes in a
 * transaction that is committed or aborted). Oracle: `table-contents.ts`. It
 * does not check what readers see before the final read.
 */

import type { Consumer } from '../../client/consumer.ts'
import type { Producer } from '../../client/producer.ts'
import { Actor, keyOf, producerRecord, type Reading } from '../actor/actor.ts'
import { performAll, producerFor, sendWithRetries } from '../actor/performer.ts'
import { readAll } from '../actor/read-all.ts'
import { type RecordContent, recordValue } from '../actor/record-content.ts'
import { partitionsOf } from '../choices/topic-choices.ts'
import { asRowChange } from '../cleanup/row-changes.ts'
import { inTransaction } from '../history/operation.ts'
import { writeTransaction } from '../transactions/write-transaction.ts'
import type { ActorSession, PlannedOperation, Workload } from '../workload.ts'
import { UnknownOperationKind } from '../workload-errors.ts'
import { planChangingTables } from './plan.ts'
import { tableContents } from './table-contents.ts'

const name = 'changing-tables'

export const changingTables: Workload = {
  name,
  summary: 'Compacted topics serve as tables; a reader that rebuilds one must find the latest value of every row.',
  operationKinds: ['send', 'tail', 'load', 'transact'],
  operationProblem: ({ kind, count }) =>
    kind === 'transact' && count === 0 ? { field: 'count', expected: '1 or more for a transaction' } : undefined,
  writesRecords: true,
  generate: planChangingTables,
  act: (session, operations) => performAll(new Changes(session), operations),
  readAll,
  judge: tableContents,
}

/** One actor. It keeps its producer and its consumer until its last operation. */
class Changes {
  readonly #session: ActorSession
  readonly #actor: Actor
  #producer: Producer | undefined
  #consumer: Consumer | undefined
  /** Whether the consumer continues from its position. */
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

  /** Nothing is sent again while an outcome is unknown, because the retry would land after later changes. */
  #send(operation: PlannedOperation): Promise<void> {
    this.#producer ??= producerFor(this.#session, operation)
    const changeAt = (index: number, attempt: number) => this.#change(operation.id, index, attempt)
    return sendWithRetries(this.#actor, this.#producer, operation, changeAt)
  }

  #change(id: number, index: number, attempt: number): RecordContent {
    const timestampMs = this.#actor.nowMs()
    const value = recordValue(id, index, { attempt, timestampMs })
    return asRowChange({ value, timestampMs, key: '' })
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

  /** The readers also receive aborted records, so the history has no outcome for the changes. */
  async #transact({ id, actor, topic, partition, count }: PlannedOperation): Promise<void> {
    const records = Array.from({ length: count }, (_, index) => ({ topic, partition, ...this.#change(id, index, 0) }))
    const value = records.map((record) => ({ key: keyOf(record), value: record.value }))
    const token = this.#actor.invoke('send', { value, acks: 'all', idempotent: true })
    await writeTransaction(this.#session, { id, actor, records: records.map(producerRecord) })
    this.#actor.complete(token, { certainty: 'indefinite', error: inTransaction })
  }
}
