/**
 * The workload *messaging*. Each partition has one writer of ordered messages, and consumers follow them while they are
 * written. If a send certainly failed, the application sends the message again as a new record.
 *
 * Operations: `send` (`count` messages to one partition), `tail` (`count` polls of a whole topic, starting at its
 * beginning), `look-up` (reads a partition from its beginning with `count` polls, then looks up the last record by its
 * time), and those of `timestamp-choices.ts`. Oracles: `message-order.ts`, `look-ups.ts`, `positions-lost.ts`.
 */

import type { Consumer } from '../../client/consumer.ts'
import type { Producer } from '../../client/producer.ts'
import { Actor, type Reading } from '../actor/actor.ts'
import { performAll, producerFor, sendWithRetries } from '../actor/performer.ts'
import { readAll } from '../actor/read-all.ts'
import { recordValue } from '../actor/record-content.ts'
import { timestampChanges } from '../choices/timestamp-choices.ts'
import { partitionsOf } from '../choices/topic-choices.ts'
import { positionsLost } from '../oracles/positions-lost.ts'
import type { ActorSession, PlannedOperation, Workload } from '../workload.ts'
import { UnknownOperationKind } from '../workload-errors.ts'
import { wrongLookUps } from './look-ups.ts'
import { messageOrder } from './message-order.ts'
import { planMessaging } from './plan.ts'

const name = 'messaging'

/** The most polls to wait for the record that was looked up. */
const lookUpPolls = 3

export const messaging: Workload = {
  name,
  summary: 'Consumers follow ordered streams of messages; none may see a gap or a reordering.',
  operationKinds: ['send', 'tail', 'look-up', 'keep-append-time', 'keep-create-time'],
  writesRecords: true,
  generate: planMessaging,
  act: (session, operations) => performAll(new Messenger(session), operations),
  readAll,
  judge: (operations, removals) => [
    ...messageOrder(operations, removals),
    ...wrongLookUps(operations, removals),
    ...positionsLost(operations, removals),
  ],
}

/** One actor. It keeps its producer and its consumer until its last operation. */
class Messenger {
  readonly #session: ActorSession
  readonly #actor: Actor
  #producer: Producer | undefined
  #consumer: Consumer | undefined
  /** The topic that a tailer follows. */
  #tailed: string | undefined

  constructor(session: ActorSession) {
    this.#session = session
    this.#actor = new Actor(session)
  }

  async perform(operation: PlannedOperation): Promise<void> {
    await this.#actor.until(operation.atMs)
    if (operation.kind === 'send') await this.#send(operation)
    else if (operation.kind === 'tail') await this.#tail(operation)
    else if (operation.kind === 'look-up') await this.#lookUp(operation)
    else {
      const type = timestampChanges.get(operation.kind)
      if (type === undefined) throw new UnknownOperationKind(name, operation.kind)
      await this.#actor.keepTimestamps(operation.topic, type)
    }
  }

  close(): void {
    this.#producer?.close()
    this.#consumer?.close()
  }

  /**
   * Nothing is sent again while an outcome is unknown, because a second copy would be another message rather than a
   * retry.
   */
  #send(operation: PlannedOperation): Promise<void> {
    const { id, actor } = operation
    this.#producer ??= producerFor(this.#session, operation)
    return sendWithRetries(this.#actor, this.#producer, operation, (index, attempt) => {
      const timestampMs = this.#actor.nowMs()
      return { value: recordValue(id, index, { attempt, timestampMs }), timestampMs, key: `${actor}/message-${id}` }
    })
  }

  async #tail({ topic, count }: PlannedOperation): Promise<void> {
    const partitions = partitionsOf(this.#session.topics.filter((planned) => planned.name === topic))
    const reading: Reading = { partitions, from: 'beginning' }
    this.#consumer ??= this.#session.client.consumer({ maxPollRecords: 50 })
    if (this.#tailed !== topic) this.#actor.assign(this.#consumer, reading)
    this.#tailed = topic
    await this.#actor.pollOn(this.#consumer, reading, count)
  }

  async #lookUp({ topic, partition, count }: PlannedOperation): Promise<void> {
    this.#consumer ??= this.#session.client.consumer({ maxPollRecords: 10 })
    const partitions = [{ topic, partition }]
    const reading: Reading = { partitions, from: 'beginning' }
    this.#actor.assign(this.#consumer, reading)
    const known = (await this.#actor.pollOn(this.#consumer, reading, count)).at(-1)
    if (known === undefined) return
    const found: Reading = { partitions, from: { found: { timestampMs: known.timestampMs } } }
    this.#actor.assign(this.#consumer, { partitions: [], from: found.from })
    this.#actor.assign(this.#consumer, found)
    for (let polls = 0; polls < lookUpPolls; polls++) {
      const polled = await this.#actor.poll(this.#consumer)
      if (polled.kind === 'failed' || polled.records.length > 0) return
    }
  }
}
