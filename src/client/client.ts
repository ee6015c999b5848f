/**
 * The public Kafka client.
 *
 * Only this file and the public producer, consumer and admin calls create promises; the rest uses callbacks. No promise
 * rejects. A failure is a value that says whether it is definite. Time, randomness and the network come from the
 * `World`, so the same client runs on real sockets and in a simulation.
 */

import type { BufferPool } from '../world/buffer-pool.ts'
import { checkedOptions } from '../world/checked-options.ts'
import type { World } from '../world/world.ts'
import { type Acl, type AclFilter, createAcls, deleteAcls, listAcls } from './acl-admin.ts'
import {
  type CreateTopicsOptions,
  createTopics,
  describeTopics,
  type NewTopic,
  type TopicDescription,
  type TopicOutcome,
} from './admin.ts'
import { Consumer } from './consumer.ts'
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
import { type ShareGroupOffset, setShareGroupOffsets, shareGroupOffsets } from './group/share-offsets.ts'
import { newProducerId } from './new-producer-id.ts'
import { lookUpOffsets, type OffsetTarget } from './offset-query.ts'
import {
  clientFields,
  consumerFields,
  createTopicsFields,
  groupConsumerFields,
  newTopicFields,
  producerFields,
  readFields,
  recordsToDeleteFields,
} from './option-fields.ts'
import {
  type ClientOptions,
  type ClientSettings,
  type ConsumerOptions,
  clientSettings,
  type GivenIdentity,
  type ProducerOptions,
  type ReadOptions,
} from './options.ts'
import type { Outcome } from './outcomes.ts'
import type { ProducerIdAndEpoch } from './partition-queue.ts'
import { Producer } from './producer.ts'
import { describeQuotas, type EntityQuotas, type QuotaChanges, type QuotaEntity, setQuotas } from './quota-admin.ts'
import { deleteRecords, type RecordsToDelete } from './record-deletion.ts'
import { type ClientRules, clientRules } from './rules.ts'
import { securityProblem } from './security-fields.ts'
import { openServices, type Services } from './services.ts'
import { ShareConsumer } from './share/share-consumer.ts'
import { type ShareConsumerOptions, shareSettings } from './share/share-options.ts'
import {
  type ChangeOutcome,
  createPartitions,
  deleteTopics,
  describeTopicConfigs,
  setConfigs,
  type TopicConfigs,
} from './topic-changes.ts'
import type { EndOffset, TopicPartition } from './topic-partition.ts'
import type { AdminResult } from './trace.ts'
import {
  type ActiveProducer,
  abortTransaction,
  describeProducers,
  type HangingTransaction,
} from './transactions/partition-producers.ts'
import {
  describeTransaction,
  fenceProducer,
  listTransactions,
  type TransactionDescription,
  type TransactionFilter,
  type TransactionListing,
} from './transactions/transaction-admin.ts'
import type { TransactionalProducerOptions } from './transactions/transaction-options.ts'
import { TransactionalProducer } from './transactions/transactional-producer.ts'

/** Something that a client has created, and closes with itself. */
type Part = Producer | TransactionalProducer | Consumer | GroupConsumer | ShareConsumer

/** samsa's own Kafka client. It makes producers and consumers, and administers a cluster. */
export class Client {
  readonly #world: World
  readonly #settings: ClientSettings
  #producerSettings: ClientSettings
  #consumerSettings: ClientSettings
  readonly #rules: ClientRules
  /** Used for admin calls. */
  readonly #services: Services
  #parts: Part[] = []

  /**
   * Does not connect yet. A simulation can pass other `rules` to inject a bug. @throws {TypeError} for an unknown
   * option or a wrong type, as producers and consumers do.
   */
  constructor(world: World, given: ClientOptions, rules: ClientRules = clientRules) {
    const options = checkedOptions(given, 'the options object of a client', clientFields)
    const problem = securityProblem(options.security ?? {})
    if (problem !== undefined) throw new TypeError(problem)
    this.#world = world
    this.#rules = rules
    this.#settings = clientSettings(options)
    this.#producerSettings = clientSettings({ allowAutoCreateTopics: true, ...options })
    this.#consumerSettings = this.#settings
    this.#services = openServices(world, this.#settings, rules)
  }

  /** New connections with a client's settings, for modules that send requests of their own. The caller closes them. */
  static openServices(client: Client): Services {
    return openServices(client.#world, client.#settings, client.#rules)
  }

  /**
   * Makes the client's later producers, and its later consumers that read in place, reuse their large buffers. Otherwise the
   * garbage collector runs after every few dozen megabytes of records.
   */
  static reuseBuffers(client: Client, buffers: BufferPool): void {
    client.#producerSettings = { buffers, ...client.#producerSettings }
    client.#consumerSettings = { buffers, ...client.#consumerSettings }
  }

  /** A producer id for `producerAs`. */
  static newProducerId(client: Client): Promise<Outcome<number>> {
    return client.#traced(newProducerId(client.#services))
  }

  /** For services: creates a producer that fences those with the same producer id and a lower epoch. */
  static producerAs(client: Client, options: GivenIdentity & ProducerOptions): Producer {
    const producer = new Producer(openServices(client.#world, client.#producerSettings, client.#rules), options)
    client.#keep(producer)
    return producer
  }

  /** Creates a producer with its own connections. */
  producer(options: ProducerOptions = {}): Producer {
    const checked = checkedOptions(options, 'the options object of a producer', producerFields)
    const producer = new Producer(openServices(this.#world, this.#producerSettings, this.#rules), checked)
    this.#keep(producer)
    return producer
  }

  /** Creates a producer that writes records and a group's offsets atomically. It has its own connections. */
  transactionalProducer(options: TransactionalProducerOptions): TransactionalProducer {
    const producer = new TransactionalProducer(openServices(this.#world, this.#producerSettings, this.#rules), options)
    this.#keep(producer)
    return producer
  }

  /** Creates a consumer with its own connections. */
  consumer(options: ConsumerOptions = {}): Consumer {
    const checked = checkedOptions(options, 'the options object of a consumer', consumerFields)
    const consumer = new Consumer(openServices(this.#world, this.#consumerSettings, this.#rules), checked)
    this.#keep(consumer)
    return consumer
  }

  /** Creates a consumer that shares topics with the other members of its group. It has its own connections. */
  groupConsumer(given: GroupConsumerOptions): GroupConsumer {
    const options = checkedOptions(given, 'the options object of a group consumer', groupConsumerFields)
    const consumer = new Consumer(openServices(this.#world, this.#consumerSettings, this.#rules), options)
    const member = new GroupConsumer(openServices(this.#world, this.#settings, this.#rules), consumer, options)
    this.#keep(member)
    return member
  }

  /** Creates a member of a share group, which acknowledges records one by one. It has its own connections. */
  shareConsumer(options: ShareConsumerOptions): ShareConsumer {
    const settings = shareSettings(options)
    const services = Client.openServices(this)
    const forHeartbeats = openServices(this.#world, this.#settings, this.#rules, services.trace)
    const member = new ShareConsumer(services, forHeartbeats, settings)
    this.#keep(member)
    return member
  }

  /**
   * The start offsets, the end offsets, or the first offsets at or after a time (−1 if none), in request order. Fails
   * if any lookup fails. With `read_committed` the end is the last stable offset. @throws {TypeError} for an unknown option
   */
  offsets(
    partitions: readonly TopicPartition[],
    at: OffsetTarget['point'],
    options: ReadOptions = {},
  ): Promise<Outcome<readonly EndOffset[]>> {
    const { isolationLevel } = checkedOptions(options, 'the options object of offsets', readFields)
    return this.#traced(lookUpOffsets(this.#services, partitions, at, isolationLevel))
  }

  /** The consumer groups and share groups that the live brokers serve, sorted by name. Fails if one of them does not respond. */
  groups(): Promise<Outcome<readonly GroupListing[]>> {
    return this.#traced(listGroups(this.#services))
  }

  /** A group's members. An unknown group has the state `Dead` and no members. */
  describeGroup(groupId: string): Promise<Outcome<GroupDescription>> {
    return this.#traced(describeGroup(this.#services, groupId))
  }

  /**
   * All offsets that a group has committed. It waits for transactions that commit offsets of the group, unless
   * `requireStable` is false. @throws {TypeError} for an unknown option
   */
  committedOffsets(
    groupId: string,
    options: { readonly requireStable?: boolean } = {},
  ): Promise<Outcome<readonly CommittedOffset[]>> {
    const { requireStable } = checkedOptions(options, 'the options object of committedOffsets', {
      requireStable: 'true or false',
    })
    return this.#traced(committedOffsets(this.#services, groupId, requireStable))
  }

  /** Sets offsets of a group that has no members. */
  setCommittedOffsets(
    groupId: string,
    offsets: readonly CommittedOffset[],
  ): Promise<Outcome<readonly CommittedOffset[]>> {
    return this.#traced(setCommittedOffsets(this.#services, groupId, offsets))
  }

  /** The start offset and the lag of a share group, for each partition that it has begun to read. */
  shareGroupOffsets(groupId: string): Promise<Outcome<readonly ShareGroupOffset[]>> {
    return this.#traced(shareGroupOffsets(this.#services, groupId))
  }

  /** Sets start offsets of a share group that has no members, or does not exist yet. */
  setShareGroupOffsets(groupId: string, offsets: readonly EndOffset[]): Promise<Outcome<undefined>> {
    return this.#traced(setShareGroupOffsets(this.#services, groupId, offsets))
  }

  /** Deletes a group that has no members, and its committed offsets. */
  deleteGroup(groupId: string): Promise<Outcome<undefined>> {
    return this.#traced(deleteGroup(this.#services, groupId))
  }

  /**
   * Creates topics, with one outcome each, in order. Brokers may learn of a new topic slightly later.
   * @throws {TypeError} for an unknown option or a wrong type
   */
  createTopics(topics: readonly NewTopic[], options: CreateTopicsOptions = {}): Promise<TopicOutcome[]> {
    const checked = topics.map((topic) => checkedOptions(topic, 'a new topic', newTopicFields))
    return this.#traced(
      createTopics(
        this.#services,
        checked,
        checkedOptions(options, 'the options object of createTopics', createTopicsFields),
      ),
    )
  }

  /**
   * Describes all topics, or the named ones, from one broker's metadata. Fails if a named topic is unknown. Never
   * creates a topic.
   */
  describeTopics(names?: readonly string[]): Promise<Outcome<TopicDescription[]>> {
    return this.#traced(describeTopics(this.#services, names))
  }

  /** Deletes topics, with one outcome each, in order. Brokers may learn of the deletion slightly later. */
  deleteTopics(names: readonly string[]): Promise<ChangeOutcome[]> {
    return this.#traced(deleteTopics(this.#services, names))
  }

  /** Adds partitions to a topic until it has `count` of them. */
  createPartitions(name: string, count: number): Promise<ChangeOutcome> {
    return this.#traced(createPartitions(this.#services, name, count))
  }

  /** Atomically changes a topic's configuration, with Kafka's names. A null value restores the default. */
  setTopicConfigs(name: string, configs: Readonly<Record<string, string | null>>): Promise<ChangeOutcome> {
    return this.#traced(setConfigs(this.#services, 'topic', name, configs))
  }

  /** The same for a group, which need not exist yet. Brokers may learn of the change slightly later. */
  setGroupConfigs(groupId: string, configs: Readonly<Record<string, string | null>>): Promise<ChangeOutcome> {
    return this.#traced(setConfigs(this.#services, 'group', groupId, configs))
  }

  /** The configuration of each topic, from one broker's metadata. Fails if a topic is unknown. */
  describeTopicConfigs(names: readonly string[]): Promise<Outcome<TopicConfigs[]>> {
    return this.#traced(describeTopicConfigs(this.#services, names))
  }

  /**
   * Atomically changes the quotas of a user, a client id or both. Brokers may learn of the change slightly later.
   * @throws {TypeError} for an unknown field or a wrong type
   */
  setQuotas(entity: QuotaEntity, quotas: QuotaChanges): Promise<Outcome<undefined>> {
    return this.#traced(setQuotas(this.#services, entity, quotas))
  }

  /** All configured quotas, from one broker's metadata. */
  describeQuotas(): Promise<Outcome<readonly EntityQuotas[]>> {
    return this.#traced(describeQuotas(this.#services))
  }

  /**
   * Deletes a partition's records below an offset, and returns the new log start offset.
   * @throws {TypeError} for an unknown field, because a misspelt `below` would delete all records
   */
  deleteRecords(records: RecordsToDelete): Promise<Outcome<number>> {
    return this.#traced(
      deleteRecords(this.#services, checkedOptions(records, 'the argument of deleteRecords', recordsToDeleteFields)),
    )
  }

  /**
   * The transactional ids that match the filter, sorted by id. Fails if any broker does not respond.
   * @throws {TypeError} for an unknown field or a wrong type
   */
  transactions(filter: TransactionFilter = {}): Promise<Outcome<readonly TransactionListing[]>> {
    return this.#traced(listTransactions(this.#services, filter))
  }

  /** The state of a transactional id. Fails with TRANSACTIONAL_ID_NOT_FOUND if its coordinator does not know it. */
  describeTransaction(transactionalId: string): Promise<Outcome<TransactionDescription>> {
    return this.#traced(describeTransaction(this.#services, transactionalId))
  }

  /** Fences the producer of a known transactional id, and aborts its open transaction. Returns the new id and epoch. */
  fenceProducer(transactionalId: string): Promise<Outcome<ProducerIdAndEpoch>> {
    return this.#traced(fenceProducer(this.#services, transactionalId))
  }

  /** The idempotent and transactional producers that a partition's leader knows, sorted by producer id. */
  describeProducers(partition: TopicPartition): Promise<Outcome<readonly ActiveProducer[]>> {
    return this.#traced(describeProducers(this.#services, partition))
  }

  /**
   * Writes an abort marker to one partition, without the coordinator (KIP-664). Use it only for a hanging transaction, which
   * no coordinator knows: it would tear any other. `fenceProducer` aborts those safely.
   */
  abortTransaction(transaction: HangingTransaction): Promise<Outcome<undefined>> {
    return this.#traced(abortTransaction(this.#services, transaction))
  }

  /**
   * Creates the ACLs that do not exist yet. Brokers may learn of them slightly later.
   * @throws {TypeError} for a missing or unknown field, or a wrong type
   */
  createAcls(acls: readonly Acl[]): Promise<Outcome<undefined>> {
    return this.#traced(createAcls(this.#services, acls))
  }

  /** The ACLs that match the filter, from one broker's metadata. @throws {TypeError} for an unknown field or a wrong type */
  listAcls(filter: AclFilter = {}): Promise<Outcome<Required<Acl>[]>> {
    return this.#traced(listAcls(this.#services, filter))
  }

  /**
   * Deletes the ACLs that match the filter, and returns them. `{}` matches all. After a lost response, the retry finds fewer.
   * @throws {TypeError} for an unknown field, because a misspelt one would delete more than was meant
   */
  deleteAcls(filter: AclFilter): Promise<Outcome<Required<Acl>[]>> {
    return this.#traced(deleteAcls(this.#services, filter))
  }

  /** Closes all producers, consumers and connections. Pending calls fail with `CLOSED`. */
  close(): void {
    for (const part of this.#parts) part.close()
    this.#services.connections.close()
  }

  /** Keeps the part so that `close` can close it, and drops the parts that are already closed. */
  #keep(part: Part): void {
    this.#parts = this.#parts.filter((each) => !each.isClosed)
    this.#parts.push(part)
  }

  #traced<Result extends AdminResult>(result: Promise<Result>): Promise<Result> {
    this.#services.trace?.followAdminCall(result)
    return result
  }
}
