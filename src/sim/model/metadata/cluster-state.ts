/**
 * The state that the metadata records describe: brokers, topics, partitions, settings and features. It shares no code with the
 * broker's image, which is under test.
 *
 * The records of a metadata transaction take effect when it ends (KIP-868). Source: KIP-631.
 */

import { CONFIG_RESOURCE, NO_LEADER_CHANGE } from '../../../protocol/constants.ts'
import { decodeMetadataRecord, type MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import { decodeRecords } from '../../../protocol/records.ts'
import { FULL_DIRECTORY, LOST_DIRECTORY, type Uuid } from '../../../protocol/uuid.ts'
import type { Batch } from '../../facts/batch.ts'
import { noSecurity, securityAfter } from '../security/security-state.ts'

export interface CommittedBroker {
  readonly incarnationId: Uuid
  readonly brokerEpoch: number
  readonly isFenced: boolean
  readonly isShuttingDown: boolean
  readonly rack: string | null
  readonly directories: readonly Uuid[]
  readonly endpoints: RecordOf<'RegisterBrokerRecord'>['endPoints']
  /** The last offset of the batch with its latest registration. */
  readonly registeredAt: number
}

export interface CommittedPartition {
  readonly topicId: Uuid
  readonly index: number
  readonly replicas: readonly number[]
  /** The log directory of each replica. */
  readonly directories: readonly Uuid[]
  /** The replicas that a reassignment is adding, and those that it will remove. */
  readonly adding: readonly number[]
  readonly removing: readonly number[]
  readonly isr: readonly number[]
  /** The replicas that may lead although they are not in sync (KIP-966). */
  readonly elr: readonly number[]
  /** The last leader, while there is none. */
  readonly lastKnownElr: readonly number[]
  /** −1 if there is none. */
  readonly leader: number
  /** The leader was elected uncleanly, and has not changed the ISR since (KIP-704). */
  readonly isRecovering: boolean
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  /** The leader of each epoch so far. */
  readonly leaders: ReadonlyMap<number, number>
}

/** Whether a replica other than this one is in sync or eligible to lead. */
export function hasOtherCandidate(partition: CommittedPartition | undefined, id: number): boolean {
  const { isr = [], elr = [] } = partition ?? {}
  return [...isr, ...elr].some((other) => other !== id)
}

/** Whether a broker has taken its replica out of service, by assigning it to the directory of lost replicas (KIP-858). */
export function isWithdrawn({ replicas, directories }: CommittedPartition, id: number): boolean {
  return directories[replicas.indexOf(id)] === LOST_DIRECTORY
}

/** Whether a broker has reported that its disk has no room for the partition's new records. */
export function isReportedFull({ replicas, directories }: CommittedPartition, id: number): boolean {
  return directories[replicas.indexOf(id)] === FULL_DIRECTORY
}

export type RecordOf<Type extends MetadataRecord['type']> = Extract<MetadataRecord, { readonly type: Type }>

export const ELR_FEATURE = 'eligible.leader.replicas.version'
export const MIN_IN_SYNC = 'min.insync.replicas'

export class ClusterState {
  readonly brokers: Map<number, CommittedBroker>
  /** By topic id and index: `id/0`. */
  readonly partitions: Map<string, CommittedPartition>
  /** The names of the existing topics, by id. */
  readonly topics: Map<Uuid, string>
  readonly features: Map<string, number>
  /** The controllers that have registered (KIP-919). */
  controllers: readonly number[] = []
  security = noSecurity
  /** All producer ids below are allocated. */
  nextProducerId = 0
  /** All records below this offset are applied. */
  endOffset = 0
  /** The last change of `min.insync.replicas` on any resource is at this offset or later. */
  minInSyncChangedFrom = -1
  /** The offset of the first batch whose records have not taken effect: where the open transaction began, or else the end. */
  effectiveEnd = 0
  readonly #configs: Map<string, ReadonlyMap<string, string>>
  /** The records of the open transaction. */
  #held: MetadataRecord[] | undefined

  /** An empty state, or a copy that changes independently of the original. */
  constructor(original?: ClusterState) {
    Object.assign(this, original)
    this.brokers = new Map(original?.brokers)
    this.partitions = new Map(original?.partitions)
    this.topics = new Map(original?.topics)
    this.features = new Map(original?.features)
    this.#configs = new Map(original === undefined ? [] : original.#configs)
    if (original !== undefined) this.#held = original.#held?.slice()
  }

  get isInTransaction(): boolean {
    return this.#held !== undefined
  }

  get tracksEligibleLeaders(): boolean {
    return (this.features.get(ELR_FEATURE) ?? 0) > 0
  }

  topicId(name: string): Uuid | undefined {
    for (const [id, each] of this.topics) if (each === name) return id
    return undefined
  }

  partition(topicId: string | undefined, index: number): CommittedPartition | undefined {
    return this.partitions.get(`${topicId}/${index}`)
  }

  partitionsOf(topicId: Uuid | undefined): readonly CommittedPartition[] {
    return [...this.partitions.values()].filter((partition) => partition.topicId === topicId)
  }

  /** The name of a partition's directories: `orders-0`. */
  nameOf({ topicId, index }: CommittedPartition): string {
    return `${this.topics.get(topicId) ?? topicId}-${index}`
  }

  /** The dynamic settings of a resource. Default: of a topic. */
  configsOf(name: string, resourceType: number = CONFIG_RESOURCE.topic): ReadonlyMap<string, string> {
    return this.#configs.get(`${resourceType}/${name}`) ?? new Map()
  }

  /** The names of the resources of a type that have dynamic settings. */
  configured(resourceType: number): readonly string[] {
    const prefix = `${resourceType}/`
    return [...this.#configs].flatMap(([key, { size }]) =>
      size > 0 && key.startsWith(prefix) ? key.slice(prefix.length) : [],
    )
  }

  /** Whether a broker is registered, unfenced and not shutting down, as leaders and new members of an ISR must be. */
  isActive(id: number): boolean {
    const broker = this.brokers.get(id)
    return broker !== undefined && !broker.isFenced && !broker.isShuttingDown
  }

  /** Whether a replica's broker is active and still has the replica's directory (KIP-858). */
  isAvailable({ replicas, directories }: CommittedPartition, id: number): boolean {
    const directory = directories[replicas.indexOf(id)]
    return this.isActive(id) && [FULL_DIRECTORY, ...this.brokers.get(id)!.directories].includes(directory!)
  }

  /** Applies the next batch, and returns the records that take effect with it. */
  apply({ header, bytes }: Batch): readonly MetadataRecord[] {
    const values = header.isControl ? [] : decodeRecords(bytes, 0)
    const records = values.flatMap(({ value }) => this.#take(decodeMetadataRecord(value!)))
    this.endOffset = header.lastOffset + 1
    for (const record of records) this.#applyRecord(record)
    if (!this.isInTransaction) this.effectiveEnd = this.endOffset
    return records
  }

  #take(record: MetadataRecord): readonly MetadataRecord[] {
    const held = this.#held
    if (record.type === 'BeginTransactionRecord') this.#held = []
    else if (record.type === 'EndTransactionRecord' || record.type === 'AbortTransactionRecord') this.#held = undefined
    else if (held === undefined) return [record]
    else held.push(record)
    return record.type === 'EndTransactionRecord' ? (held ?? []) : []
  }

  #applyRecord(record: MetadataRecord): void {
    switch (record.type) {
      case 'TopicRecord':
        return void this.topics.set(record.topicId, record.name)
      case 'RemoveTopicRecord':
        this.#configs.delete(`${CONFIG_RESOURCE.topic}/${this.topics.get(record.topicId)}`)
        this.topics.delete(record.topicId)
        for (const { index } of this.partitionsOf(record.topicId)) this.partitions.delete(`${record.topicId}/${index}`)
        return
      case 'PartitionRecord':
        return this.#put(createdPartition(record))
      case 'PartitionChangeRecord': {
        const before = this.partition(record.topicId, record.partitionId)
        return before === undefined ? undefined : this.#put(changedPartition(before, record))
      }
      case 'ClearElrRecord':
        return this.#clearElr(record.topicName)
      case 'ProducerIdsRecord':
        this.nextProducerId = record.nextProducerId
        return
      case 'RegisterControllerRecord':
        this.controllers = [...new Set([...this.controllers, record.controllerId])]
        return
      case 'UnregisterControllerRecord':
        this.controllers = this.controllers.filter((id) => id !== record.controllerId)
        return
      case 'ConfigRecord':
        this.security = securityAfter(this.security, record)
        return this.#setConfig(record)
      case 'FeatureLevelRecord':
        return void this.features.set(record.name, record.featureLevel)
      case 'RegisterBrokerRecord':
        return void this.brokers.set(record.brokerId, registeredBroker(record, this.endOffset - 1))
      case 'UnregisterBrokerRecord':
        return void this.brokers.delete(record.brokerId)
      case 'BrokerRegistrationChangeRecord': {
        const broker = this.brokers.get(record.brokerId)
        if (broker === undefined) return
        const isFenced = record.fenced === 0 ? broker.isFenced : record.fenced > 0
        const isShuttingDown = broker.isShuttingDown || record.inControlledShutdown > 0
        return void this.brokers.set(record.brokerId, { ...broker, isFenced, isShuttingDown })
      }
      default:
        this.security = securityAfter(this.security, record)
    }
  }

  #put(partition: CommittedPartition): void {
    this.partitions.set(`${partition.topicId}/${partition.index}`, partition)
  }

  /** The empty name means all topics. */
  #clearElr(topicName: string): void {
    for (const partition of this.partitions.values()) {
      if (topicName !== '' && this.topics.get(partition.topicId) !== topicName) continue
      if (partition.elr.length + partition.lastKnownElr.length === 0) continue
      this.#put({ ...partition, elr: [], lastKnownElr: [], partitionEpoch: partition.partitionEpoch + 1 })
    }
  }

  #setConfig({ resourceType, resourceName, name, value }: RecordOf<'ConfigRecord'>): void {
    const configs = new Map(this.configsOf(resourceName, resourceType))
    if (value === null) configs.delete(name)
    else configs.set(name, value)
    this.#configs.set(`${resourceType}/${resourceName}`, configs)
    if (name === MIN_IN_SYNC) this.minInSyncChangedFrom = this.effectiveEnd
  }
}

function registeredBroker(record: RecordOf<'RegisterBrokerRecord'>, registeredAt: number): CommittedBroker {
  const { incarnationId, brokerEpoch, rack, logDirs: directories, endPoints: endpoints } = record
  const { fenced: isFenced, inControlledShutdown: isShuttingDown } = record
  return { incarnationId, brokerEpoch, rack, directories, endpoints, registeredAt, isFenced, isShuttingDown }
}

function createdPartition(record: RecordOf<'PartitionRecord'>): CommittedPartition {
  const { topicId, partitionId: index, replicas, directories, isr, leader, leaderEpoch, partitionEpoch } = record
  return {
    topicId,
    index,
    replicas,
    directories,
    isr,
    leader,
    leaderEpoch,
    partitionEpoch,
    adding: record.addingReplicas,
    removing: record.removingReplicas,
    elr: record.eligibleLeaderReplicas ?? [],
    lastKnownElr: record.lastKnownElr ?? [],
    isRecovering: record.leaderRecoveryState === 1,
    leaders: new Map([[leaderEpoch, leader]]),
  }
}

function changedPartition(before: CommittedPartition, change: RecordOf<'PartitionChangeRecord'>): CommittedPartition {
  const changed = {
    ...before,
    replicas: change.replicas ?? before.replicas,
    directories: change.directories ?? before.directories,
    adding: change.addingReplicas ?? before.adding,
    removing: change.removingReplicas ?? before.removing,
    isr: change.isr ?? before.isr,
    elr: change.eligibleLeaderReplicas ?? before.elr,
    lastKnownElr: change.lastKnownElr ?? before.lastKnownElr,
    isRecovering: change.leaderRecoveryState < 0 ? before.isRecovering : change.leaderRecoveryState === 1,
    partitionEpoch: before.partitionEpoch + 1,
  }
  if (change.leader === NO_LEADER_CHANGE) return changed
  const leader = change.leader
  const leaderEpoch = before.leaderEpoch + 1
  return { ...changed, leader, leaderEpoch, leaders: new Map(before.leaders).set(leaderEpoch, leader) }
}
