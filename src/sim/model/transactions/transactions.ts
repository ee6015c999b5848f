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
import type { FactBus } from '../fact-bus.ts'
import type { FactOf } from '../facts.ts'
import { without } from '../metadata/node-lists.ts'
import type { PartitionLog, Replica } from '../nodes/node.ts'
import { offsetsWrite, producedWrites } from './commands.ts'
import type { TransactionCoordinators } from './coordinators.ts'
import type { Placement, Transaction } from './facts.ts'
import { isPreparing, type ProducerIdentity, type StateRecord } from './stored-state.ts'

type Needs = Pick<Cluster, 'settings' | 'topicNames' | 'catalogs' | 'node' | 'logs' | 'isDamaged'> & {
  readonly transactionCoordinators: TransactionCoordinators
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
  /** The producers for which an operator has sent a marker that repeats no decision (KIP-664). */
  readonly #overridden = new Set<number>()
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

  /**
   * Whether the stored states of an id must agree with what clients and a partition have seen. They need not after damage, after a
   * power loss has cut the only replica of either log, or if the partition's topic has been deleted.
   */
  isConsistent(transactionalId: string, partition?: string): boolean {
    const { isDamaged, logs, transactionCoordinators } = this.#model
    const names = [transactionCoordinators.partitionOf(transactionalId), partition]
    if (isDamaged) return false
    for (const log of logs.values()) {
      if (names.includes(log.name) && (log.cuts > 0 || log.partition === undefined)) return false
    }
    // A topic may be deleted before it has a log.
    const topic = partition?.slice(0, partition.lastIndexOf('-'))
    return !this.#model.catalogs.at(Infinity).deleted.some(({ name }) => name === topic)
  }

  /**
   * Whether a leader may take a new batch for a retry of a stored one. If a power loss has cut the only replica of an id's states,
   * the coordinator assigns an epoch again, and the new producer's sequences are those of the old one. Kafka does the same.
   */
  mayBeTakenForRetry(sent: BatchHeader, stored: BatchHeader): boolean {
    const owner = this.ownerOf(sent.producerId)
    const fields = ['producerId', 'producerEpoch', 'baseSequence', 'recordCount'] as const
    return owner !== undefined && fields.every((field) => sent[field] === stored[field]) && !this.isConsistent(owner)
  }

  /** The transactions that a marker in a request may repeat the decision of. */
  repeatedBy(marker: SentMarker): readonly Transaction[] {
    const names = marker.topics.flatMap((topic) => topic.partitionIndexes.map((index) => `${topic.name}-${index}`))
    return this.#endedBy(marker, !marker.transactionResult).filter((one) => without(names, one.partitions).length === 0)
  }

  #noteClientMarker(marker: SentMarker): void {
    if (this.repeatedBy(marker).length > 0) this.#repeated.add(`${marker.producerId}/${marker.coordinatorEpoch}`)
    else this.#overridden.add(marker.producerId)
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
    if (before?.status !== 'Ongoing' || before.producerId !== producerId)
      transactions.push({ producerId, producerEpoch: state.producerEpoch, partitions, marked: new Set() })
    Object.assign(transactions.at(-1)!, { partitions, decision: status === 'Ongoing' ? undefined : record })
  }

  #place({ replica, batch: { header, bytes } }: FactOf<'BatchAppended'>): void {
    const { log, role, producers } = replica
    const marker = header.isControl ? readEndTxnMarker(bytes, 0) : undefined
    const known = this.coordinatorEpochs.get(header.producerId) ?? -1
    if (marker !== undefined) this.coordinatorEpochs.set(header.producerId, Math.max(known, marker.coordinatorEpoch))
    const transactionalId = this.#owners.get(header.producerId)
    if (log === undefined || role !== 'leader' || transactionalId === undefined) return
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
    this.#placements.set(placeOf(log, header), { transactionalId, state, transaction, marker, open, isUnverified })
  }

  /** A verification writes nothing, so a deposed coordinator may confirm a transaction that its successor has ended. */
  #mayBeUnverified({ node, name }: Replica, transactionalId: string, latest: Transaction | undefined): boolean {
    const { settings, transactionCoordinators } = this.#model
    const isDisabled = (offset: number) =>
      settings.brokerValue(node.id, 'transaction.partition.verification.enable', offset) !== 'true'
    if (isDisabled(node.recentImageEnd) || isDisabled(Infinity)) return true
    const { committedUs: decidedUs = Infinity, state } = latest?.decision ?? {}
    // A marker with a higher epoch keeps late records out by itself.
    if (state === undefined || state.producerEpoch !== latest?.producerEpoch) return false
    return transactionCoordinators.termsOf(transactionalId, decidedUs).some((term) => {
      const settled = term.versionsSince(transactionalId, Infinity)[0]!.record
      const isBehind = settled !== undefined && settled.offset < latest.decision!.offset
      return isBehind && settled.state?.status === 'Ongoing' && settled.state.partitions.includes(name)
    })
  }

  #commitBatches({ log, fromOffset }: FactOf<'BatchesCommitted'>): void {
    for (const batch of log.batchesFrom(fromOffset)) {
      const placement = batch.header.isTransactional ? this.placementOf(log, batch.header) : undefined
      if (placement === undefined) continue
      if (!this.#overridden.has(batch.header.producerId) && this.isConsistent(placement.transactionalId, log.name)) {
        this.#bus.emit({ type: 'TransactionalBatchCommitted', log, batch, placement })
      }
      if (placement.marker !== undefined) placement.transaction?.marked.add(log.name)
    }
  }
}

function placeOf({ key }: PartitionLog, { leaderEpoch, baseOffset, producerId }: BatchHeader): string {
  return `${key}/${leaderEpoch}/${baseOffset}/${producerId}`
}
