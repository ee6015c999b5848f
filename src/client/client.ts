/**
 * A Kafka client: the parts list, and what people program against.
 *
 * Promises are made only here and in the façades of producer, consumer and administration; everything beneath is
 * callbacks. No promise is ever rejected: failures are values that say whether they are definite. Clock, timers, chance and
 * network are the world's, so the same client runs on real sockets and in a simulation.
 */

import { checkedOptions } from '../world/checked-options.ts'
import type { World } from '../world/world.ts'
import {
  type CreateTopicsOptions,
  createTopics,
  describeTopics,
  type NewTopic,
  type TopicDescription,
  type TopicOutcome,
} from './admin.ts'
import { Consumer, type EndOffset, type TopicPartition } from './consumer.ts'
import type { CommittedOffset } from './group/committed-offsets.ts'
import {
  committedOffsets,
  deleteGroup,
  describeGroup,
  type GroupDescription,
  type GroupListing,
  listGroups,
  setCommittedOffsets,
} from './group/group-admin.ts'
import { GroupConsumer } from './group/group-consumer.ts'
import type { GroupConsumerOptions } from './group/group-options.ts'
import { lookUpOffsets, type OffsetTarget } from './offset-query.ts'
import {
  clientFields,
  consumerFields,
  createTopicsFields,
  groupConsumerFields,
  newTopicFields,
  producerFields,
  recordsToDeleteFields,
} from './option-fields.ts'
import {
  type ClientOptions,
  type ClientSettings,
  type ConsumerOptions,
  clientSettings,
  type ProducerOptions,
} from './options.ts'
import type { Outcome } from './outcomes.ts'
import { Producer } from './producer.ts'
import { deleteRecords, type RecordsToDelete } from './record-deletion.ts'
import { type ClientRules, clientRules } from './rules.ts'
import { openServices, type Services } from './services.ts'
import {
  type ChangeOutcome,
  createPartitions,
  deleteTopics,
  describeTopicConfigs,
  setTopicConfigs,
  type TopicConfigs,
} from './topic-changes.ts'

/** See the head of this file. */
export class Client {
  readonly #world: World
  readonly #settings: ClientSettings
  readonly #producerSettings: ClientSettings
  readonly #rules: ClientRules
  /** Of the administrative calls. */
  readonly #services: Services
  #parts: (Producer | Consumer | GroupConsumer)[] = []

  /**
   * Connects to nothing yet. `rules` are others in simulations of clients with bugs. @throws {TypeError} on an option that does not
   * exist, or of another type; so do producers and consumers.
   */
  constructor(world: World, given: ClientOptions, rules: ClientRules = clientRules) {
    const options = checkedOptions(given, 'the options object of a client', clientFields)
    this.#world = world
    this.#rules = rules
    this.#settings = clientSettings(options)
    this.#producerSettings = clientSettings({ allowAutoCreateTopics: true, ...options })
    this.#services = openServices(world, this.#settings, rules)
  }

  /** New connections with a client's settings, for modules that send requests of their own. The caller closes them. */
  static openServices(client: Client): Services {
    return openServices(client.#world, client.#settings, client.#rules)
  }

  /** A producer with connections of its own. */
  producer(options: ProducerOptions = {}): Producer {
    const checked = checkedOptions(options, 'the options object of a producer', producerFields)
    const producer = new Producer(openServices(this.#world, this.#producerSettings, this.#rules), checked)
    this.#keep(producer)
    return producer
  }

  /** A consumer with connections of its own. */
  consumer(options: ConsumerOptions = {}): Consumer {
    const checked = checkedOptions(options, 'the options object of a consumer', consumerFields)
    const consumer = new Consumer(openServices(this.#world, this.#settings, this.#rules), checked)
    this.#keep(consumer)
    return consumer
  }

  /** A consumer that shares topics with the others of its group, with connections of its own. */
  groupConsumer(given: GroupConsumerOptions): GroupConsumer {
    const options = checkedOptions(given, 'the options object of a group consumer', groupConsumerFields)
    const consumer = new Consumer(openServices(this.#world, this.#settings, this.#rules), options)
    const member = new GroupConsumer(openServices(this.#world, this.#settings, this.#rules), consumer, options)
    this.#keep(member)
    return member
  }

  /**
   * Where partitions begin or end, or the first record at or after a time is (−1 where none is), in the order asked for; fails
   * if one of them cannot be told.
   */
  offsets(partitions: readonly TopicPartition[], at: OffsetTarget['point']): Promise<Outcome<readonly EndOffset[]>> {
    return lookUpOffsets(this.#services, partitions, at)
  }

  /** All consumer groups, by name; fails where one of the brokers does not tell its own. */
  groups(): Promise<Outcome<readonly GroupListing[]>> {
    return listGroups(this.#services)
  }

  /** Who is in a group; one that is not there has the state `Dead` and nobody in it. */
  describeGroup(groupId: string): Promise<Outcome<GroupDescription>> {
    return describeGroup(this.#services, groupId)
  }

  /** Everything that a group has committed. */
  committedOffsets(groupId: string): Promise<Outcome<readonly CommittedOffset[]>> {
    return committedOffsets(this.#services, groupId)
  }

  /** Sets offsets of a group that has no members. */
  setCommittedOffsets(
    groupId: string,
    offsets: readonly CommittedOffset[],
  ): Promise<Outcome<readonly CommittedOffset[]>> {
    return setCommittedOffsets(this.#services, groupId, offsets)
  }

  /** Deletes a group that has no members, with all it has committed. */
  deleteGroup(groupId: string): Promise<Outcome<undefined>> {
    return deleteGroup(this.#services, groupId)
  }

  /**
   * Creates topics; the outcomes are in the order of the topics. That a topic was created, all brokers learn later.
   * @throws {TypeError} on an option that does not exist, or of another type
   */
  createTopics(topics: readonly NewTopic[], options: CreateTopicsOptions = {}): Promise<TopicOutcome[]> {
    const checked = topics.map((topic) => checkedOptions(topic, 'a new topic', newTopicFields))
    return createTopics(
      this.#services,
      checked,
      checkedOptions(options, 'the options object of createTopics', createTopicsFields),
    )
  }

  /**
   * Topics as one broker knows them: all, or those named; fails if one of those is not known. Never creates a topic.
   */
  describeTopics(names?: readonly string[]): Promise<Outcome<TopicDescription[]>> {
    return describeTopics(this.#services, names)
  }

  /** Deletes topics; the outcomes are in the order of the names. That a topic is gone, all brokers learn later. */
  deleteTopics(names: readonly string[]): Promise<ChangeOutcome[]> {
    return deleteTopics(this.#services, names)
  }

  /** Adds partitions to a topic until it has `count` of them. */
  createPartitions(name: string, count: number): Promise<ChangeOutcome> {
    return createPartitions(this.#services, name, count)
  }

  /** Sets configurations of a topic by Kafka's names, all or none of them; null goes back to the default. */
  setTopicConfigs(name: string, configs: Readonly<Record<string, string | null>>): Promise<ChangeOutcome> {
    return setTopicConfigs(this.#services, name, configs)
  }

  /** Configurations of topics as one broker knows them; fails if one of the topics is not known. */
  describeTopicConfigs(names: readonly string[]): Promise<Outcome<TopicConfigs[]>> {
    return describeTopicConfigs(this.#services, names)
  }

  /**
   * Deletes the records of a partition below an offset; the value is where the partition begins then.
   * @throws {TypeError} on a field that does not exist: with a misspelt `below` all records would go
   */
  deleteRecords(records: RecordsToDelete): Promise<Outcome<number>> {
    return deleteRecords(
      this.#services,
      checkedOptions(records, 'the argument of deleteRecords', recordsToDeleteFields),
    )
  }

  /** Closes every producer and consumer, and all connections. What is under way fails as `CLOSED`. */
  close(): void {
    for (const part of this.#parts) part.close()
    this.#services.connections.close()
  }

  /** Those that were closed by themselves are forgotten. */
  #keep(part: Producer | Consumer | GroupConsumer): void {
    this.#parts = this.#parts.filter((each) => !each.isClosed)
    this.#parts.push(part)
  }
}
