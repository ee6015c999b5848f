/**
 * The terms of the active controllers, and the facts that are derived from them. A decision is reported when it is appended, so it
 * is checked against exactly what the controller knew, even if it is never committed.
 */

import type { Api } from '../../../protocol/apis.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { Decoded, Message } from '../../../protocol/schema.ts'
import type { Batch } from '../../facts/batch.ts'
import type { ApiName, RequestFact, ResponseFact } from '../../facts/facts.ts'
import type { Cluster } from '../cluster.ts'
import type { FactBus } from '../fact-bus.ts'
import type { FactOf } from '../facts.ts'
import type { PastState } from '../metadata/metadata-history.ts'
import type { PartitionChange } from './facts.ts'
import { type Term, TermState } from './term.ts'

type Needs = Pick<Cluster, 'nowUs' | 'metadata' | 'settings' | 'node'>

export type Responded<Name extends ApiName> = FactOf<'ControllerResponded'> & {
  readonly request: { readonly body: RequestFact<Name>['body'] }
  readonly response: ResponseFact<Name>['body']
}

/** Returns the bodies of a request and its response, if they belong to this API. */
export function exchangeOf<Request extends Message, Response extends Message>(
  { request, response }: FactOf<'ControllerResponded'>,
  api: Api<Request, Response>,
) {
  if (request.api !== api.key) return undefined
  return { asked: request.body as Decoded<Request>, answer: response as Decoded<Response> }
}

export class Controllers {
  readonly #model: Needs
  readonly #bus: FactBus
  readonly #terms = new Map<number, TermState>()
  readonly #snapshotOffsets = new Map<number, number>()

  constructor(model: Needs, bus: FactBus) {
    this.#model = model
    this.#bus = bus
    bus.addPart({
      BrokerStarting: ({ node }) => this.#snapshotOffsets.delete(node),
      SnapshotLoaded: ({ node, endOffset }) => this.#snapshotOffsets.set(node, endOffset - 1),
      ControllerElected: ({ node, epoch }) => {
        // A leader that was replaced before it became active cannot commit anything.
        if (model.metadata.endOffset !== model.node(node).deliveredEnd) return
        this.#terms.set(node, new TermState(model, node, epoch, this.#snapshotOffsets.get(node) ?? -1))
      },
      ControllerResigned: ({ node }) => this.#terms.delete(node),
      ProcessEnded: ({ node }) => this.#terms.delete(node),
      ControllerRequestStarted: (fact) => this.#terms.get(fact.node)?.applyRequest(fact),
      ControllerRequestAnswered: (fact) => this.#respond(fact),
      BatchAppended: ({ node, replica, batch }) => replica.isMetadata && this.#append(node, batch),
      StateEntered: ({ node, state }) => state === 'fencing' && this.#terms.get(node)?.applyFencing(),
      ControllerDecided: (fact) => this.#terms.get(fact.node)?.applyDecision(fact),
    })
  }

  /** The term of a node that acts as the active controller. */
  termAt(node: number): Term | undefined {
    return this.#terms.get(node)
  }

  #append(node: number, batch: Batch): void {
    const term = this.#terms.get(node)
    if (term?.epoch !== batch.header.leaderEpoch) return
    const before = term.history.latest
    const offset = term.history.current.effectiveEnd
    const records = term.history.apply(batch)
    const after = term.history.latest
    if (records[0]?.type === 'NoOpRecord') this.#bus.emit({ type: 'ControllerIdled', node, term })
    if (after === before) return
    const changes = changesOf(records, before, after)
    this.#bus.emit({ type: 'ControllerDecided', node, term, records, offset, before, after, changes })
  }

  #respond(fact: FactOf<'ControllerRequestAnswered'>): void {
    const { node, response } = fact
    const term = this.#terms.get(node)
    const request = term?.applyResponse(fact)
    if (term === undefined || request === undefined) return
    const states = term.history.since(request.endOffset)
    const committed = states.filter(({ endOffset }) => endOffset <= this.#model.node(node).deliveredEnd)
    this.#bus.emit({ type: 'ControllerResponded', node, term, request, response, states, committed })
  }
}

function changesOf(records: readonly MetadataRecord[], before: PastState, after: PastState): PartitionChange[] {
  if (records.some(({ type }) => type === 'ClearElrRecord')) return []
  return records.flatMap((record) => {
    if (record.type !== 'PartitionChangeRecord') return []
    const [from, to] = [before, after].map((state) => state.partition(record.topicId, record.partitionId))
    if (from === undefined || to?.partitionEpoch !== from.partitionEpoch + 1) return []
    return [{ name: after.nameOf(to), from, to }]
  })
}
