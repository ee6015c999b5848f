/**
 * The transaction coordinators of a cluster. It follows each term through the records that it loads and appends, and finds the
 * possible causes of each new record.
 */

import { TRANSACTIONS_TOPIC } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Batch } from '../../facts/batch.ts'
import type { AtNode, OnWire } from '../../facts/facts.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import type { Cluster } from '../cluster.ts'
import type { FactBus } from '../fact-bus.ts'
import type { FactOf, Listeners } from '../facts.ts'
import type { Node, PartitionLog } from '../nodes/node.ts'
import { type AddCommand, type Command, commandsOf, type SentWrite } from './commands.ts'
import type { Transition } from './facts.ts'
import { completed, decide, differingField, EPOCH_MAX, fenced, type KnownState, needsNewId } from './specification.ts'
import {
  isPreparing,
  isStatePartition,
  producerOf,
  type StateRecord,
  type StoredState,
  stateRecordsIn,
} from './stored-state.ts'
import { type Term, TermState } from './term.ts'

type Needs = Pick<Cluster, 'nowUs' | 'metadataHistory' | 'topicNames' | 'catalogs' | 'node'>

const AMPLE_BLOCK_IDS = 1000

export class TransactionCoordinators {
  readonly #model: Needs
  readonly #bus: FactBus
  /** All terms so far, oldest first. */
  readonly #terms: TermState[] = []
  /** The decoded records of each batch, by its place. */
  readonly #records = new Map<string, readonly StateRecord[]>()
  /** InitProducerId and EndTxn. A request that was lost with its connection stays, because the loss cannot be observed. */
  readonly #unanswered = new Set<SeenRequest>()
  /**
   * The partitions that each producer has asked to add. They never expire, because a partition leader may pass the request on with a
   * local call, which can outlast the response to the producer.
   */
  readonly #asked = new Map<string, readonly string[]>()
  /** The nodes whose current process has issued a producer id. A run uses up the rest of that block only if it is small. */
  readonly #withProducerIds = new Set<number>()

  constructor(model: Needs, bus: FactBus) {
    this.#model = model
    this.#bus = bus
    bus.addPart(this.#requestPart())
    bus.addPart(this.#termPart())
  }

  /** The partition that stores an id, or undefined until the topic exists. */
  partitionOf(transactionalId: string): string | undefined {
    return this.#model.catalogs.at(Infinity).partitionFor(TRANSACTIONS_TOPIC, transactionalId)
  }

  /** The terms of a node that had not ended before this time. A deposed coordinator's term lasts until it notices. */
  termsAt(id: number, sinceUs = Infinity): readonly TermState[] {
    return this.#terms.filter(({ node, endedUs }) => node.id === id && endedUs >= sinceUs)
  }

  /** The same for all nodes, but only the terms that store an id. */
  termsOf(transactionalId: string, sinceUs: number): readonly Term[] {
    const partition = this.partitionOf(transactionalId)
    return this.#terms.filter(({ replica, endedUs }) => endedUs >= sinceUs && replica.name === partition)
  }

  /** Whether a node may have to ask the controller for producer ids before it can end a transaction of this epoch. */
  mayAwaitProducerIds(node: Node, producerEpoch: number): boolean {
    if (producerEpoch < EPOCH_MAX) return false
    return !this.#withProducerIds.has(node.id) || node.setting('internal.producer.id.block.size') < AMPLE_BLOCK_IDS
  }

  /** The values of `transaction.version` that a node may be using. */
  levelsAt({ recentImageEnd }: Node): readonly number[] {
    const states = this.#model.metadataHistory.since(recentImageEnd)
    return [...new Set(states.map(({ features }) => features.get('transaction.version') ?? 0))]
  }

  #requestPart(): Listeners {
    const ask = (producer: AddCommand | SentWrite, partitions: readonly string[]) => {
      const key = `${producerOf(producer)}/${producer.transactionalId}`
      this.#asked.set(key, [...new Set([...(this.#asked.get(key) ?? []), ...partitions])])
    }
    const add = ({ request }: OnWire) => {
      for (const command of commandsOf(this.#model, request))
        if (command.kind === 'add') ask(command, command.partitions)
    }
    return {
      InitProducerIdRequest: ({ request }) => this.#unanswered.add(request),
      InitProducerIdResponse: ({ request }) => this.#unanswered.delete(request),
      EndTxnRequest: ({ request }) => this.#unanswered.add(request),
      EndTxnResponse: ({ request }) => this.#unanswered.delete(request),
      // A broker may only pass on what a producer of version 2 has asked for.
      AddPartitionsToTxnRequest: (fact) => fact.isFromClient && add(fact),
      AddOffsetsToTxnRequest: add,
      TransactionalWriteSent: ({ write }) => write.isVersion2 && ask(write, [write.partition]),
      ProcessEnded: ({ node }) => {
        for (const request of this.#unanswered) if (request.server === node) this.#unanswered.delete(request)
        for (const term of this.termsAt(node)) term.endedUs = this.#model.nowUs
        this.#withProducerIds.delete(node)
      },
    }
  }
  /** The commands that may have led a node to store this state. */
  #commandsFor(node: number, transactionalId: string, state: StoredState): readonly Command[] {
    if (state.status !== 'Ongoing') {
      const commands = [...this.#unanswered].flatMap((one) => (one.server === node ? commandsOf(this.#model, one) : []))
      return commands.filter((command) => command.transactionalId === transactionalId)
    }
    const asked = this.#asked.get(`${producerOf(state)}/${transactionalId}`)
    const partitions = state.partitions.filter((name) => asked?.includes(name))
    return asked === undefined ? [] : [{ ...state, kind: 'add', transactionalId, partitions }]
  }

  #termPart(): Listeners {
    const model = this.#model
    const note = (fact: AtNode & { readonly partition: string }, fields: Partial<Term>) =>
      Object.assign(this.#termOf(fact) ?? {}, fields)
    return {
      CoordinatorLoading: ({ node, partition }) => {
        const replica = isStatePartition(partition) ? model.node(node).replicas.get(partition) : undefined
        if (replica !== undefined) this.#terms.push(new TermState(replica, model.nowUs))
      },
      CoordinatorLoaded: (fact) => this.#termOf(fact)?.applyLoad((log, one) => this.#recordsOf(log, one), model.nowUs),
      CoordinatorLoadFailed: (fact) => note(fact, { hasFailed: true, endedUs: model.nowUs }),
      CoordinatorResigned: (fact) => note(fact, { endedUs: model.nowUs }),
      CoordinatorWrote: (fact) => fact.error !== errorCode.NONE && note(fact, { refusedUs: model.nowUs }),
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

  #write(fact: FactOf<'BatchAppended'>): void {
    const term = this.#termOf(fact)
    if (term === undefined) return
    const { node, replica, batch } = fact
    for (const record of this.#recordsOf(replica.log!, batch, true)) {
      const before = term.latest(record.transactionalId)
      const possible = before.candidates.flatMap((state) => this.#transitions(term, record, state))
      const causes = possible.filter(({ next }) => record.state && differingField(next, record.state) === undefined)
      if (causes.length > 0 && causes.every(({ next }) => needsNewId(next))) this.#withProducerIds.add(node)
      this.#bus.emit({ type: 'TransactionStateWritten', node, term, record, before: before.record, possible, causes })
      term.applyRecord(record, causes)
    }
  }

  /** The transitions that are possible from a state, among them all that lead to the record. */
  #transitions(term: Term, record: StateRecord, state: KnownState | undefined): readonly Transition[] {
    if (record.state === undefined) return []
    const commands = this.#commandsFor(term.node.id, record.transactionalId, record.state)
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

  #recordsOf(log: PartitionLog, batch: Batch, isNew = false): readonly StateRecord[] {
    const place = `${log.key}/${batch.header.leaderEpoch}/${batch.header.baseOffset}/${batch.header.crc}`
    // A single replica reuses the offsets of records that a power loss removed.
    if (!isNew && this.#records.has(place)) return this.#records.get(place)!
    // A follower may have copied what compaction left of a committed batch.
    this.#records.set(place, stateRecordsIn(batch, log.holds(batch) ? 0 : Infinity))
    return this.#records.get(place)!
  }

  #termOf({ node, partition }: AtNode & { readonly partition: string }): TermState | undefined {
    if (!isStatePartition(partition)) return undefined
    return this.termsAt(node).findLast((one) => one.replica.name === partition)
  }
}
