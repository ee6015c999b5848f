/**
 * Recognizes the late requests that tear transactions of the old protocol (KAFKA-17754).
 *
 * Consecutive transactions of such a producer have the same epoch, so only the order in which it sent its requests tells them apart:
 * it begins a new one when it adds a partition after an EndTxn. A client's transaction is torn if its records
 * - are ended by an earlier EndTxn that had no response when it began,
 * - are ended by a repeated marker of an earlier transaction, or
 * - arrive after it has ended, and join a later transaction or none.
 *
 * Producers of version 2 are not followed. Each of their transactions has its own epoch, so nothing excuses a late request.
 */

import { areSameBytes } from '../../../protocol/bytes.ts'
import { BATCH_HEADER_BYTES, readBatchHeader } from '../../../protocol/record-batch.ts'
import type { TornTransaction } from '../../../workloads/checker/torn-transactions.ts'
import { Batch } from '../../facts/batch.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import type { Basis } from '../basis.ts'
import type { FactBus } from '../fact-bus.ts'
import type { FactOf } from '../facts.ts'
import { commitsIn } from '../groups/stored-group.ts'
import { valuesOf } from '../partitions/releases.ts'
import { addCommands, BATCHED_SINCE, type SentWrite } from './commands.ts'
import type { Placement, Transaction } from './facts.ts'
import { type ProducerIdentity, producerOf, type Status } from './stored-state.ts'
import type { Transactions } from './transactions.ts'

type Needs = Pick<Basis, 'nowUs'> & { readonly transactions: Transactions }

/** A transaction as its client sees it. */
interface ClientTransaction {
  readonly beganUs: number
  readonly writes: SentWrite[]
  /** When the client first asked for each decision. */
  readonly askedUs: Partial<Record<Status, number>>
  /** The decisions of the EndTxn requests that had no response when it began. */
  readonly lateEnds: readonly Status[]
  /** The coordinator's transaction that its first committed batch belongs to. */
  landedIn?: Transaction
}

/** A committed batch of a client's transaction. */
interface Landed {
  readonly sender: ClientTransaction
  readonly write: SentWrite
}

export class LateRequests {
  /** Whether a torn transaction is a violation. */
  readonly isStrict: boolean
  readonly #model: Needs
  readonly #bus: FactBus
  /** By producer id and epoch, oldest first. */
  readonly #sent = new Map<string, ClientTransaction[]>()
  /** The producers and epochs that have written with the old protocol, even without beginning a transaction. */
  readonly #writers = new Set<string>()
  /** The EndTxn requests without a response. A client may send one before it has added any partition. */
  readonly #ends = new Map<SeenRequest, { readonly producer: string; readonly status: Status }>()
  readonly #landed = new WeakMap<Placement, Landed>()
  readonly #undecided = new Map<Transaction, Landed[]>()
  readonly #torn = new Map<ClientTransaction, Omit<TornTransaction, 'values' | 'offsets'>>()

  constructor(model: Needs, bus: FactBus, isStrict: boolean) {
    this.#model = model
    this.#bus = bus
    this.isStrict = isStrict
    bus.addPart({
      AddPartitionsToTxnRequest: ({ request: { version }, body }) =>
        version < BATCHED_SINCE && this.#begin(addCommands(version, body)[0]!),
      AddOffsetsToTxnRequest: ({ body }) => this.#begin(body),
      TransactionalWriteSent: ({ write }) => {
        if (write.isVersion2) return
        this.#writers.add(producerOf(write))
        this.#sentBy(write).at(-1)?.writes.push(write)
      },
      EndTxnRequest: ({ request, body }) => {
        const status = body.committed ? 'PrepareCommit' : 'PrepareAbort'
        const { askedUs } = this.#sentBy(body).at(-1) ?? {}
        if (askedUs !== undefined) askedUs[status] ??= model.nowUs
        this.#ends.set(request, { producer: producerOf(body), status })
      },
      EndTxnResponse: ({ request }) => this.#ends.delete(request),
      TransactionalBatchCommitted: (fact) =>
        fact.excuse === undefined && (fact.placement.marker ? this.#mark(fact.placement) : this.#land(fact)),
      TransactionStateCommitted: ({ record }) => {
        const transaction = model.transactions.decidedBy(record)
        if (transaction === undefined) return
        for (const landed of this.#undecided.get(transaction) ?? []) this.#decide(transaction, landed)
        this.#undecided.delete(transaction)
      },
    })
  }

  /** The transactions that the history checker must excuse. */
  get torn(): readonly TornTransaction[] {
    return (this.isStrict ? [] : [...this.#torn]).map(([{ writes }, torn]) => ({
      ...torn,
      values: writes.flatMap(({ batch }) => (batch === undefined ? [] : [...valuesOf(new Batch(batch)).values()])),
      offsets: writes.flatMap(({ offsets = [] }) => offsets),
    }))
  }

  /** Whether a producer has used the old protocol in this epoch. */
  usesOldProtocol(producer: ProducerIdentity): boolean {
    return this.#sentBy(producer).length > 0 || this.#writers.has(producerOf(producer))
  }

  #sentBy(producer: ProducerIdentity): readonly ClientTransaction[] {
    return this.#sent.get(producerOf(producer)) ?? []
  }

  #begin(producer: ProducerIdentity): void {
    const sent = this.#sentBy(producer)
    const last = sent.at(-1)
    if (last !== undefined && Object.keys(last.askedUs).length === 0) return
    const key = producerOf(producer)
    const lateEnds = [...this.#ends.values()].flatMap((end) => (end.producer === key ? end.status : []))
    this.#sent.set(key, [...sent, { beganUs: this.#model.nowUs, writes: [], askedUs: {}, lateEnds }])
  }

  #land({ log, batch, placement }: FactOf<'TransactionalBatchCommitted'>): void {
    const sent = this.#sentBy(batch.header)
    const landed = sent.length === 0 ? undefined : originOf(sent, log.name, batch)
    if (landed === undefined) return
    const { transaction, isUnverified } = placement
    this.#landed.set(placement, landed)
    if (transaction === undefined) return isUnverified ? this.#tear(landed, apiOf(landed)) : undefined
    const { sender } = landed
    sender.landedIn ??= transaction
    const hasGoneOn = sender !== sent.at(-1) && Object.keys(sender.askedUs).length > 0
    // It has joined a later transaction if that one is still open, or is not the one that has the client's other batches.
    if (hasGoneOn && (transaction.decision === undefined || transaction !== sender.landedIn))
      this.#tear(landed, apiOf(landed))
    if (transaction.decision !== undefined) return this.#decide(transaction, landed)
    this.#undecided.set(transaction, [...(this.#undecided.get(transaction) ?? []), landed])
  }

  #decide({ producerEpoch, decision }: Transaction, landed: Landed): void {
    const { state, committedUs } = decision!
    // The coordinator has aborted it and fenced the producer.
    if (state.producerEpoch !== producerEpoch) return
    const hasAsked = ({ askedUs }: ClientTransaction) => (askedUs[state.status] ?? Infinity) <= committedUs
    if (hasAsked(landed.sender)) return
    const sent = this.#sentBy(landed.write)
    const position = sent.indexOf(landed.sender)
    if (sent.slice(position + 1).some(hasAsked)) return this.#tear(landed, apiOf(landed))
    if (landed.sender.lateEnds.includes(state.status)) this.#tear(landed, 'EndTxn')
  }

  #mark({ transaction, open }: Placement): void {
    const landed = open && this.#landed.get(open)
    const isOfEarlier = transaction !== undefined && open?.transaction !== undefined && open.transaction !== transaction
    if (landed !== undefined && isOfEarlier) this.#tear(landed, 'WriteTxnMarkers')
  }

  #tear({ sender, write }: Landed, cause: TornTransaction['cause']): void {
    if (this.#torn.has(sender)) return
    const { transactionalId, producerId, producerEpoch, partition } = write
    this.#bus.emit({ type: 'TransactionTorn', transactionalId, producerId, producerEpoch, partition, cause })
    this.#torn.set(sender, { transactionalId, cause, atTimeUs: this.#model.nowUs, beganUs: sender.beganUs })
  }
}

/** The latest write that matches a stored batch. A client may use a sequence again if it takes the first batch to be lost. */
function originOf(sent: readonly ClientTransaction[], partition: string, stored: Batch): Landed | undefined {
  const { baseSequence } = stored.header
  const [commit] = baseSequence < 0 ? commitsIn(stored) : []
  const isMatch = ({ batch, offsets = [] }: SentWrite): boolean =>
    batch === undefined
      ? offsets.some((one) => one.group === commit?.group && one.key === commit.key && one.offset === commit.offset)
      : readBatchHeader(batch, 0).baseSequence === baseSequence
  const matches = sent.flatMap((sender) =>
    sender.writes.flatMap((write) => (write.partition === partition && isMatch(write) ? { sender, write } : [])),
  )
  const hasSameRecords = ({ write: { batch } }: Landed): boolean =>
    batch !== undefined && areSameBytes(batch.subarray(BATCH_HEADER_BYTES), stored.bytes.subarray(BATCH_HEADER_BYTES))
  return matches.find(hasSameRecords) ?? matches.at(-1)
}

function apiOf({ write }: Landed): TornTransaction['cause'] {
  return write.batch === undefined ? 'TxnOffsetCommit' : 'Produce'
}
