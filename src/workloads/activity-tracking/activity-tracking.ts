/**
 * The workload *activity tracking*. Many producers report user events in bursts, with every acks setting. A reader
 * starts late and counts them. Topics are added in the meantime.
 *
 * Operations: `send-…` (`count` records at once to one partition; the style is in the name), `replay` (the reader
 * assigns all planned partitions from the beginning and polls `count` times), `read-on` (it continues), `create-topic`
 * (with `count` partitions), `list-topics`, and those of `timestamp-choices.ts`. Oracles: `activity-count.ts`,
 * `positions-lost.ts`.
 */

import type { Consumer } from '../../client/consumer.ts'
import type { Producer } from '../../client/producer.ts'
import { getOrInsert } from '../../world/maps.ts'
import { Actor, type Reading } from '../actor/actor.ts'
import { performAll, producerFor, recordsFor } from '../actor/performer.ts'
import { readAll } from '../actor/read-all.ts'
import { timestampChanges } from '../choices/timestamp-choices.ts'
import { partitionsOf } from '../choices/topic-choices.ts'
import { positionsLost } from '../oracles/positions-lost.ts'
import type { ActorSession, PlannedOperation, Workload } from '../workload.ts'
import { UnknownOperationKind } from '../workload-errors.ts'
import { miscounted, userOf } from './activity-count.ts'
import { planActivity, type Style, sendStyles, settingsOfCreated } from './plan.ts'

const name = 'activity-tracking'

export const activityTracking: Workload = {
  name,
  summary: 'Many producers report what users do, with every kind of acknowledgement; each event must be counted once.',
  operationKinds: [
    'send-none',
    'send-leader',
    'send-all',
    'send-idempotent',
    'replay',
    'read-on',
    'create-topic',
    'list-topics',
    'keep-append-time',
    'keep-create-time',
  ],
  writesRecords: true,
  generate: planActivity,
  act: (session, operations) => performAll(new Tracking(session), operations),
  readAll,
  judge: (operations, removals) => [...miscounted(operations, removals), ...positionsLost(operations, removals)],
}

/** One actor. It keeps its producers and its consumer until its last operation. */
class Tracking {
  readonly #session: ActorSession
  readonly #actor: Actor
  readonly #producers = new Map<string, Producer>()
  readonly #reading: Reading
  #consumer: Consumer | undefined

  constructor(session: ActorSession) {
    this.#session = session
    this.#actor = new Actor(session)
    this.#reading = { partitions: partitionsOf(session.topics), from: 'beginning' }
  }

  async perform(operation: PlannedOperation): Promise<void> {
    const { atMs, kind, topic, count } = operation
    const style = sendStyles.get(kind)
    await this.#actor.until(atMs)
    if (style !== undefined) await this.#report(operation, style)
    else if (kind === 'replay' || kind === 'read-on') await this.#read(kind === 'replay', count)
    else if (kind === 'create-topic') {
      await this.#actor.createTopic({ topic, partitions: count }, settingsOfCreated(operation))
    } else if (kind === 'list-topics') await this.#actor.listTopics()
    else if (timestampChanges.has(kind)) await this.#actor.keepTimestamps(topic, timestampChanges.get(kind)!)
    else throw new UnknownOperationKind(name, kind)
  }

  close(): void {
    for (const producer of this.#producers.values()) producer.close()
    this.#consumer?.close()
  }

  async #report(operation: PlannedOperation, style: Style): Promise<void> {
    const { id, kind, actor, topic, partition } = operation
    const producer = getOrInsert(this.#producers, kind, () => producerFor(this.#session, operation, style))
    const records = recordsFor(this.#actor, operation, (index) => `${actor}/${userOf(id, index)}`)
    await this.#actor.send(producer, { topic, partition, ...style, records })
  }

  async #read(isReplay: boolean, polls: number): Promise<void> {
    const isNew = this.#consumer === undefined
    this.#consumer ??= this.#session.client.consumer({ maxPollRecords: 100 })
    if (isNew || isReplay) this.#actor.assign(this.#consumer, this.#reading)
    await this.#actor.pollOn(this.#consumer, this.#reading, polls)
  }
}
