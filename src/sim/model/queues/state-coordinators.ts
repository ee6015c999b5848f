/** The share coordinators of a cluster. It follows each term from the log that the node loads, its requests and its records. */

import { DELETED, type SharePartitionKey } from '../../../broker/coordinator/share-state-client.ts'
import { SHARE_STATE_TOPIC } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { AtNode } from '../../facts/facts.ts'
import type { Calm } from '../calm.ts'
import { EVERYTHING, LOCAL } from '../clock.ts'
import type { Cluster } from '../cluster.ts'
import { DefaultMap } from '../default-map.ts'
import { codesOf } from '../error-codes.ts'
import type { FactBus } from '../fact-bus.ts'
import type { FactOf } from '../facts.ts'
import { indexFor } from '../groups/catalog.ts'
import type { Node, Replica } from '../nodes/node.ts'
import type { Queue, StateResult } from './queue.ts'
import { errorsOf, type ShareState, type StateFields, stateAfter, withStateRecord } from './share-state.ts'
import { isShareStatePartition, stateRecordsIn, statesIn } from './state-log.ts'
import { type StateCall, StateTerm } from './state-term.ts'

export type Needs = Cluster & { readonly latencyUs: number; readonly calm: Calm }

type Listed<Partition> = readonly { readonly topicId: Uuid; readonly partitions: readonly Partition[] }[]

/** The epoch of a deleted state is kept for this long. */
const DELETED_RETENTION_MS = 86_400_000
/** More than the first and the longest pause before a broker repeats a request to a share coordinator. */
const FIRST_BACKOFF_US = 50_000
const BACKOFF_US = 1_100_000
/** More network hops than it takes to connect, to log in and to make a call. */
const HOPS = 40
/** What a node may need for a few reads and timers, each after those of other requests. */
export const MOMENTS = 4
/** A coordinator that has forgotten the state of a deleted topic finds other errors. */
const ofUnknownPartition = codesOf(
  'UNKNOWN_TOPIC_OR_PARTITION',
  'INVALID_REQUEST',
  'FENCED_STATE_EPOCH',
  'FENCED_LEADER_EPOCH',
)

export class StateCoordinators {
  readonly #model: Needs
  readonly #bus: FactBus
  readonly #queueOf: (key: SharePartitionKey) => Queue
  /** By node, and by the name of the partition or by request. */
  readonly #terms = new DefaultMap<number, Map<string, StateTerm>>(() => new Map())
  readonly #pending = new DefaultMap<number, Map<object, readonly StateCall[]>>(() => new Map())
  /** The calls of the request in progress that have yet to write. */
  #ahead: StateCall[] = []
  #latestWallMs = 0
  /** By node, for how long its disk had been reading at each tick. */
  readonly #readUs = new DefaultMap<number, { readonly atUs: number; readonly readUs: number }[]>(() => [])

  constructor(model: Needs, bus: FactBus, queueOf: (key: SharePartitionKey) => Queue) {
    this.#model = model
    this.#bus = bus
    this.#queueOf = queueOf
    const termOf = (fact: AtNode & { readonly partition: string }) => this.termsAt(fact.node).get(fact.partition)
    const end = ({ node }: AtNode): void => {
      this.#terms.delete(node)
      this.#pending.delete(node)
      this.#ahead = []
    }
    bus.addPart({
      ProcessEnded: end,
      BrokerStarting: end,
      CoordinatorLoading: ({ node, partition }) => {
        if (isShareStatePartition(partition))
          this.#terms.of(node).set(partition, new StateTerm(model.node(node).replicas.get(partition)!))
      },
      CoordinatorLoaded: (fact) => this.#load(termOf(fact)),
      CoordinatorLoadFailed: (fact) => Object.assign(termOf(fact) ?? {}, { state: 'failed' }),
      CoordinatorResigned: (fact) => {
        const term = termOf(fact)
        Object.assign(term ?? {}, { state: 'over', finalEnd: term?.replica.highWatermark })
        this.#terms.of(fact.node).delete(fact.partition)
      },
      CoordinatorWrote: (fact) => this.#write(termOf(fact), fact),
      ShareStateRequestStarted: (fact) => this.#start(fact),
      ShareStateDecided: (fact) => this.#decide(termOf(fact)),
      ShareStateRequestAnswered: (fact) => this.#answer(fact),
      ShareStatePruned: (fact) => {
        this.#readWallClocks()
        Object.assign(termOf(fact) ?? {}, { prunedEnd: fact.offset })
      },
      NodeTick: ({ node }) => {
        this.#readUs.of(node).push({ atUs: model.nowUs, readUs: model.node(node).diskReadUs })
        this.#readWallClocks()
        for (const term of this.termsAt(node).values()) {
          if (!term.isCommitted(term.endAtTick)) term.troubledUs = model.nowUs
          term.endAtTick = term.replica.endOffset
        }
      },
    })
  }

  termsAt(node: number): ReadonlyMap<string, StateTerm> {
    return this.#terms.of(node)
  }

  /** The calls that a node has started and not answered. */
  callsAt(node: number): readonly StateCall[] {
    return [...this.#pending.of(node).values()].flat()
  }

  /** The term of the committed leader, if it serves the state. */
  termOf(queue: Queue): StateTerm | undefined {
    const { metadata } = this.#model
    const topicId = metadata.topicId(SHARE_STATE_TOPIC)
    if (topicId === undefined) return undefined
    const partitions = metadata.partitionsOf(topicId)
    const index = indexFor(queue.id, partitions.length)
    const term = this.#terms.get(partitions[index]?.leader ?? -1)?.get(`${SHARE_STATE_TOPIC}-${index}`)
    return term?.state === 'serving' ? term : undefined
  }

  /**
   * Whether a node has had more than `allowedUs`, and the time for a call to a coordinator and its commit. That is short if the call
   * needs neither the network, nor another replica, nor a sync.
   */
  isLate(node: Node, term: StateTerm | undefined, sinceUs: number, allowedUs = 0): boolean {
    const isLocal = term?.node === node && commitsAtOnce(term.replica)
    return this.#hasHad(node, sinceUs, allowedUs + (isLocal ? 0 : node.slackUs + 2 * HOPS * this.#model.latencyUs))
  }

  /** As `isLate`, for a leader. The model knows exactly when it waits for its own coordinator, however long the commit takes. */
  isLeaderLate(node: Node, queue: Queue, sinceUs: number): boolean {
    const term = this.termOf(queue)
    if (this.isLate(node, term, sinceUs)) return true
    if (term?.node !== node || this.callsAt(node.id).some((call) => call.queue === queue)) return false
    return this.#hasHad(node, Math.max(sinceUs, queue.answers.at(-1)?.atUs ?? 0), 0)
  }

  #hasHad(node: Node, sinceUs: number, allowedUs: number): boolean {
    const fromUs = Math.max(sinceUs, node.quietSinceUs())
    const readUs = node.diskReadUs - (this.#readUs.of(node.id).findLast(({ atUs }) => atUs <= fromUs)?.readUs ?? 0)
    return node.hasWaited(fromUs, allowedUs + MOMENTS * node.momentUs + readUs)
  }

  /**
   * Since when the calls of a node about a state have had to get their outcomes promptly, if none was made before `firstUs`. It is in
   * the future if they need not now.
   */
  reachableSinceUs(node: number, queue: Queue, firstUs = queue.createdUs): number {
    const { nodes, calm, nowUs } = this.#model
    const term = this.termOf(queue)
    if (term === undefined) return Infinity
    const timeoutUs = this.#timeoutUs(node)
    const mayTimeOut =
      HOPS * this.#model.latencyUs > timeoutUs || this.callsAt(term.node.id).some((call) => this.#isSlow(call))
    if (mayTimeOut && (term.node.id !== node || !term.isCommitted(term.replica.endOffset))) return Infinity
    const needsOthers = term.node.id !== node || term.replica.log?.partition?.replicas.length !== 1
    const isAlone = nodes.filter(({ options }) => options.roles.includes('broker')).length === 1
    const calmUs = calm.sinceUs({
      machines: (needsOthers ? nodes : [term.node]).map(({ id }) => id),
      leaders: [term.replica],
      // In a property, the other replicas are stand-ins that the model does not know as nodes.
      needs: needsOthers ? EVERYTHING : LOCAL,
      recoveryUs: isAlone ? 0 : timeoutUs + BACKOFF_US,
    })
    const knownUs = this.#model.node(node).imageEnd < term.node.recentImageEnd ? nowUs : 0
    const sinceUs = Math.max(calmUs, term.loadedUs, term.troubledUs, knownUs)
    // The pause before a retry doubles, so it is hardly longer than the call has taken so far.
    return sinceUs + (sinceUs < firstUs ? 0 : Math.min(BACKOFF_US, sinceUs - firstUs + FIRST_BACKOFF_US))
  }

  /** As `reachableSinceUs`, but a call about a deleted topic is repeated until its time is up. */
  settledSinceUs(node: number, queue: Queue): number {
    const refusedUs =
      queue.answers.at(-1)?.result.errorCode === errorCode.UNKNOWN_TOPIC_OR_PARTITION
        ? queue.answers.at(-1)!.atUs
        : -Infinity
    return Math.max(this.reachableSinceUs(node, queue), refusedUs + BACKOFF_US)
  }

  /** Whether a state is deleted, and its epoch need not be kept any longer. */
  mayBeForgotten(state: ShareState | undefined): boolean {
    return state?.startOffset === DELETED && state.createdMs! + DELETED_RETENTION_MS <= this.#readWallClocks()
  }

  /** Returns the latest time that the clock of any coordinator has shown. */
  #readWallClocks(): number {
    for (const [node, { size }] of this.#terms)
      if (size > 0) this.#latestWallMs = Math.max(this.#latestWallMs, this.#model.node(node).wallMs)
    return this.#latestWallMs
  }

  #timeoutUs(node: number): number {
    return this.#model.node(node).setting('internal.share.state.request.timeout.ms') * 1000
  }

  /** Whether its sender may give up the request before the response arrives. */
  #isSlow({ term, startedUs }: StateCall): boolean {
    return (
      term !== undefined &&
      this.#model.nowUs - startedUs > Math.min(this.#timeoutUs(term.node.id) / 2, term.timeoutUs / 2)
    )
  }

  #load(term: StateTerm | undefined): void {
    if (term === undefined) return
    term.state = term.node.damage.affects(term.replica.name) ? 'damaged' : 'serving'
    term.loadedUs = this.#model.nowUs
    if (term.state === 'damaged') return
    term.records = [...stateRecordsIn(term.replica.batches)]
    term.states = statesIn(term.records)
  }

  #start({ node, clientId, operation, request }: FactOf<'ShareStateRequestStarted'>): void {
    const { groupId, topics } = request as { readonly groupId: string; readonly topics: Listed<StateFields> }
    const isEmpty = groupId === '' || topics.some(({ partitions }) => partitions.length === 0)
    const isFromBroker = clientId === 'self' || /^node-\d+$/.test(clientId ?? '')
    const calls: StateCall[] = []
    for (const { topicId, ...asked } of isEmpty ? [] : partitionsIn(topics)) {
      const queue = this.#queueOf({ groupId, topicId, partition: asked.partition })
      const call = this.#callOf(
        node,
        { operation, queue, asked, isFromBroker },
        calls.findLast((one) => one.queue === queue),
      )
      calls.push(call)
      this.#bus.emit({ type: 'ShareStateCallStarted', node, call })
    }
    this.#pending.of(node).set(request, calls)
    this.#ahead = calls.filter(({ term }) => term !== undefined)
  }

  #callOf(
    node: number,
    fields: Pick<StateCall, 'operation' | 'queue' | 'asked' | 'isFromBroker'>,
    earlier?: StateCall,
  ): StateCall {
    const { operation, queue, asked } = fields
    const catalog = this.#model.catalogs.at(this.#model.node(node).imageEnd)
    const found = this.termsAt(node).get(catalog.partitionFor(SHARE_STATE_TOPIC, queue.id) ?? '')
    const term = found?.state === 'serving' && found.replica.role === 'leader' ? found : undefined
    const before = earlier === undefined ? term?.states.get(queue.id) : earlier.after
    const applying = errorsOf(operation, asked, before)
    const errors =
      term === undefined
        ? codesOf(found?.state === 'loading' ? 'COORDINATOR_LOAD_IN_PROGRESS' : 'NOT_COORDINATOR')
        : asked.partition < 0
          ? codesOf('INVALID_REQUEST')
          : catalog.topicNamed('', queue.topicId)?.keys[asked.partition] !== undefined
            ? applying
            : catalog.deleted.some(({ id }) => id === queue.topicId)
              ? ofUnknownPartition
              : [...applying, errorCode.UNKNOWN_TOPIC_OR_PARTITION]
    // A broker deletes a state by initializing it. Its DeleteShareGroupState has no epoch, and must not erase a later state.
    const changesNothing = errors.length > 0 || (operation === 'delete' && fields.isFromBroker)
    return {
      ...fields,
      startedUs: this.#model.nowUs,
      term,
      isKnown: found?.state !== 'damaged' && !this.mayBeForgotten(before),
      errors,
      before,
      after: changesNothing ? before : stateAfter(operation, asked, before),
      records: [],
      needsEnd: Infinity,
    }
  }

  /** The call whose records are written next. */
  get writing(): StateCall | undefined {
    return this.#ahead[0]
  }

  #write(term: StateTerm | undefined, { node, baseOffset, endOffset, error }: FactOf<'CoordinatorWrote'>): void {
    if (term?.state !== 'serving') return
    const call = this.#ahead[0]?.term === term ? this.#ahead[0] : undefined
    if (call !== undefined) Object.assign(call, { written: error, needsEnd: endOffset })
    if (error !== errorCode.NONE) {
      term.troubledUs = this.#model.nowUs
      term.updates.clear()
      if (call !== undefined) this.#ahead.shift()
    }
    for (const written of endOffset > baseOffset ? stateRecordsIn(term.replica.batches.slice(-1)) : []) {
      const { id, record, offset } = written
      const before = term.states.get(id)
      const after = withStateRecord(before, record)
      const queue = this.#queueOf(record.key)
      if (call === undefined) {
        this.#bus.emit({ type: 'ShareStateRewritten', node, term, queue, record, offset, before, after })
        term.updates.set(id, 0)
      }
      if (record.type === 'ShareSnapshot' && record.value !== null) term.snapshotOffsets.set(id, offset)
      call?.records.push(written)
      term.records.push(written)
      term.states.set(id, after)
    }
  }

  #decide(term: StateTerm | undefined): void {
    const call = this.#ahead[0]
    if (term === undefined || call?.term !== term) return
    this.#ahead.shift()
    const { queue, records } = call
    if (call.isKnown)
      this.#bus.emit({ type: 'ShareStateWritten', node: term.node.id, term, call, stored: term.states.get(queue.id) })
    const isSnapshot = records[0]?.record.type === 'ShareSnapshot'
    // The first parts of a snapshot may cover the previous state, and the others then count as updates.
    if (isSnapshot && records.length > 1) term.updates.delete(queue.id)
    else if (isSnapshot) term.updates.set(queue.id, 0)
    else if (term.updates.has(queue.id)) term.updates.set(queue.id, term.updates.get(queue.id)! + records.length)
  }

  #answer({ node, request, response }: FactOf<'ShareStateRequestAnswered'>): void {
    const calls = this.#pending.of(node).get(request)
    this.#pending.of(node).delete(request)
    if (calls?.includes(this.#ahead[0]!)) this.#ahead = []
    const results = partitionsIn((response as { readonly results: Listed<StateResult> }).results)
    for (const [at, call] of calls?.entries() ?? []) {
      if (this.#isSlow(call)) call.term!.troubledUs = this.#model.nowUs
      const found = results[at]
      const result =
        found?.topicId === call.queue.topicId && found.partition === call.asked.partition ? found : undefined
      this.#bus.emit({ type: 'ShareStateCallAnswered', node, call, result })
    }
  }
}

export function partitionsIn<Partition>(topics: Listed<Partition>) {
  return topics.flatMap(({ topicId, partitions }) => partitions.map((partition) => ({ topicId, ...partition })))
}

/** Whether a record is committed when it is appended. */
export function commitsAtOnce({ log, recentConfigs }: Replica): boolean {
  return log?.partition?.replicas.length === 1 && recentConfigs.every(({ flushMessages }) => flushMessages > 2 ** 31)
}
