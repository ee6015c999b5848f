/**
 * What the committed metadata records amount to: topics, partitions, registrations. Folded here anew, not with the code
 * of the broker's image, which is what is being judged.
 *
 * Records of a metadata transaction count once it ends (KIP-868): until then they are kept aside. Source: KIP-631.
 */

import { decodeMetadataRecord, type MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import { decodeRecords } from '../../../protocol/records.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { Batch } from '../../facts/batch.ts'
import { MetadataTransaction } from './metadata-transaction.ts'

export interface CommittedBroker {
  readonly incarnationId: Uuid
  readonly brokerEpoch: number
  readonly isFenced: boolean
  /** It was fenced by a decision of its own, not merely by registering anew. */
  readonly wasFencedByDecision: boolean
}

export interface CommittedPartition {
  readonly topicId: Uuid
  readonly index: number
  readonly replicas: readonly number[]
  /** Of the replicas, those that a reassignment is adding. */
  readonly adding: readonly number[]
  readonly isr: readonly number[]
  /** Replicas that may lead although they are not in sync (KIP-966). */
  readonly elr: readonly number[]
  readonly leader: number
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  /** Who led in each epoch since the first; −1 where nobody did. */
  readonly leaders: ReadonlyMap<number, number>
}

type PartitionChange = Extract<MetadataRecord, { readonly type: 'PartitionChangeRecord' }>

/** Kafka's numbers of the kinds of resources: topics, and brokers, of which the one without a name stands for all. */
export const RESOURCE_TOPIC = 2
export const RESOURCE_BROKER = 4

export const ELR_FEATURE = 'eligible.leader.replicas.version'

/** A topic as it was when what created it was complete. */
export interface CreatedTopic {
  readonly partitions: number
  readonly configs: ReadonlyMap<string, string>
}

export class ClusterState {
  readonly brokers = new Map<number, CommittedBroker>()
  /** By topic id and index: `id/0`. */
  readonly partitions = new Map<string, CommittedPartition>()
  /** Names of present topics, by id. */
  readonly topics = new Map<Uuid, string>()
  readonly #everIds = new Set<Uuid>()
  readonly #everNames = new Set<string>()
  readonly #configs = new Map<string, Map<string, string>>()
  /** Settings that all brokers have. */
  readonly #brokerConfigs = new Map<string, string>()
  readonly #features = new Map<string, number>()
  /** `topic/name=value` of every setting of a topic there ever was. */
  readonly #everSet = new Set<string>()
  readonly #created = new Map<Uuid, CreatedTopic>()
  #nextProducerId = 0
  #endOffset = 0
  readonly #transaction = new MetadataTransaction()

  /** Every record below this offset is taken in. */
  get endOffset(): number {
    return this.#endOffset
  }

  /** Whether records of a transaction are kept aside. */
  get isInTransaction(): boolean {
    return this.#transaction.isOpen
  }

  /** Whether a topic of this id was ever created. */
  wasEver(topicId: Uuid): boolean {
    return this.#everIds.has(topicId)
  }

  /** Whether a topic of this name was ever created. */
  wasEverNamed(name: string): boolean {
    return this.#everNames.has(name)
  }

  /** A topic as it was created, if it ever was. */
  createdAs(topicId: Uuid): CreatedTopic | undefined {
    return this.#created.get(topicId)
  }

  /** Whether a topic of this name ever had this value of a setting. */
  wasEverSet(topic: string, name: string, value: string): boolean {
    return this.#everSet.has(`${topic}/${name}=${value}`)
  }

  /** Whether a present topic has a partition of this number. */
  hasPartition(topicId: Uuid, index: number): boolean {
    return this.partitions.has(`${topicId}/${index}`)
  }

  /** Whether a present partition has a replica at the node. */
  hasReplica(topicId: Uuid, index: number, node: number): boolean {
    return this.partitions.get(`${topicId}/${index}`)?.replicas.includes(node) === true
  }

  /** Whether the feature of KIP-966 is on. */
  get tracksEligibleLeaders(): boolean {
    return (this.#features.get(ELR_FEATURE) ?? 0) > 0
  }

  /** What the cluster's brokers are all set to; undefined where nobody set it. */
  brokerConfig(name: string): string | undefined {
    return this.#brokerConfigs.get(name)
  }

  /** Producer ids below are given away. */
  get nextProducerId(): number {
    return this.#nextProducerId
  }

  /** The settings of a topic. */
  configsOf(topic: string): ReadonlyMap<string, string> {
    return this.#configs.get(topic) ?? new Map()
  }

  /** Takes in a committed batch; gives back the records that count from now on, in order. */
  apply({ header, bytes }: Batch): readonly MetadataRecord[] {
    this.#endOffset = header.lastOffset + 1
    if (header.isControl) return []
    const effective: MetadataRecord[] = []
    for (const { value } of decodeRecords(bytes, 0)) {
      effective.push(...this.#transaction.take(decodeMetadataRecord(value!)))
    }
    for (const record of effective) this.#fold(record)
    for (const record of effective) if (record.type === 'TopicRecord') this.#noteCreated(record.topicId, record.name)
    return effective
  }

  #fold(record: MetadataRecord): void {
    switch (record.type) {
      case 'TopicRecord':
        this.topics.set(record.topicId, record.name)
        this.#everIds.add(record.topicId)
        this.#everNames.add(record.name)
        return
      case 'RemoveTopicRecord':
        return this.#removeTopic(record.topicId)
      case 'PartitionRecord': {
        const { topicId, partitionId: index, replicas, isr, leader, leaderEpoch, partitionEpoch } = record
        this.partitions.set(`${topicId}/${index}`, {
          topicId,
          index,
          replicas,
          isr,
          leader,
          leaderEpoch,
          partitionEpoch,
          adding: record.addingReplicas,
          elr: record.eligibleLeaderReplicas ?? [],
          leaders: new Map([[leaderEpoch, leader]]),
        })
        return
      }
      case 'PartitionChangeRecord':
        return this.#changePartition(record)
      case 'ProducerIdsRecord':
        this.#nextProducerId = record.nextProducerId
        return
      case 'ConfigRecord':
        if (record.resourceType === RESOURCE_TOPIC) this.#setConfig(record.resourceName, record.name, record.value)
        else if (record.resourceType === RESOURCE_BROKER && record.resourceName === '')
          put(this.#brokerConfigs, record.name, record.value)
        return
      case 'FeatureLevelRecord':
        this.#features.set(record.name, record.featureLevel)
        return
      case 'ClearElrRecord':
        return this.#clearElr(record.topicName)
      default:
        return this.#foldBroker(record)
    }
  }

  #foldBroker(record: MetadataRecord): void {
    switch (record.type) {
      case 'RegisterBrokerRecord': {
        const { brokerId, incarnationId, brokerEpoch, fenced } = record
        this.brokers.set(brokerId, { incarnationId, brokerEpoch, isFenced: fenced, wasFencedByDecision: false })
        return
      }
      case 'UnregisterBrokerRecord':
        this.brokers.delete(record.brokerId)
        return
      case 'FenceBrokerRecord':
        return this.#setFenced(record.id, true)
      case 'UnfenceBrokerRecord':
        return this.#setFenced(record.id, false)
      case 'BrokerRegistrationChangeRecord':
        if (record.fenced !== 0) this.#setFenced(record.brokerId, record.fenced > 0)
        return
      default:
        return
    }
  }

  #noteCreated(topicId: Uuid, name: string): void {
    let partitions = 0
    while (this.hasPartition(topicId, partitions)) partitions++
    this.#created.set(topicId, { partitions, configs: new Map(this.configsOf(name)) })
  }

  #setFenced(id: number, isFenced: boolean): void {
    const broker = this.brokers.get(id)
    if (broker !== undefined) this.brokers.set(id, { ...broker, isFenced, wasFencedByDecision: isFenced })
  }

  #removeTopic(topicId: Uuid): void {
    const name = this.topics.get(topicId)
    this.topics.delete(topicId)
    if (name !== undefined) this.#configs.delete(name)
    for (const [key, partition] of this.partitions) if (partition.topicId === topicId) this.partitions.delete(key)
  }

  #changePartition(change: PartitionChange): void {
    const { topicId, partitionId, isr, leader, replicas, addingReplicas, eligibleLeaderReplicas } = change
    const key = `${topicId}/${partitionId}`
    const before = this.partitions.get(key)
    if (before === undefined) return
    const changed = {
      ...before,
      isr: isr ?? before.isr,
      replicas: replicas ?? before.replicas,
      adding: addingReplicas ?? before.adding,
      elr: eligibleLeaderReplicas ?? before.elr,
      partitionEpoch: before.partitionEpoch + 1,
    }
    const leaderEpoch = before.leaderEpoch + 1
    const leaders = leader === -2 ? before.leaders : new Map(before.leaders).set(leaderEpoch, leader)
    this.partitions.set(key, leader === -2 ? changed : { ...changed, leader, leaderEpoch, leaders })
  }

  /** Of one topic, or of all where none is named. */
  #clearElr(topicName: string): void {
    for (const [key, partition] of this.partitions) {
      const isMeant = topicName === '' || this.topics.get(partition.topicId) === topicName
      if (isMeant && partition.elr.length > 0) this.partitions.set(key, { ...partition, elr: [] })
    }
  }

  #setConfig(topic: string, name: string, value: string | null): void {
    let configs = this.#configs.get(topic)
    if (configs === undefined) {
      configs = new Map()
      this.#configs.set(topic, configs)
    }
    put(configs, name, value)
    if (value !== null) this.#everSet.add(`${topic}/${name}=${value}`)
  }
}

/** Null takes the value away. */
function put(values: Map<string, string>, name: string, value: string | null): void {
  if (value === null) values.delete(name)
  else values.set(name, value)
}
