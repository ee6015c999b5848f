/**
 * The transactions of a cluster according to the committed records of `__transaction_state`, and which of them each batch and
 * marker of a partition belongs to.
 *
 * A batch is placed when a leader appends it, because its transaction may be over when it is committed. It is reported only once it
 * is committed, because a deposed leader may append anything.
 */

import { readEndTxnMarker } from '../../../protocol/control-records.ts'
import type { BatchHeader } from '../../../protocol/record-batch.ts'
import type { Cluster } from '../cluster.ts'
import type { Excuse } from '../excuses.ts'
import type { FactBus } from '../fact-bus.ts'
import type { FactOf } from '../facts.ts'
import { without } from '../metadata/node-lists.ts'
import type { PartitionLog, Replica } from '../nodes/node.ts'
import { offsetsWrite, producedWrites } from './commands.ts'
import type { TransactionCoordinators } from './coordinators.ts'
import type { Placement, Transaction } from './facts.ts'
import {
  isPreparing,
  isStatePartition,
  type ProducerIdentity,
  type StateRecord,
  stateRecordsIn,
} from './stored-state.ts'

type Needs = Pick<Cluster, 'settings' | 'topicNames' | 'catalogs' | 'node' | 'nodes' | 'damageTo' | 'isExcused'> & {
  readonly transactionCoordinators: TransactionCoordinators
  readonly lateRequests: { usesOldProtocol(producer: ProducerIdentity): boolean }
}

export type SentMarker = FactOf<'WriteTxnMarkersRequest'>['body']['markers'][number]

export class Transactions {
  /** The highest coordinator epoch in a marker of each producer. */
  readonly coordinatorEpochs = new Map<number, number>()
  readonly #model: Needs
  readonly #bus: FactBus
  /** The last committed record of each transactional id. */
  readonly #committed = new Map<string, StateRecord>()
  readonly #owners = new Map<number, string>()
  readonly #byProducer = new Map<number, Transaction[]>()
  readonly #placements = new Map<string, Placement>()
  /** The highest epoch in which an operator has sent a marker that repeats no decision (KIP-664), by partition and producer id. */
  readonly #overridden = new Map<string, number>()
  /** The transactional ids of which the only replica has lost a committed state. */
  readonly #withLostStates = new Set<string>()
  /** The producers of which the only replica of a partition has lost a committed batch, until their next marker there. */
  readonly #withLostBatches = new Set<string>()
  /** The highest epoch that an unverified batch had before it was given out, by partition and producer id. */
  readonly #forgedEpochs = new Map<string, number>()
  /** The producers without a transactional id whose batches a leader took without verification, by partition and producer id. */
  readonly #unverifiedStrangers = new Set<string>()
  /** The other markers that clients have sent, by producer id and coordinator epoch. */
  readonly #repeated = new Set<string>()

  /** Must be added to the bus before the replicas, so that it sees a replica without the batch that it places. */
  constructor(model: Needs, bus: FactBus) {
    this.#model = model
    this.#bus = bus
    bus.addPart({
      ProduceRequest: (fact) => {
        for (const write of producedWrites(model, fact)) bus.emit({ type: 'TransactionalWriteSent', write })
      },
      TxnOffsetCommitRequest: (fact) => bus.emit({ type: 'TransactionalWriteSent', write: offsetsWrite(model, fact) }),
      WriteTxnMarkersRequest: ({ isFromClient, body }) => {
        if (isFromClient) for (const marker of body.markers) this.#noteClientMarker(marker)
      },
      CommittedBatchesLost: (fact) => this.#noteLost(fact),
      TransactionStateCommitted: ({ record }) => this.#commitState(record),
      BatchAppended: (fact) => fact.batch.header.isTransactional && this.#place(fact),
      BatchesCommitted: (fact) => this.#owners.size > 0 && this.#commitBatches(fact),
    })
  }

  /** The transactional id for which a producer id was first committed. */
  ownerOf(producerId: number): string | undefined {
    return this.#owners.get(producerId)
  }

  /** The transaction that a committed PrepareCommit or PrepareAbort has decided. */
  decidedBy({ state, offset, committedUs }: StateRecord): Transaction | undefined {
    if (state === undefined || committedUs === Infinity) return undefined
    return this.#byProducer.get(state.producerId)?.findLast(({ decision }) => decision?.offset === offset)
  }

  /** The transactions of a producer that a marker of this epoch and kind may be written for, oldest first. */
  #endedBy({ producerId, producerEpoch }: ProducerIdentity, isAborted: boolean): readonly Transaction[] {
    const status = isAborted ? 'PrepareAbort' : 'PrepareCommit'
    return (this.#byProducer.get(producerId) ?? []).filter(
      ({ decision }) => decision?.state.status === status && decision.state.producerEpoch === producerEpoch,
    )
  }

  /** Whether a client has repeated a marker of this producer with this coordinator epoch, which it is free to choose. */
  wasRepeated(producerId: number, coordinatorEpoch: number): boolean {
    return this.#repeated.has(`${producerId}/${coordinatorEpoch}`)
  }

  placementOf(log: PartitionLog | undefined, header: BatchHeader): Placement | undefined {
    return log && this.#placements.get(placeOf(log, header))
  }

  /** Whether a transaction that no coordinator will end may keep readers of committed records from this offset. */
  mayHangAt(log: PartitionLog | undefined, offset: number): boolean {
    const producers = log?.replicaAt(log.partition?.leader ?? -1)?.producers.values() ?? []
    const isUnverified = (last: BatchHeader): boolean =>
      this.#unverifiedStrangers.has(`${log?.name}/${last.producerId}`) ||
      this.placementOf(log, last)?.isUnverified === true
    const isHanging = [...producers].some(
      ({ openTransaction, last }) => (openTransaction?.firstOffset ?? Infinity) <= offset && isUnverified(last),
    )
    return this.#model.isExcused('a share group at a hanging transaction', isHanging)
  }

  /**
   * Whether the stored states of an id may contradict what clients have seen, because one of them is lost or their log is damaged.
   * A client with an epoch that the coordinator has forgotten may act at any later time.
   */
  hasLostState(transactionalId: string): boolean {
    const partition = this.#model.transactionCoordinators.partitionOf(transactionalId)
    return this.#withLostStates.has(transactionalId) || this.#model.damageTo((name) => name === partition) !== undefined
  }

  /** The same for what a partition has of a producer. That may be lost or damaged too, or be deleted with its topic. */
  mayContradict(transactionalId: string, partition: string, producerId: number): boolean {
    if (this.hasLostState(transactionalId) || this.#withLostBatches.has(`${partition}/${producerId}`)) return true
    if (this.#model.damageTo((name) => name === partition) !== undefined) return true
    const topic = partition.slice(0, partition.lastIndexOf('-'))
    const { catalogs } = this.#model
    if (!catalogs.at(Infinity).deleted.some(({ name }) => name === topic)) return false
    const keyAt = (end: number) => catalogs.at(end).topicNamed(topic)?.keys[Number(partition.slice(topic.length + 1))]
    // A transaction that has met the former topic may leave records open, until the marker of the next one.
    const own = this.#byProducer.get(producerId)?.filter(({ partitions }) => partitions.includes(partition)) ?? []
    return keyAt(Infinity) === undefined || own.slice(-2).some(({ imageEnd }) => keyAt(imageEnd) !== keyAt(Infinity))
  }

  /** Whether a partition may refuse a marker with this epoch, because a forged batch has fenced the real producer there. */
  mayRefuseMarker(partition: string, { producerId, producerEpoch }: ProducerIdentity): boolean {
    return producerEpoch <= (this.#forgedEpochs.get(`${partition}/${producerId}`) ?? -1)
  }

  /**
   * Whether a leader may take a new batch for a retry of a stored one. If a power loss has cut the only replica of an id's states,
   * the coordinator assigns an epoch again, and the new producer's sequences are those of the old one. Kafka does the same.
   */
  mayBeTakenForRetry(sent: BatchHeader, stored: BatchHeader): boolean {
    const owner = this.ownerOf(sent.producerId)
    const fields = ['producerId', 'producerEpoch', 'baseSequence', 'recordCount'] as const
    const isAlike = owner !== undefined && fields.every((field) => sent[field] === stored[field])
    return this.#model.isExcused('transaction states that logs contradict', isAlike && this.hasLostState(owner))
  }

  /** The transactions that a marker in a request may repeat the decision of. */
  repeatedBy(marker: SentMarker): readonly Transaction[] {
    const names = partitionsOf(marker)
    return this.#endedBy(marker, !marker.transactionResult).filter((one) => without(names, one.partitions).length === 0)
  }

  #noteClientMarker(marker: SentMarker): void {
    if (this.repeatedBy(marker).length > 0) this.#repeated.add(`${marker.producerId}/${marker.coordinatorEpoch}`)
    else
      for (const name of partitionsOf(marker))
        raise(this.#overridden, `${name}/${marker.producerId}`, marker.producerEpoch)
  }

  #noteLost({ log, batches }: FactOf<'CommittedBatchesLost'>): void {
    for (const batch of batches) {
      if (batch.header.isTransactional) this.#withLostBatches.add(`${log.name}/${batch.header.producerId}`)
      if (!isStatePartition(log.name)) continue
      for (const { transactionalId } of stateRecordsIn(batch, 0)) this.#withLostStates.add(transactionalId)
    }
  }

  #commitState(record: StateRecord): void {
    const { transactionalId, state } = record
    const before = this.#committed.get(transactionalId)?.state
    this.#committed.set(transactionalId, record)
    if (state === undefined) return
    const { producerId, partitions, status } = state
    if (!this.#owners.has(producerId)) this.#owners.set(producerId, transactionalId)
    if (status !== 'Ongoing' && !isPreparing(state)) return
    const transactions = this.#byProducer.get(producerId) ?? []
    this.#byProducer.set(producerId, transactions)
    const imageEnd = Math.min(...this.#model.nodes.map((node) => node.recentImageEnd))
    if (before?.status !== 'Ongoing' || before.producerId !== producerId)
      transactions.push({ producerId, producerEpoch: state.producerEpoch, partitions, imageEnd, marked: new Set() })
    Object.assign(transactions.at(-1)!, { partitions, decision: status === 'Ongoing' ? undefined : record })
  }

  #place({ replica, batch: { header, bytes } }: FactOf<'BatchAppended'>): void {
    const { log, role, producers } = replica
    const marker = header.isControl ? readEndTxnMarker(bytes, 0) : undefined
    if (marker !== undefined) raise(this.coordinatorEpochs, header.producerId, marker.coordinatorEpoch)
    const transactionalId = this.#owners.get(header.producerId)
    if (log === undefined || role !== 'leader') return
    if (transactionalId === undefined) {
      if (this.maySkipVerification(replica)) this.#unverifiedStrangers.add(`${log.name}/${header.producerId}`)
      return
    }
    const producer = producers.get(header.producerId)
    const previous = producer && this.placementOf(log, producer.last)
    const open = previous?.marker === undefined ? previous : undefined
    const hasPartition = ({ partitions }: Transaction) => partitions.includes(log.name)
    const latest = this.#byProducer.get(header.producerId)?.findLast(hasPartition)
    const isMarked = latest?.marked.has(log.name) || (previous?.marker !== undefined && previous.transaction === latest)
    const joined = latest?.producerEpoch === header.producerEpoch && !isMarked ? latest : undefined
    const transaction = marker === undefined ? joined : this.#endedBy(header, marker.isAborted).findLast(hasPartition)
    const isStray = marker === undefined && transaction === undefined
    const isUnverified =
      isStray && (open?.isUnverified === true || this.#mayBeUnverified(replica, transactionalId, latest))
    const { state } = this.#committed.get(transactionalId) ?? {}
    const isForged = state?.producerId === header.producerId && header.producerEpoch > state.producerEpoch
    if (isForged && isUnverified && this.#model.lateRequests.usesOldProtocol(header))
      raise(this.#forgedEpochs, `${log.name}/${header.producerId}`, header.producerEpoch)
    this.#placements.set(placeOf(log, header), { transactionalId, state, transaction, marker, open, isUnverified })
  }

  maySkipVerification({ node }: Replica): boolean {
    return [node.recentImageEnd, Infinity].some(
      (offset) =>
        this.#model.settings.brokerValue(node.id, 'transaction.partition.verification.enable', offset) !== 'true',
    )
  }

  /** A verification writes nothing, so a deposed coordinator may confirm a transaction that its successor has ended. */
  #mayBeUnverified(replica: Replica, transactionalId: string, latest: Transaction | undefined): boolean {
    if (this.maySkipVerification(replica)) return true
    const { committedUs: decidedUs = Infinity, state } = latest?.decision ?? {}
    // A marker with a higher epoch keeps late records out by itself.
    if (state === undefined || state.producerEpoch !== latest?.producerEpoch) return false
    return this.#model.transactionCoordinators.termsOf(transactionalId, decidedUs).some((term) => {
      const settled = term.versionsSince(transactionalId, Infinity)[0]!.record
      const isBehind = settled !== undefined && settled.offset < latest.decision!.offset
      return isBehind && settled.state?.status === 'Ongoing' && settled.state.partitions.includes(replica.name)
    })
  }

  #commitBatches({ log, fromOffset }: FactOf<'BatchesCommitted'>): void {
    for (const batch of log.batchesFrom(fromOffset)) {
      const placement = batch.header.isTransactional ? this.placementOf(log, batch.header) : undefined
      if (placement === undefined) continue
      const excuse = this.#excuseOf(placement, log.name, batch.header)
      this.#bus.emit({ type: 'TransactionalBatchCommitted', log, batch, placement, excuse })
      if (placement.marker === undefined) continue
      placement.transaction?.marked.add(log.name)
      this.#withLostBatches.delete(`${log.name}/${batch.header.producerId}`)
    }
  }

  #excuseOf(
    { transactionalId: id, marker, open }: Placement,
    partition: string,
    { producerId, producerEpoch }: ProducerIdentity,
  ): Excuse | undefined {
    // The coordinator's own marker for that transaction may have the next epoch.
    if (producerEpoch - 1 <= (this.#overridden.get(`${partition}/${producerId}`) ?? -2)) return "a producer's markers"
    // Records whose marker was refused stay open until a later one.
    const isLeftOpen =
      marker !== undefined && open?.transaction !== undefined && this.mayRefuseMarker(partition, open.transaction)
    return isLeftOpen || this.mayContradict(id, partition, producerId)
      ? 'transaction states that logs contradict'
      : undefined
  }
}

function raise<Key>(epochs: Map<Key, number>, key: Key, epoch: number): void {
  epochs.set(key, Math.max(epochs.get(key) ?? -1, epoch))
}

/** The names of the partitions that a marker is sent to. */
export function partitionsOf({ topics }: SentMarker): readonly string[] {
  return topics.flatMap(({ name, partitionIndexes }) => partitionIndexes.map((index) => `${name}-${index}`))
}

function placeOf({ key }: PartitionLog, { leaderEpoch, baseOffset, producerId }: BatchHeader): string {
  return `${key}/${leaderEpoch}/${baseOffset}/${producerId}`
}
