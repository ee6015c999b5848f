/**
 * The metadata image: this node's view of the cluster. It is updated in place from committed records only, so all nodes
 * have the same image at the same offset. Subscribers are notified of each update.
 *
 * `apply` adds a committed batch, and `reset` replaces everything with a snapshot. A metadata transaction (KIP-868) is
 * published atomically: its batches are held, and neither the image nor its offset changes until it ends. An aborted
 * transaction has no effect. If a record cannot be applied, the image is inconsistent and the node must stop
 * (`follow-quorum.ts`).
 */

import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import type { MetadataRecord, MetadataRecordInput } from '../../protocol/metadata-records/table.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
import type { CommittedRecords } from '../quorum/quorum.ts'
import type { SnapshotId } from '../quorum/snapshots/snapshot-id.ts'
import type { Acls } from './acl-table.ts'
import type { BrokerImage } from './broker-image.ts'
import { DeltaBuilder, type MetadataDelta, noListener } from './delta.ts'
import { type ControllerImage, MetadataState, type ReadyRecord, recordsOfState } from './metadata-state.ts'
import type { QuotaView } from './quota-table.ts'
import type { ScramCredentials } from './scram-table.ts'
import { deltaBetween } from './state-difference.ts'
import type { TopicImage } from './topic-table.ts'
import { isTransactionOpen, withoutTransactions } from './transactions.ts'

/** An immutable view of an image. */
export interface FrozenImage {
  /** The view contains exactly the records below this offset of the metadata log. */
  readonly endOffset: number
  /** The epoch of the last record, or 0 for an empty image. */
  readonly epoch: number
  readonly hash: string
  /** The records that rebuild the image. Applied to an empty image, they give the same hash. */
  records(): Generator<MetadataRecordInput>
}

export class MetadataImage {
  #state = new MetadataState()
  #endOffset = 0
  #epoch = 0
  /** The base offset of the next batch. It is past `#endOffset` while a transaction is open. */
  #nextOffset = 0
  /** The batches of the open transaction, prepared by `makeReady` but not applied. */
  #held: (readonly ReadyRecord[])[] = []
  readonly #listeners: ((delta: MetadataDelta) => void)[] = []

  /** The image contains all records below this offset. It is always a batch boundary outside a transaction. */
  get endOffset(): number {
    return this.#endOffset
  }

  /** Sixteen hexadecimal digits, equal on all nodes at equal `endOffset`. */
  get hash(): string {
    return this.#state.hash
  }

  /** Topics in the order of their creation. */
  topics(): Iterable<TopicImage> {
    return this.#state.topics.values()
  }

  topic(name: string): TopicImage | undefined {
    return this.#state.topics.byName(name)
  }

  topicById(id: Uuid): TopicImage | undefined {
    return this.#state.topics.byId(id)
  }

  /** Registered brokers, fenced or not. */
  brokers(): Iterable<BrokerImage> {
    return this.#state.brokers.values()
  }

  broker(id: number): BrokerImage | undefined {
    return this.#state.brokers.get(id)
  }

  get scramCredentials(): ScramCredentials {
    return this.#state.scramCredentials
  }

  controllers(): Iterable<ControllerImage> {
    return this.#state.controllers.values()
  }

  controller(id: number): ControllerImage | undefined {
    return this.#state.controllers.get(id)
  }

  /** Finalized feature levels by name. */
  features(): ReadonlyMap<string, number> {
    return new Map(Array.from(this.#state.features.values(), ({ name, featureLevel }) => [name, featureLevel]))
  }

  /** A resource's dynamic settings by name, which may be empty. `type` is Kafka's `ConfigResource.Type`. */
  settings(type: number, name: string): ReadonlyMap<string, string> {
    return this.#state.configs.get(type, name)
  }

  /** The client quotas. A snapshot replaces the table, so callers must not keep it. */
  get quotas(): QuotaView {
    return this.#state.quotas
  }

  /** Names of the resources of a type that have dynamic settings. */
  resourcesWithSettings(type: number): readonly string[] {
    return [...this.#state.configs.values()].filter((resource) => resource.type === type).map(({ name }) => name)
  }

  topicSettings(name: string): ReadonlyMap<string, string> {
    return this.settings(CONFIG_RESOURCE.topic, name)
  }

  /** The ACLs. Loading a snapshot replaces the object. */
  get acls(): Acls {
    return this.#state.acls
  }

  /** The first producer id that has not been allocated to a broker. */
  get nextProducerId(): number {
    return this.#state.nextProducerId
  }

  /** Calls the listener after each update, even one that changed nothing. Listeners are called in subscription order. */
  onPublished(listener: (delta: MetadataDelta) => void): void {
    this.#listeners.push(listener)
  }

  /**
   * Applies a committed batch and notifies the subscribers. `beforeRecord` is called before each record takes effect,
   * and can throw to make the apply fail. @throws {MetadataError} which leaves the image inconsistent.
   */
  apply(committed: CommittedRecords, beforeRecord?: (type: MetadataRecord['type']) => void): void {
    assert(committed.baseOffset === this.#nextOffset, 'the image follows the log without a gap')
    const isOpen = isTransactionOpen(committed.records, this.#held.length > 0)
    this.#nextOffset = committed.endOffset
    if (isOpen) {
      this.#held.push(committed.records.map((record) => this.#state.makeReady(record)))
      return
    }
    const batches = [...this.#held, committed.records]
    this.#held = []
    const builder = new DeltaBuilder()
    for (const record of withoutTransactions(batches)) {
      beforeRecord?.(record.type === 'ReadyPartition' ? 'PartitionRecord' : record.type)
      this.#state.apply(record, builder)
    }
    this.#publish(builder.delta(), committed)
  }

  /**
   * Replaces the image with a snapshot's state, and notifies the subscribers of the differences. The snapshot must not
   * end before the image does.
   */
  reset(state: MetadataState, id: SnapshotId): void {
    assert(id.endOffset >= this.#endOffset, 'an image never goes back')
    const delta = deltaBetween(this.#state, state)
    this.#state = state
    this.#held = []
    this.#nextOffset = id.endOffset
    this.#publish(delta, id)
  }

  /** Returns a view that later updates do not change. Costs one reference per topic, broker and resource. */
  freeze(): FrozenImage {
    const state = this.#state.freeze()
    const endOffset = this.#endOffset
    const epoch = this.#epoch
    return { endOffset, epoch, hash: state.hash, records: () => recordsOfState(state) }
  }

  /** Asserts what must hold between the offsets and the open transaction. */
  check(): void {
    assert(this.#endOffset <= this.#nextOffset, 'the image has only records that it was given')
    const isInTransaction = this.#held.length > 0
    assert(isInTransaction === this.#endOffset < this.#nextOffset, 'only a transaction keeps records out of the image')
  }

  #publish(delta: MetadataDelta, { endOffset, epoch }: SnapshotId): void {
    this.#endOffset = endOffset
    this.#epoch = epoch
    for (const listener of this.#listeners) listener(delta)
  }
}

/** Builds a state from the records of a snapshot, for `MetadataImage.reset`. */
export class SnapshotState {
  readonly state = new MetadataState()

  /** @throws {MetadataError} if a record contradicts earlier ones. */
  apply(records: readonly MetadataRecord[]): void {
    for (const record of records) this.state.apply(record, noListener)
  }
}
