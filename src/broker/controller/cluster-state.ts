/**
 * The controller's view of the cluster: the metadata state that every node has (`../metadata/metadata-state.ts`), plus
 * indexes that only the controller needs.
 *
 * The active controller applies records when it appends them, and a standby when they are committed. Uncommitted
 * records can be reverted. Records inside a metadata transaction (KIP-868) take effect here immediately, and
 * AbortTransaction undoes them. Broker sessions are kept separately, because they end with the term.
 */

import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
import type { Acls } from '../metadata/acl-table.ts'
import type { BrokerImage } from '../metadata/broker-image.ts'
import type { ResourceSettings } from '../metadata/config-table.ts'
import { noListener } from '../metadata/delta.ts'
import { ELIGIBLE_LEADER_REPLICAS, refuseUnsupported } from '../metadata/features.ts'
import { MetadataError } from '../metadata/metadata-error.ts'
import { type ControllerImage, MetadataState } from '../metadata/metadata-state.ts'
import type { PartitionImage } from '../metadata/partition-image.ts'
import type { QuotaView } from '../metadata/quota-table.ts'
import type { ScramCredentials } from '../metadata/scram-table.ts'
import type { TopicImage } from '../metadata/topic-table.ts'
import { TimelineMap } from '../timeline/timeline-map.ts'
import { UndoLog } from '../timeline/undo-log.ts'
import { RecordTransactions } from './record-transactions.ts'
import { collisionKey } from './topic-name.ts'

export class ClusterState {
  readonly #undo = new UndoLog()
  readonly #metadata = new MetadataState(this.#undo)
  readonly #transactions = new RecordTransactions(this.#undo)
  /** The offset of each broker's latest registration. */
  readonly #registrationOffsets = new TimelineMap<number, number>(this.#undo)
  /** The offset of the last change of `min.insync.replicas`, on any resource. */
  readonly #minInSync = new TimelineMap<'changed-at', number>(this.#undo)
  /** The brokers that were unfenced when the latest transaction began. */
  readonly #unfenced = new TimelineMap<'at-begin', readonly number[]>(this.#undo)
  /** Topic names by their collision key. */
  readonly #collisions = new TimelineMap<string, readonly string[]>(this.#undo)

  /** Equals the image's hash if both have applied the same records and no transaction is open. */
  get hash(): string {
    return this.#metadata.hash
  }

  broker(brokerId: number): BrokerImage | undefined {
    return this.#metadata.brokers.get(brokerId)
  }

  /** The registered brokers, in no particular order. */
  brokers(): Iterable<BrokerImage> {
    return this.#metadata.brokers.values()
  }

  /** The offset of a registered broker's latest registration. A broker that has applied it is caught up. */
  registrationOffset(brokerId: number): number {
    return this.#registrationOffsets.get(brokerId) ?? -1
  }

  /** Whether a broker is fenced, and would still be if the open transaction were aborted. */
  staysFenced(brokerId: number): boolean {
    if (this.isInTransaction && this.#unfenced.get('at-begin')?.includes(brokerId)) return false
    return this.broker(brokerId)?.fenced === true
  }

  get scramCredentials(): ScramCredentials {
    return this.#metadata.scramCredentials
  }

  controllers(): Iterable<ControllerImage> {
    return this.#metadata.controllers.values()
  }

  topic(id: Uuid): TopicImage | undefined {
    return this.#metadata.topics.byId(id)
  }

  topicNamed(name: string): TopicImage | undefined {
    return this.#metadata.topics.byName(name)
  }

  topics(): Iterable<TopicImage> {
    return this.#metadata.topics.values()
  }

  /** An existing topic name that equals this one or differs only in `.` and `_`. */
  topicLike(name: string): string | undefined {
    return this.#alike(name).find((other) => collisionKey(other) === collisionKey(name))
  }

  /** An existing topic name that equals this one or differs only in case. */
  topicInAnyCase(name: string): string | undefined {
    return this.#alike(name).find((other) => other.toLowerCase() === name.toLowerCase())
  }

  /** The topics with the same `indexKey`. */
  #alike(name: string): readonly string[] {
    return this.#collisions.get(indexKey(name)) ?? []
  }

  partition(topicId: Uuid, index: number): PartitionImage | undefined {
    return this.topic(topicId)?.partitions[index]
  }

  *partitions(): Generator<PartitionImage> {
    for (const { partitions } of this.topics()) yield* partitions
  }

  /** The config overrides of a resource. Empty if it has none. */
  configs(resourceType: number, resourceName: string): ReadonlyMap<string, string> {
    return this.#metadata.configs.get(resourceType, resourceName)
  }

  get quotas(): QuotaView {
    return this.#metadata.quotas
  }

  /** The offset of the last change of `min.insync.replicas` on any resource, or −1. */
  get minInSyncChangedAt(): number {
    return this.#minInSync.get('changed-at') ?? -1
  }

  /** The dynamic broker configs. The empty name holds the cluster-wide defaults. */
  *brokerSettings(): Generator<ResourceSettings> {
    for (const resource of this.#metadata.configs.values()) if (resource.type === CONFIG_RESOURCE.broker) yield resource
  }

  /** The finalized feature levels, without disabled features. */
  *features(): Generator<readonly [name: string, level: number]> {
    for (const { name, featureLevel } of this.#metadata.features.values()) yield [name, featureLevel]
  }

  /** 0 if the feature is disabled. */
  featureLevel(name: string): number {
    return this.#metadata.features.get(name)?.featureLevel ?? 0
  }

  /** Whether eligible leader replicas (KIP-966) are enabled. */
  get tracksEligible(): boolean {
    return this.featureLevel(ELIGIBLE_LEADER_REPLICAS) > 0
  }

  get acls(): Acls {
    return this.#metadata.acls
  }

  /** The first unallocated producer id. */
  get nextProducerId(): number {
    return this.#metadata.nextProducerId
  }

  /** Whether a metadata transaction is open. */
  get isInTransaction(): boolean {
    return this.#transactions.openSince !== undefined
  }

  /** Makes everything up to and including `offset` permanent. */
  commitTo(offset: number): void {
    this.#undo.commitTo(this.#transactions.commit(offset))
  }

  /** Reverts the records applied after `offset`. */
  revertTo(offset: number): void {
    this.#undo.revertTo(offset)
  }

  /**
   * Applies the record at `offset`. Offsets must increase.
   * @throws {MetadataError} if the record is inconsistent with the state, which is then undefined.
   */
  apply(record: MetadataRecord, offset: number): void {
    this.#undo.begin(offset)
    switch (record.type) {
      case 'BeginTransactionRecord':
      case 'EndTransactionRecord':
      case 'AbortTransactionRecord':
        return this.#applyToTransaction(record.type, offset)
      case 'RegisterBrokerRecord':
        this.#registrationOffsets.set(record.brokerId, offset)
        break
      case 'UnregisterBrokerRecord':
        this.#registrationOffsets.delete(record.brokerId)
        break
      case 'TopicRecord':
        this.#collisions.set(indexKey(record.name), [...this.#alike(record.name), record.name])
        break
      case 'RemoveTopicRecord':
        this.#forgetName(this.topic(record.topicId)?.name ?? '')
        break
      case 'ConfigRecord':
        if (record.name === 'min.insync.replicas') this.#minInSync.set('changed-at', offset)
        break
      case 'FeatureLevelRecord':
        refuseUnsupported(record)
    }
    this.#metadata.apply(record, noListener)
  }

  /** Asserts that the indexes agree with the metadata. `isCommitted` says whether all applied records are committed. */
  check(isCommitted: boolean): void {
    assert(!isCommitted || this.isInTransaction || this.#undo.isEmpty, 'a committed change keeps no undo action')
    const brokers = [...this.brokers()]
    const topics = [...this.topics()]
    const registrations = [...this.#registrationOffsets.values()].length
    assert(registrations === brokers.length, 'exactly the registered brokers have the offset of a registration')
    const alike = [...this.#collisions.values()]
    assert(
      alike.every(({ length }) => length > 0),
      'a collision key is removed with its last topic',
    )
    const isIndexed =
      alike.flat().length === topics.length && topics.every(({ name }) => this.#alike(name).includes(name))
    assert(isIndexed, 'exactly the existing topics have a collision key')
  }

  #forgetName(name: string): void {
    const others = this.#alike(name).filter((each) => each !== name)
    if (others.length === 0) this.#collisions.delete(indexKey(name))
    else this.#collisions.set(indexKey(name), others)
  }

  #applyToTransaction(type: `${'Begin' | 'End' | 'Abort'}TransactionRecord`, offset: number): void {
    const begin = this.#transactions.openSince
    if (type === 'BeginTransactionRecord') {
      if (begin !== undefined) throw new MetadataError('a transaction begins while one is open')
      const unfenced = [...this.brokers()].flatMap(({ brokerId, fenced }) => (fenced ? [] : brokerId))
      this.#unfenced.set('at-begin', unfenced)
      return this.#transactions.begin(offset)
    }
    if (begin === undefined) throw new MetadataError('a transaction ends while none is open')
    if (type === 'AbortTransactionRecord') this.#undo.undoFrom(begin)
    this.#transactions.end(offset, begin)
  }
}

/** All names that can collide in any way have the same key. */
function indexKey(name: string): string {
  return collisionKey(name).toLowerCase()
}
