/**
 * The workload *changing topics* administers topics while they have records and clients use them. Its records are the row
 * changes of *changing tables*, so that compaction has work to do whenever it is turned on.
 *
 * Operations: `send-…` (`count` records to one partition), `tail` (`count` polls of a whole topic, continuing from the last
 * position even if the topic was recreated), `load` (`count` polls of a partition from its beginning), `alter-topic`,
 * `alter-cluster` and `alter-broker` (apply `settings`; `partition` chooses among the live brokers), `add-partitions` (up to
 * `count`), `delete-records` (the first `count`), `delete-topic`, and `create-topic` (`count` partitions with `settings`).
 *
 * Oracle: `../oracles/kept-records.ts`. Each incarnation of a topic is checked separately (`checker/topic-incarnations.ts`).
 */

import type { Consumer } from '../../client/consumer.ts'
import type { Producer } from '../../client/producer.ts'
import { apis } from '../../protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { type Style, sendStyles } from '../activity-tracking/plan.ts'
import { Actor, type Reading } from '../actor/actor.ts'
import { performAll, producerFor, recordsFor } from '../actor/performer.ts'
import { readWhatExists } from '../actor/read-all.ts'
import { Requester } from '../actor/requester.ts'
import { batchBytes, partitionsOf, withoutNulls } from '../choices/topic-choices.ts'
import { deleteFirstRecords } from '../cleanup/janitor.ts'
import { asRowChange } from '../cleanup/row-changes.ts'
import type { ActorSession, PlannedOperation, Workload } from '../workload.ts'
import { UnknownOperationKind } from '../workload-errors.ts'
import { planChangingTopics } from './plan.ts'

const name = 'changing-topics'

/** A partition may be gone permanently, so a send gives up sooner than in other workloads. */
const producerOptions = { batchBytes, deliveryTimeoutMs: 4000, maxBlockMs: 2000, includeTopicIds: true }

export const changingTopics: Workload = {
  name,
  summary:
    'Topics are altered, grown and recreated while they are in use; a record may only go if their settings allow it.',
  writesRecords: true,
  usesAnyTopic: true,
  operationKinds: [
    ...sendStyles.keys(),
    ...['tail', 'load', 'alter-topic', 'alter-cluster', 'alter-broker'],
    ...['add-partitions', 'delete-records', 'delete-topic', 'create-topic'],
  ],
  generate: planChangingTopics,
  act: (session, operations) => performAll(new User(session), operations),
  readAll: readWhatExists,
  judge: () => [],
}

/** One actor. It keeps its producer and its consumer until its last operation. */
class User {
  readonly #session: ActorSession
  readonly #actor: Actor
  #producer: Producer | undefined
  #consumer: Consumer | undefined
  /** What the consumer is reading, if it continues from its position. */
  #followed: Reading | undefined

  constructor(session: ActorSession) {
    this.#session = session
    this.#actor = new Actor(session)
  }

  async perform(operation: PlannedOperation): Promise<void> {
    const { atMs, kind, topic, count, settings = {} } = operation
    const { client } = this.#session
    await this.#actor.until(atMs)
    const style = sendStyles.get(kind)
    if (style !== undefined) await this.#send(operation, style)
    else if (kind === 'tail') await this.#tail(operation)
    else if (kind === 'load') await this.#load(operation)
    else if (kind === 'alter-topic') await client.setTopicConfigs(topic, settings)
    else if (kind === 'alter-cluster' || kind === 'alter-broker') await this.#alterBrokers(operation)
    else if (kind === 'add-partitions') await client.createPartitions(topic, count)
    else if (kind === 'delete-records') await deleteFirstRecords(client, this.#actor, operation)
    else if (kind === 'delete-topic') await this.#actor.deleteTopic(topic)
    else if (kind === 'create-topic')
      await this.#actor.createTopic({ topic, partitions: count }, withoutNulls(settings))
    else throw new UnknownOperationKind(name, kind)
  }

  close(): void {
    this.#producer?.close()
    this.#consumer?.close()
  }

  async #send(operation: PlannedOperation, style: Style): Promise<void> {
    const { topic, partition } = operation
    this.#producer ??= producerFor(this.#session, operation, { ...style, ...producerOptions })
    const records = recordsFor(this.#actor, operation, () => '').map(asRowChange)
    await this.#actor.send(this.#producer, { topic, partition, ...style, records })
  }

  /** Starts again from the beginning if the number of partitions has changed. */
  async #tail({ topic, count }: PlannedOperation): Promise<void> {
    const described = await this.#session.client.describeTopics([topic])
    if (described.kind === 'ok') {
      const partitions = partitionsOf([{ name: topic, partitions: described.value[0]?.partitions.length ?? 0 }])
      if (partitions.length !== this.#followed?.partitions.length) this.#follow({ partitions, from: 'beginning' })
    }
    if (this.#followed !== undefined) await this.#actor.pollOn(this.#consumer!, this.#followed, count)
  }

  async #load({ topic, partition, count }: PlannedOperation): Promise<void> {
    const reading: Reading = { partitions: [{ topic, partition }], from: 'beginning' }
    await this.#actor.pollOn(this.#follow(reading), reading, count)
  }

  #follow(reading: Reading): Consumer {
    this.#consumer ??= this.#session.client.consumer({ maxPollRecords: 30, includeTopicIds: true })
    this.#followed = reading
    this.#actor.assign(this.#consumer, reading)
    return this.#consumer
  }

  /** A broker's own settings must be altered through that broker (KIP-226). */
  async #alterBrokers({ kind, partition: choice, settings = {} }: PlannedOperation): Promise<void> {
    const requester = new Requester(this.#session.client)
    const brokers = (await requester.describeCluster())?.brokers ?? []
    const node = brokers[choice % brokers.length]?.nodeId
    if (node !== undefined) {
      const configs = Object.entries(settings).map(([setting, value]) => ({
        name: setting,
        configOperation: value === null ? CONFIG_OPERATION.delete : CONFIG_OPERATION.set,
        value,
      }))
      const resource = {
        resourceType: CONFIG_RESOURCE.broker,
        resourceName: kind === 'alter-broker' ? String(node) : '',
        configs,
      }
      await requester.send(apis.incrementalAlterConfigs, { resources: [resource], validateOnly: false }, { node })
    }
    requester.close()
  }
}
