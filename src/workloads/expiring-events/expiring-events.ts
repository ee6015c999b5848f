/**
 * The workload *expiring events*. Many producers write to topics with a retention of seconds. Some consumers keep up,
 * and others find that their position was deleted.
 *
 * Operations: `send-…` (`count` records at once to one partition; the style is in the name), `tail` and `lag` (`count`
 * polls of a whole topic, starting at its beginning; a laggard gets few records at a time), `survey` (looks up the log
 * starts of a topic and reads from there with `count` polls), `go-back` (seeks to a time in the last seconds of one
 * partition, then `count` polls), `delete` (deletes `count` records from the start of a partition), `delete-all`
 * (deletes up to the high watermark), and those of `timestamp-choices.ts`. Oracle: `earliest-offsets.ts`.
 */

import type { Consumer } from '../../client/consumer.ts'
import type { ConsumerOptions } from '../../client/options.ts'
import type { Producer } from '../../client/producer.ts'
import { scramble } from '../../world/scramble.ts'
import { type Style, sendStyles } from '../activity-tracking/plan.ts'
import { Actor, type Reading } from '../actor/actor.ts'
import { performAll, producerFor, recordsFor } from '../actor/performer.ts'
import { readWhatIsLeft } from '../actor/read-all.ts'
import { timestampChanges } from '../choices/timestamp-choices.ts'
import { partitionsOf } from '../choices/topic-choices.ts'
import type { ActorSession, PlannedOperation, Workload } from '../workload.ts'
import { UnknownOperationKind } from '../workload-errors.ts'
import { wrongEarliestOffsets } from './earliest-offsets.ts'
import { planExpiring } from './plan.ts'

const name = 'expiring-events'

/** How far `go-back` goes at most, in milliseconds. */
const goBackMsMax = 4000

export const expiringEvents: Workload = {
  name,
  summary: 'Retention deletes records within seconds; no record above the log start may be missing.',
  operationKinds: [
    'send-none',
    'send-leader',
    'send-all',
    'send-idempotent',
    'tail',
    'lag',
    'survey',
    'go-back',
    'delete',
    'delete-all',
    'keep-append-time',
    'keep-create-time',
  ],
  writesRecords: true,
  generate: planExpiring,
  act: (session, operations) => performAll(new Expiring(session), operations),
  readAll: readWhatIsLeft,
  judge: wrongEarliestOffsets,
}

/** The consumer options for each operation. A laggard fetches little at a time, so that deletion overtakes it. */
const consumerOptionsOf: ReadonlyMap<string, ConsumerOptions> = new Map([
  ['tail', { maxPollRecords: 100, autoOffsetReset: 'earliest' }],
  ['lag', { maxPollRecords: 2, maxPartitionFetchBytes: 100, fetchMaxBytes: 100, autoOffsetReset: 'earliest' }],
  ['survey', { maxPollRecords: 20, autoOffsetReset: 'earliest' }],
  ['go-back', { maxPollRecords: 20, autoOffsetReset: 'earliest' }],
  ['delete', {}],
  ['delete-all', {}],
])

/** One actor. It keeps its producer and its consumers until its last operation. */
class Expiring {
  readonly #session: ActorSession
  readonly #actor: Actor
  #producer: Producer | undefined
  #consumer: Consumer | undefined
  /** What the consumer is reading, if it continues from its position. */
  #followed: string | undefined

  constructor(session: ActorSession) {
    this.#session = session
    this.#actor = new Actor(session)
  }

  async perform(operation: PlannedOperation): Promise<void> {
    const { kind, atMs } = operation
    const style = sendStyles.get(kind)
    const options = consumerOptionsOf.get(kind)
    const timestamps = timestampChanges.get(kind)
    if (style === undefined && options === undefined && timestamps === undefined)
      throw new UnknownOperationKind(name, kind)
    await this.#actor.until(atMs)
    if (style !== undefined) return this.#send(operation, style)
    if (timestamps !== undefined) return this.#actor.keepTimestamps(operation.topic, timestamps)
    this.#consumer ??= this.#session.client.consumer(options ?? {})
    if (kind === 'survey') await this.#survey(this.#consumer, operation)
    else if (kind === 'go-back') await this.#goBack(this.#consumer, operation)
    else if (kind === 'delete') await this.#delete(this.#consumer, operation)
    else if (kind === 'delete-all') await this.#actor.deleteRecords(operation, undefined)
    else await this.#follow(this.#consumer, operation)
  }

  close(): void {
    this.#producer?.close()
    this.#consumer?.close()
  }

  async #send(operation: PlannedOperation, style: Style): Promise<void> {
    const { actor, topic, partition } = operation
    this.#producer ??= producerFor(this.#session, operation, style)
    const records = recordsFor(this.#actor, operation, (index) => `${actor}/event-${index}`)
    await this.#actor.send(this.#producer, { topic, partition, ...style, records })
  }

  async #follow(consumer: Consumer, { topic, count }: PlannedOperation): Promise<void> {
    const reading = this.#wholeTopic(topic)
    if (this.#followed !== topic) this.#actor.assign(consumer, reading)
    this.#followed = topic
    await this.#actor.pollOn(consumer, reading, count)
  }

  async #survey(consumer: Consumer, { topic, count }: PlannedOperation): Promise<void> {
    const reading = this.#wholeTopic(topic)
    if ((await this.#actor.earliestOffsets(consumer, reading.partitions)) === undefined) return
    this.#actor.assign(consumer, reading)
    await this.#actor.pollOn(consumer, reading, count)
  }

  async #goBack(consumer: Consumer, { id, topic, partition, count }: PlannedOperation): Promise<void> {
    const timestampMs = this.#actor.nowMs() - (scramble(id) % goBackMsMax)
    const reading: Reading = { partitions: [{ topic, partition }], from: { found: { timestampMs } } }
    // The assignment is cleared first, so that the offset found counts as a new position.
    this.#actor.assign(consumer, { ...reading, partitions: [] })
    this.#actor.assign(consumer, reading)
    await this.#actor.pollOn(consumer, reading, count)
  }

  /** The broker refuses the deletion if the partition has fewer records. */
  async #delete(consumer: Consumer, operation: PlannedOperation): Promise<void> {
    const earliest = await this.#actor.earliestOffsets(consumer, [operation])
    if (earliest !== undefined) await this.#actor.deleteRecords(operation, earliest[0]!.offset + operation.count)
  }

  #wholeTopic(topic: string): Reading {
    return {
      partitions: partitionsOf(this.#session.topics.filter((planned) => planned.name === topic)),
      from: 'beginning',
    }
  }
}
