/**
 * The transaction coordinators of a cluster. It follows each term through the records that it loads and appends, and finds the
 * possible causes of each new record.
 */

import { errorCode } from '../../../protocol/errors.ts'
import type { Batch } from '../../facts/batch.ts'
import type { AtNode, OnWire } from '../../facts/facts.ts'
import type { Cluster } from '../cluster.ts'
import type { FactBus } from '../fact-bus.ts'
import type { FactOf, Listeners } from '../facts.ts'
import { indexFor, topicNamed } from '../groups/catalog.ts'
import type { Node, PartitionLog } from '../nodes/node.ts'
import { type AddCommand, addCommands, addOffsetsCommand, endCommand, initCommand } from './commands.ts'
import type { Transition } from './facts.ts'
import { PendingCommands } from './pending-commands.ts'
import { completed, decide, differenceOf, EPOCH_MAX, fenced, type KnownState, NEW_ID } from './specification.ts'
import { isPreparing, isStatePartition, STATE_TOPIC, type StateRecord, stateRecordsIn } from './stored-state.ts'
import { type Term, TermState } from './term.ts'

type Needs = Pick<Cluster, 'nowUs' | 'metadataHistory' | 'catalogs' | 'node'>

export class TransactionCoordinators {
  readonly #model: Needs
  readonly #bus: FactBus
  /** All terms so far, oldest first. */
  readonly #terms: TermState[] = []
  /** The decoded records of each batch, by its place. */
  readonly #records = new Map<string, readonly StateRecord[]>()
  readonly #pending = new PendingCommands()
  /** The nodes whose current process has issued a producer id. A run never uses up the rest of that block. */
  readonly #withProducerIds = new Set<number>()

  constructor(model: Needs, bus: FactBus) {
    this.#model = model
    this.#bus = bus
    bus.addPart(this.#requestPart())
    bus.addPart(this.#termPart())
  }

  /** The partition that stores an id, or undefined until the topic exists. */
  partitionOf(transactionalId: string): string | undefined {
    const count = topicNamed(this.#model.catalogs.at(Infinity), STATE_TOPIC)?.partitions
    return count === undefined ? undefined : `${STATE_TOPIC}-${indexFor(transactionalId, count)}`
  }

  /** The terms of all nodes that had not ended before this time. A deposed coordinator's term lasts until it notices. */
  termsSince(sinceUs: number): readonly Term[] {
    return this.#terms.filter(({ endedUs }) => endedUs >= sinceUs)
  }

  /** The terms among `termsSince` that store an id. */
  termsOf(transactionalId: string, sinceUs: number): readonly Term[] {
    const partition = this.partitionOf(transactionalId)
    return this.#terms.filter(({ replica, endedUs }) => endedUs >= sinceUs && replica.name === partition)
  }

  /** Whether a node may have to ask the controller for producer ids before it can end a transaction of this epoch. */
  mayAwaitProducerIds({ id }: Node, producerEpoch: number): boolean {
    return producerEpoch >= EPOCH_MAX && !this.#withProducerIds.has(id)
  }

  /** The values of `transaction.version` that a node may be using. */
  levelsAt({ recentImageEnd }: Node): readonly number[] {
    const states = this.#model.metadataHistory.since(recentImageEnd)
    return [...new Set(states.map(({ features }) => features.get('transaction.version') ?? 0))]
  }

  #requestPart(): Listeners {
    const pending = this.#pending
    const ask = (command: AddCommand) => pending.askToAdd(command.transactionalId, command, command.partitions)
    const answer = ({ request }: OnWire) => pending.answer(request)
    return {
      InitProducerIdRequest: ({ request, body }) => {
        const command = initCommand(body)
        if (command !== undefined) pending.send(request, command)
      },
      EndTxnRequest: ({ request, body }) => pending.send(request, endCommand(request.version, body)),
      AddPartitionsToTxnRequest: ({ request, body, isFromClient }) => {
        // A broker may only pass on what a producer of version 2 has asked for.
        if (!isFromClient) return
        for (const command of addCommands(request.version, body)) if (command.kind === 'add') ask(command)
      },
      AddOffsetsToTxnRequest: ({ node, body }) => ask(addOffsetsCommand(this.#model, node, body)),
      TransactionalWriteSent: ({ write }) => {
        if (write.isVersion2) pending.askToAdd(write.transactionalId, write, [write.partition])
      },
      ...{ InitProducerIdResponse: answer, EndTxnResponse: answer },
      ProcessEnded: ({ node }) => {
        pending.dropAt(node)
        this.#withProducerIds.delete(node)
      },
    }
  }

  #termPart(): Listeners {
    const model = this.#model
    const end = (fact: AtNode & { readonly partition?: string }): void => {
      for (const term of this.#terms) if (isCurrent(term, fact)) term.endedUs = model.nowUs
    }
    return {
      CoordinatorLoading: ({ node, partition }) => {
        const replica = isStatePartition(partition) ? model.node(node).replicas.get(partition) : undefined
        if (replica !== undefined) this.#terms.push(new TermState(replica, model.nowUs))
      },
      CoordinatorLoaded: (fact) => this.#load(this.#termOf(fact)),
      CoordinatorLoadFailed: (fact) =>
        Object.assign(this.#termOf(fact) ?? {}, { hasFailed: true, endedUs: model.nowUs }),
      ...{ CoordinatorResigned: end, ProcessEnded: end },
      CoordinatorWrote: (fact) => {
        if (fact.error !== errorCode.NONE) Object.assign(this.#termOf(fact) ?? {}, { refusedUs: model.nowUs })
      },
      BatchAppended: (fact) => fact.replica.role === 'leader' && this.#write(fact),
      CoordinatorSettled: (fact) => this.#termOf(fact)?.applyHighWatermark(fact.highWatermark, model.nowUs),
      BatchesCommitted: ({ log, fromOffset }) => {
        if (!isStatePartition(log.name)) return
        for (const record of log.batchesFrom(fromOffset).flatMap((batch) => this.#recordsOf(log, batch))) {
          record.committedUs = model.nowUs
          this.#bus.emit({ type: 'TransactionStateCommitted', log, record })
        }
      },
    }
  }

  #load(term: TermState | undefined): void {
    if (term === undefined) return
    const { log, batches } = term.replica
    term.applyLoad(
      batches.flatMap((batch) => this.#recordsOf(log!, batch)),
      this.#model.nowUs,
    )
  }

  #write(fact: FactOf<'BatchAppended'>): void {
    const term = this.#termOf(fact)
    if (term === undefined) return
    const { node, replica, batch } = fact
    // A single replica reuses the offsets of records that a power loss removed.
    this.#records.delete(placeOf(replica.log!, batch))
    for (const record of this.#recordsOf(replica.log!, batch)) {
      const before = term.latest(record.transactionalId)
      const possible = before.candidates.flatMap((state) => this.#transitions(term, record, state))
      const causes = possible.filter(({ next }) => record.state && differenceOf(next, record.state) === undefined)
      if (causes.length > 0 && causes.every(({ next }) => next.producerId === NEW_ID || next.nextProducerId === NEW_ID))
        this.#withProducerIds.add(node)
      this.#bus.emit({ type: 'TransactionStateWritten', node, term, record, before: before.record, possible, causes })
      term.applyRecord(
        record,
        causes.map(({ next }) => next),
      )
    }
  }

  /** The transitions that are possible from a state, among them all that lead to the record. */
  #transitions(term: Term, record: StateRecord, state: KnownState | undefined): readonly Transition[] {
    if (record.state === undefined) return []
    const commands = this.#pending.leadingTo(term.node.id, record.transactionalId, record.state)
    return this.levelsAt(term.node).flatMap((level) => {
      const transitions = commands.flatMap((command): Transition[] => {
        const { next } = decide(state, command, level, term.node.setting('internal.transaction.first.epoch'))
        return next === undefined ? [] : [{ cause: command.kind, next }]
      })
      if (state?.status === 'Ongoing') transitions.push({ cause: 'timeout', next: fenced(state, level) })
      if (state !== undefined && isPreparing(state)) transitions.push({ cause: 'markers', next: completed(state) })
      return transitions
    })
  }

  #recordsOf(log: PartitionLog, batch: Batch): readonly StateRecord[] {
    const place = placeOf(log, batch)
    let records = this.#records.get(place)
    if (records === undefined) {
      records = stateRecordsIn(batch)
      // A follower has copied what compaction left of a committed batch.
      if (log.holds(batch)) for (const record of records) record.committedUs = 0
      this.#records.set(place, records)
    }
    return records
  }

  #termOf(fact: AtNode & { readonly partition: string }): TermState | undefined {
    return isStatePartition(fact.partition) ? this.#terms.findLast((term) => isCurrent(term, fact)) : undefined
  }
}

/** Without a partition, every term of the node that has not ended counts. */
function isCurrent(
  term: Term,
  { node, partition = term.replica.name }: AtNode & { readonly partition?: string },
): boolean {
  return term.isCurrent && term.node.id === node && term.replica.name === partition
}

function placeOf({ key }: PartitionLog, { header }: Batch): string {
  return `${key}/${header.leaderEpoch}/${header.baseOffset}/${header.crc}`
}
