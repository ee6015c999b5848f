/**
 * The group coordinators of a cluster. It follows each term from the log that the node loads, the requests that it starts, and the
 * records and decisions that it reports, and derives the facts of `facts.ts`.
 */

import type { TracedRequest } from '../../../broker/observe/events.ts'
import type { GroupEvent } from '../../../broker/observe/group-events.ts'
import { joined } from '../../../protocol/bytes.ts'
import { OFFSETS_TOPIC } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { decodeResponse } from '../../../protocol/headers.ts'
import type { Batch } from '../../facts/batch.ts'
import type { AtNode } from '../../facts/facts.ts'
import type { Cluster } from '../cluster.ts'
import type { FactBus } from '../fact-bus.ts'
import type { FactOf, Listeners } from '../facts.ts'
import { fail, type GroupRequest, groupApisByKey, groupIdsOf, producerErrors, type ResponseOf } from './call.ts'
import { Catalogs, indexFor } from './catalog.ts'
import { applyChange, endReplacement } from './classic/changes.ts'
import { ClassicGroup } from './classic/classic-group.ts'
import { applyRejoinDecision, deferralOf, startAfterJoin } from './consumer-requests.ts'
import { decide, errorForProducer, groupErrorOf, reachesGroup, validationErrors } from './requests.ts'
import { isOffsetsPartition, recordsByGroup, withRecord } from './stored-group.ts'
import { type AnsweredCall, type GroupState, type RoutedCall, Term } from './term.ts'
import { applyLoad, applyMarker, applyWrite } from './writes.ts'

type Needs = Pick<Cluster, 'nowUs' | 'settings' | 'catalogs' | 'metadataHistory' | 'node' | 'clock' | 'isExcused'>

interface AtBroker {
  /** By the name of the partition. */
  readonly terms: Map<string, Term>
  readonly pending: Map<TracedRequest, { readonly request: GroupRequest; calls: readonly RoutedCall[] }>
  /** The calls of the request that the broker is handling in this instant. */
  current: readonly RoutedCall[]
}

export class Coordinators {
  readonly catalogs = new Catalogs()
  readonly #model: Needs
  readonly #bus: FactBus
  readonly #brokers = new Map<number, AtBroker>()
  /** The groups that were used in this event. */
  readonly #unsettled = new Map<GroupState, Term>()
  /** Groups that were just downgraded. The reports before `GroupConverted` are about the consumer group that they were. */
  readonly #converted = new Set<GroupState>()

  constructor(model: Needs, bus: FactBus) {
    this.#model = model
    this.#bus = bus
    bus.addPart(this.#part())
  }

  termsAt(node: number): ReadonlyMap<string, Term> {
    return this.#at(node).terms
  }

  /** The calls that a node has started and not answered. */
  callsAt(node: number): readonly RoutedCall[] {
    return [...this.#at(node).pending.values()].flatMap(({ calls }) => calls)
  }

  applyEventEnd(): void {
    if (this.#unsettled.size === 0) return
    for (const broker of this.#brokers.values()) broker.current = []
    for (const [group, term] of this.#unsettled) {
      if (term.state === 'serving') this.#bus.emit({ type: 'GroupSettled', node: term.node.id, term, group })
    }
    this.#unsettled.clear()
  }

  #part(): Listeners {
    const change = (fact: GroupEvent & AtNode) => this.#change(fact)
    // The coordinators of other internal topics report the same events, and have no term here.
    const termOf = (fact: AtNode & { readonly partition: string }) => this.termsAt(fact.node).get(fact.partition)
    const end = ({ node }: AtNode): void => {
      for (const term of this.#at(node).terms.values()) term.state = 'over'
      this.#brokers.delete(node)
    }
    return {
      MetadataBatchCommitted: ({ records }) => this.catalogs.apply(records, this.#model.metadataHistory.latest),
      ProcessEnded: end,
      BrokerStarting: end,
      CoordinatorLoading: ({ node, partition }) => {
        if (!isOffsetsPartition(partition)) return
        const replica = this.#model.node(node).replicas.get(partition)!
        this.#at(node).terms.set(partition, new Term(this.#model, replica))
      },
      CoordinatorLoaded: (fact) => this.#load(termOf(fact)),
      CoordinatorLoadFailed: (fact) => Object.assign(termOf(fact) ?? {}, { state: 'failed' }),
      CoordinatorResigned: (fact) => {
        Object.assign(termOf(fact) ?? {}, { state: 'over' })
        this.#at(fact.node).terms.delete(fact.partition)
      },
      OffsetsVerified: (fact) => this.#resume(fact),
      CoordinatorWrote: (fact) => this.#write(fact),
      RequestStarted: (fact) => this.#start(fact),
      RequestAnswered: (fact) => this.#answer(fact),
      MemberIdIssued: change,
      MemberIdDropped: change,
      MemberJoined: change,
      MemberRemoved: change,
      RebalanceBegun: change,
      GenerationBegun: change,
      GenerationCompleted: change,
      GroupEmptied: change,
      GroupConverted: () => this.#converted.clear(),
      NodeTick: ({ node }) => {
        for (const term of this.#at(node).terms.values()) {
          term.latestWallMs = Math.max(term.latestWallMs, term.node.wallMs)
          if (term.state !== 'serving') continue
          for (const group of term.groups.values()) {
            this.#bus.emit({ type: 'GroupTick', node, term, group })
            if (group.mayLinger && !group.exists && term.hasHadTime(term.retentionCheckFrom(group.usedUs)))
              group.mayLinger = false
          }
        }
      },
    }
  }

  #load(term: Term | undefined): void {
    if (term === undefined) return
    term.state = term.node.damage.affects(term.replica.name) ? 'damaged' : 'serving'
    term.loadedUs = term.nowUs
    term.loadedEnd = term.appliedEnd = term.replica.endOffset
    if (term.state === 'serving') applyLoad(term)
    for (const group of term.groups.values()) this.#unsettled.set(group, term)
  }

  #write({ node, partition, baseOffset, endOffset, error, transactional }: FactOf<'CoordinatorWrote'>): void {
    const { terms, current } = this.#at(node)
    const term = terms.get(partition)
    if (term?.state !== 'serving') return
    const calls = transactional === 'marker' ? [] : current.filter((call) => call.term === term)
    for (const call of calls) this.#noteWrite(term, call, error, endOffset)
    if (error !== errorCode.NONE && !producerErrors.includes(error)) term.failedUs = term.nowUs
    term.hasRefusedBatch ||= error === errorCode.UNKNOWN_SERVER_ERROR
    if (endOffset > baseOffset) this.#applyBatch(term, term.replica.batches.at(-1)!, calls)
    term.appliedEnd = endOffset
    // Only the deletion of groups takes several writes, and only JoinGroup continues after its write.
    if (current.length === 1 && calls[0] !== undefined && !['DeleteGroups', 'JoinGroup'].includes(calls[0].api))
      this.#at(node).current = []
  }

  #noteWrite(term: Term, call: RoutedCall, error: number, endOffset: number): void {
    if (call.writes.length === 0) applyRejoinDecision(call, false)
    call.writes.push(error)
    call.awaitsEnd = endOffset
    if (call.api !== 'JoinGroup' || call.group?.consumer === undefined) return
    const { memberId } = call.body
    const { members } = call.group.consumer
    if (error === errorCode.NONE && members.has(memberId)) startAfterJoin(term, call.group.timeoutsOf(memberId), call)
    // A classic member cannot join while the empty consumer group cannot be deleted.
    if (error !== errorCode.NONE && members.size === 0) fail(call, errorCode.COORDINATOR_NOT_AVAILABLE)
  }

  #applyBatch(term: Term, batch: Batch, calls: readonly RoutedCall[]): void {
    if (batch.header.isControl) applyMarker(term, batch)
    for (const [id, records] of recordsByGroup(batch)) {
      const group = term.group(id)
      const call = calls.find(({ groupId }) => groupId === id)
      const before = group.stored
      const after = records.reduce(withRecord, before)
      const written = { type: 'GroupWritten', node: term.node.id, term, group, records, before, after, call } as const
      this.#bus.emit(written)
      applyWrite(written, batch)
      if (after.classic !== before.classic) group.classicStoredUs = term.nowUs
      if (before.consumer !== undefined && after.classic !== undefined) this.#converted.add(group)
      this.#unsettled.set(group, term)
    }
  }

  #change(change: GroupEvent & AtNode): void {
    const { node } = change
    const term = this.termFor(node, change.group)
    if (term?.state !== 'serving') return
    const group = term.group(change.group)
    if ((group.consumer ?? group.stored.share) !== undefined || this.#converted.has(group)) return
    const call = this.#at(node).current.find((one) => one.group === group)
    group.classic ??= new ClassicGroup()
    const { classic } = group
    this.#bus.emit({ type: 'ClassicGroupChanged', node, term, group, classic, change, call })
    applyChange(term, classic, change, call)
    group.changedUs = term.nowUs
    this.#unsettled.set(group, term)
  }

  #start({ node, api, clientId, request: traced }: FactOf<'RequestStarted'>): void {
    const broker = this.#at(node)
    const name = groupApisByKey.get(api)?.name
    broker.current = []
    if (name === undefined || traced === undefined) return
    const request = { api: name, clientId: clientId ?? '', version: traced.version, body: traced.body } as GroupRequest
    if (name !== 'TxnOffsetCommit') broker.current = this.#decide(node, request, errorCode.NONE)
    broker.pending.set(traced, { request, calls: broker.current })
  }

  /** Decides a TxnOffsetCommit, whose verification has ended. The invariants of transactions check that result. */
  #resume({ node, error, request: body }: FactOf<'OffsetsVerified'>): void {
    const broker = this.#at(node)
    const pending = [...broker.pending.values()].find(({ request }) => request.body === body)
    if (pending !== undefined) pending.calls = this.#decide(node, pending.request, error)
    broker.current = pending?.calls ?? []
    for (const call of broker.current) call.errors = call.errors.map((one) => errorForProducer(one, call.version))
  }

  /** `refusal` is an error that the request has met before it reaches its groups. */
  #decide(nodeId: number, request: GroupRequest, refusal: number): readonly RoutedCall[] {
    const node = this.#model.node(nodeId)
    const assignors = this.#model.settings.brokerValue(nodeId, 'group.consumer.assignors', node.imageEnd)
    return [...new Set(groupIdsOf(request))].flatMap((groupId, _, ids) => {
      const found = this.termFor(nodeId, groupId)
      if (found?.state === 'damaged') return []
      const term = found?.state === 'serving' && found.replica.role === 'leader' ? found : undefined
      const group = term?.group(groupId)
      const before = group?.stored ?? { offsets: [] }
      const catalog = this.catalogs.at(node.imageEnd)
      const call: RoutedCall = {
        groupId,
        isAlone: ids.length === 1,
        catalog,
        term,
        group,
        before,
        after: before,
        errors: [],
        possibleErrors: [],
        success: errorCode.NONE,
        isImpostor: false,
        writes: [],
        waitsFor: 'nothing',
        waitsSinceUs: this.#model.nowUs,
        needsEnd: term?.appliedEnd ?? 0,
        awaitsEnd: 0,
        wallMs: node.wallMs,
        deferral: term === undefined ? 'no' : deferralOf(term, group!),
        committedEnd: term?.replica.highWatermark ?? 0,
        ...request,
      }
      call.errors = validationErrors(node, assignors, call)
      if (term !== undefined) this.#unsettled.set(group!, term)
      if (call.errors.length > 0 || !reachesGroup(call)) return call
      if (refusal !== errorCode.NONE) fail(call, refusal)
      else if (term !== undefined) decide(term, group!, call)
      else if (found?.state !== 'loading') fail(call, errorCode.NOT_COORDINATOR)
      else if (call.api === 'SyncGroup') fail(call, errorCode.REBALANCE_IN_PROGRESS)
      // As in Kafka, a heartbeat succeeds while its group is loading.
      else if (call.api !== 'Heartbeat') fail(call, errorCode.COORDINATOR_LOAD_IN_PROGRESS)
      return call
    })
  }

  #answer({ node, api, request: traced, response: frame }: FactOf<'RequestAnswered'>): void {
    const broker = this.#at(node)
    const pending = traced && broker.pending.get(traced)
    broker.current = []
    if (pending === undefined) return
    broker.pending.delete(traced!)
    for (const call of pending.calls) call.group?.resets.delete(call)
    if (frame === undefined) return
    const { request, calls } = pending
    const bytes = joined(frame as readonly Uint8Array[])
    const { body: response } = decodeResponse(groupApisByKey.get(api)!, request.version, bytes, 4)
    if (request.api === 'ListGroups') {
      this.#bus.emit({ type: 'GroupsListed', node, request, response: response as ResponseOf<'ListGroups'> })
    }
    for (const call of calls) {
      const { term, group } = call
      const answered = Object.assign(call, { response }) as AnsweredCall
      const error = groupErrorOf(answered)
      if (group?.classic !== undefined) endReplacement(term!, group.classic, call)
      this.#bus.emit({ type: 'GroupCallAnswered', node, call: Object.assign(answered, { error }) })
      if (error === errorCode.REBALANCE_IN_PROGRESS && call.before.consumer) applyRejoinDecision(call, true)
    }
  }

  termFor(node: number, groupId: string): Term | undefined {
    const count = this.catalogs.at(this.#model.node(node).imageEnd).topicNamed(OFFSETS_TOPIC)?.keys.length ?? 1
    return this.#at(node).terms.get(`${OFFSETS_TOPIC}-${indexFor(groupId, count)}`)
  }

  #at(node: number): AtBroker {
    if (!this.#brokers.has(node)) this.#brokers.set(node, { terms: new Map(), pending: new Map(), current: [] })
    return this.#brokers.get(node)!
  }
}
