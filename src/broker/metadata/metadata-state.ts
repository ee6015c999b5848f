/**
 * The state that results from applying metadata records. Both the image and the controller use it.
 *
 * Each record is applied completely or refused. Every type and version that the protocol decodes is handled, including
 * those of delegation tokens, which are not supported, so that snapshots lose nothing. With an undo log,
 * every change can be rolled back. Offsets, transactions and subscribers are in `image.ts`. Source: Kafka's
 * `MetadataDelta` and its images; KIP-631.
 */

import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import type { MetadataRecord, MetadataRecordInput } from '../../protocol/metadata-records/table.ts'
import type { UndoLog } from '../timeline/undo-log.ts'
import { AclTable } from './acl-table.ts'
import { type BrokerImage, brokerOf, changedBroker } from './broker-image.ts'
import { ConfigTable, type ResourceSettings, recordsOfResource } from './config-table.ts'
import type { ChangeListener } from './delta.ts'
import { Digest } from './digest.ts'
import { found, MetadataError } from './metadata-error.ts'
import { changedPartition, partitionOf, withoutElr } from './partition-image.ts'
import { type EntityQuotas, QuotaTable, recordsOfQuotas } from './quota-table.ts'
import { RecordTable } from './record-table.ts'
import { ScramTable } from './scram-table.ts'
import { type ReadyPartition, recordsOfTopic, type TopicImage, TopicTable } from './topic-table.ts'

type RecordOf<T extends MetadataRecord['type']> = Extract<MetadataRecord, { readonly type: T }>

/** A controller's registration. */
export type ControllerImage = RecordOf<'RegisterControllerRecord'>

/** A record, or its prepared form from `makeReady`. */
export type ReadyRecord = MetadataRecord | ReadyPartition

export class MetadataState {
  readonly #digest = new Digest()
  readonly topics: TopicTable
  readonly configs: ConfigTable
  readonly quotas: QuotaTable
  readonly acls: AclTable
  readonly features: RecordTable<string, RecordOf<'FeatureLevelRecord'>>
  readonly brokers: RecordTable<number, BrokerImage>
  readonly controllers: RecordTable<number, ControllerImage>
  readonly scramCredentials: ScramTable
  readonly producerIds: RecordTable<'next', RecordOf<'ProducerIdsRecord'>>
  /** By token id. They are only kept for snapshots. */
  readonly delegationTokens: RecordTable<string, RecordOf<'DelegationTokenRecord'>>

  /** Changes are recorded in `undo`. Without it, they cannot be rolled back. */
  constructor(undo?: UndoLog) {
    this.topics = new TopicTable(this.#digest, undo)
    this.configs = new ConfigTable(this.#digest, undo)
    this.quotas = new QuotaTable(this.#digest, undo)
    this.acls = new AclTable(this.#digest, undo)
    this.features = new RecordTable(this.#digest, undo)
    this.brokers = new RecordTable(this.#digest, undo)
    this.controllers = new RecordTable(this.#digest, undo)
    this.scramCredentials = new ScramTable(this.#digest, undo)
    this.producerIds = new RecordTable(this.#digest, undo)
    this.delegationTokens = new RecordTable(this.#digest, undo)
  }

  /** Equal for equal states, whatever the order of their changes; see `Digest`. */
  get hash(): string {
    return this.#digest.value
  }

  /** The first producer id that has not been allocated to a broker. */
  get nextProducerId(): number {
    return this.producerIds.get('next')?.nextProducerId ?? 0
  }

  /**
   * Prepares a record without changing the state. This keeps the end of a transaction with many partitions short, when
   * all its records are applied in one step.
   */
  makeReady(record: MetadataRecord): ReadyRecord {
    return record.type === 'PartitionRecord' ? this.topics.makeReady(partitionOf(record)) : record
  }

  /** Applies a record and reports its changes. @throws {MetadataError} if it contradicts earlier records. */
  apply(record: ReadyRecord, listener: ChangeListener): void {
    switch (record.type) {
      case 'TopicRecord':
        return listener.topicCreated(this.topics.create(record.name, record.topicId))
      case 'RemoveTopicRecord':
        return this.#removeTopic(record, listener)
      case 'PartitionRecord':
        return this.#put(this.topics.makeReady(partitionOf(record)), listener)
      case 'ReadyPartition':
        return this.#put(record, listener)
      case 'PartitionChangeRecord':
        return this.#changePartition(record, listener)
      case 'ClearElrRecord':
        return this.#clearElr(record, listener)
      case 'ConfigRecord':
        this.configs.set(record.resourceType, record.resourceName, record.name, record.value)
        return listener.configChanged(record.resourceType, record.resourceName)
      case 'ClientQuotaRecord':
        return this.quotas.set(record.entity, record.key, record.remove ? undefined : record.value)
      case 'FeatureLevelRecord':
        if (record.featureLevel === 0) this.features.delete(record.name)
        else this.features.set(record.name, record)
        return listener.featureChanged(record.name)
      case 'AccessControlEntryRecord':
        return this.acls.set(record)
      case 'RemoveAccessControlEntryRecord':
        if (this.acls.delete(record.id)) return
        throw new MetadataError(`the ACL ${record.id} is removed but does not exist`)
      case 'ProducerIdsRecord':
        return this.#allocateProducerIds(record)
      case 'UserScramCredentialRecord':
        return this.scramCredentials.set(record)
      case 'RemoveUserScramCredentialRecord':
        return this.scramCredentials.delete(record.name, record.mechanism)
      case 'RegisterControllerRecord':
        this.controllers.set(record.controllerId, record)
        return listener.controllerChanged(record.controllerId)
      case 'UnregisterControllerRecord':
        this.controllers.delete(record.controllerId)
        return listener.controllerChanged(record.controllerId)
      case 'RegisterBrokerRecord':
      case 'UnregisterBrokerRecord':
      case 'FenceBrokerRecord':
      case 'UnfenceBrokerRecord':
      case 'BrokerRegistrationChangeRecord':
        return this.#applyToBroker(record)
      case 'BeginTransactionRecord':
      case 'EndTransactionRecord':
      case 'AbortTransactionRecord':
        throw new MetadataError(`a ${record.type} is not allowed here (snapshots cannot contain transactions)`)
      case 'NoOpRecord':
      case 'ZkMigrationStateRecord':
        return
      case 'DelegationTokenRecord':
        return this.delegationTokens.set(record.tokenId, record)
      default:
        // The compiler checks that no other type remains.
        this.delegationTokens.delete((record satisfies RecordOf<'RemoveDelegationTokenRecord'>).tokenId)
    }
  }

  /** Returns an immutable view. Costs one reference per entity, not counting partitions. */
  freeze(): FrozenState {
    return {
      hash: this.hash,
      features: [...this.features.values()],
      brokers: [...this.brokers.values()],
      controllers: [...this.controllers.values()],
      topics: this.topics.freeze(),
      configs: [...this.configs.values()],
      quotas: [...this.quotas.values()],
      rest: [
        ...this.producerIds.values(),
        ...this.acls.values(),
        ...this.scramCredentials.values(),
        ...this.delegationTokens.values(),
      ],
    }
  }

  #removeTopic(record: RecordOf<'RemoveTopicRecord'>, listener: ChangeListener): void {
    const topic = this.topics.remove(record.topicId)
    this.configs.remove(CONFIG_RESOURCE.topic, topic.name)
    listener.configForgotten(CONFIG_RESOURCE.topic, topic.name)
    listener.topicRemoved(topic)
  }

  #changePartition(record: RecordOf<'PartitionChangeRecord'>, listener: ChangeListener): void {
    const { topicId, partitionId } = record
    const topic = found(this.topics.byId(topicId), `a partition belongs to a topic that does not exist (${topicId})`)
    const missing = `partition ${partitionId} of topic ${topic.name} is changed but does not exist`
    const changing = found(topic.partitions[partitionId], missing)
    this.#put(this.topics.makeReady(changedPartition(changing, record)), listener)
  }

  #put(ready: ReadyPartition, listener: ChangeListener): void {
    const before = this.topics.put(ready)
    const { topicId, index } = ready.partition
    listener.partitionChanged(this.topics.byId(topicId)!, index, before)
  }

  #clearElr({ topicName }: RecordOf<'ClearElrRecord'>, listener: ChangeListener): void {
    const topics =
      topicName === ''
        ? this.topics.values()
        : [found(this.topics.byName(topicName), `the ELR is cleared for topic ${topicName}, which does not exist`)]
    for (const topic of topics) {
      for (const partition of topic.partitions) {
        const cleared = withoutElr(partition)
        if (cleared !== partition) this.#put(this.topics.makeReady(cleared), listener)
      }
    }
  }

  #applyToBroker(record: BrokerRecord): void {
    const id = 'brokerId' in record ? record.brokerId : record.id
    if (record.type === 'RegisterBrokerRecord') return this.brokers.set(id, brokerOf(record))
    const epoch = 'brokerEpoch' in record ? record.brokerEpoch : record.epoch
    const broker = found(this.brokers.get(id), `${record.type} of broker ${id}, which is not registered`)
    if (broker.brokerEpoch !== epoch) {
      throw new MetadataError(
        `${record.type} of broker ${id} has epoch ${epoch}, but the broker's epoch is ${broker.brokerEpoch}`,
      )
    }
    if (record.type === 'UnregisterBrokerRecord') this.brokers.delete(id)
    else this.brokers.set(id, changedBroker(broker, record))
  }

  #allocateProducerIds(record: RecordOf<'ProducerIdsRecord'>): void {
    const { nextProducerId } = record
    if (nextProducerId <= this.nextProducerId) {
      throw new MetadataError(`producer ids below ${nextProducerId} are allocated twice`)
    }
    this.producerIds.set('next', record)
  }
}

type BrokerRecord = RecordOf<
  | 'RegisterBrokerRecord'
  | 'UnregisterBrokerRecord'
  | 'FenceBrokerRecord'
  | 'UnfenceBrokerRecord'
  | 'BrokerRegistrationChangeRecord'
>

/** An immutable view of a state. */
export interface FrozenState {
  readonly hash: string
  readonly features: readonly RecordOf<'FeatureLevelRecord'>[]
  readonly brokers: readonly MetadataRecord[]
  readonly controllers: readonly MetadataRecord[]
  readonly topics: readonly TopicImage[]
  readonly configs: readonly ResourceSettings[]
  readonly quotas: readonly EntityQuotas[]
  readonly rest: readonly MetadataRecord[]
}

/**
 * The records that rebuild a state, in the order of Kafka's snapshots: `metadata.version`, then other features, then
 * the rest.
 */
export function* recordsOfState(state: FrozenState): Generator<MetadataRecordInput> {
  yield* state.features.filter(({ name }) => name === 'metadata.version')
  yield* state.features.filter(({ name }) => name !== 'metadata.version')
  yield* state.brokers
  yield* state.controllers
  for (const topic of state.topics) yield* recordsOfTopic(topic)
  for (const resource of state.configs) yield* recordsOfResource(resource)
  for (const entity of state.quotas) yield* recordsOfQuotas(entity)
  yield* state.rest
}
