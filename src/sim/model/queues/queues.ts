/**
 * The share partitions of a cluster. It follows each leader from the requests that it starts and the decisions that it reports, tells
 * it what the share coordinators have answered, and derives the facts of `facts.ts`.
 */

import { type SharePartitionKey, shareStateId } from '../../../broker/coordinator/share-state-client.ts'
import type { QueueEvent } from '../../../broker/observe/queue-events.ts'
import { apis } from '../../../protocol/apis.ts'
import { joined } from '../../../protocol/bytes.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { decodeResponse } from '../../../protocol/headers.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { getOrInsert } from '../../../world/maps.ts'
import type { AtNode, TraceOf } from '../../facts/facts.ts'
import { DefaultMap } from '../default-map.ts'
import { codesOf } from '../error-codes.ts'
import type { FactBus } from '../fact-bus.ts'
import type { FactOf, Listeners } from '../facts.ts'
import { applyIntents } from './intents.ts'
import { acquisitionOf, applyAcquisition, applySettlement, applyStart, applyWriteEnd } from './leader-changes.ts'
import { type Change, LoadedQueue } from './loaded-queue.ts'
import { type Answer, Queue } from './queue.ts'
import { closesSession, type ShareCall, type ShareResult } from './share-call.ts'
import { ShareLeader } from './share-leader.ts'
import { type Needs, partitionsIn, StateCoordinators } from './state-coordinators.ts'
import { isShareStatePartition, stateRecordsIn, statesIn } from './state-log.ts'

/** After these errors, a broker repeats its call. */
export const retriedErrors = codesOf('NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE', 'COORDINATOR_LOAD_IN_PROGRESS')

export class Queues {
  readonly coordinators: StateCoordinators
  readonly #model: Needs
  readonly #bus: FactBus
  readonly #queues = new Map<string, Queue>()
  readonly #leaders = new DefaultMap((node: number) => new ShareLeader(this.#model, node, (key) => this.queueOf(key)))
  /** The call that was answered last, until the wire shows its response. */
  #answered: ShareCall | undefined

  constructor(model: Needs, bus: FactBus) {
    this.#model = model
    this.#bus = bus
    this.coordinators = new StateCoordinators(model, bus, (key) => this.queueOf(key))
    bus.addPart(this.#part())
  }

  get all(): Iterable<Queue> {
    return this.#queues.values()
  }

  queueOf(key: SharePartitionKey): Queue {
    return getOrInsert(this.#queues, shareStateId(key), () => new Queue(this.#model, key))
  }

  /** `key` is a topic id, a slash and an index. */
  queueAt(groupId: string, key: string): Queue {
    const [topicId, index] = key.split('/')
    return this.queueOf({ groupId, topicId: topicId as Uuid, partition: Number(index) })
  }

  queueIn({ group, topicId, partition }: QueueEvent): Queue {
    return this.queueOf({ groupId: group, topicId, partition: Number(partition.slice(partition.lastIndexOf('-') + 1)) })
  }

  leaderAt(node: number): ShareLeader {
    return this.#leaders.of(node)
  }

  loadedIn(fact: QueueEvent & AtNode): LoadedQueue | undefined {
    return this.leaderAt(fact.node).loaded.get(this.queueIn(fact))
  }

  #part(): Listeners {
    const model = this.#model
    const onLoaded =
      <Fact extends QueueEvent & AtNode>(apply: (loaded: LoadedQueue, fact: Fact) => void) =>
      (fact: Fact): void => {
        const loaded = this.loadedIn(fact)
        if (loaded !== undefined) apply(loaded, fact)
      }
    const end = ({ node }: AtNode): void => {
      this.#leaders.delete(node)
      for (const { loadings } of this.all) loadings.delete(node)
    }
    const sent = (fact: FactOf<'ShareFetchResponse' | 'ShareAcknowledgeResponse'>) => this.#send(fact)
    return {
      ProcessEnded: end,
      BrokerStarting: end,
      GroupWritten: (fact) => applyIntents(fact, (group, key) => this.queueAt(group, key)),
      ShareStateCallStarted: ({ call: { operation, isFromBroker, queue, before } }) => {
        if (operation === 'write' || operation === 'initialize') queue.lostFrom = Infinity
        queue.hasForeignProgress ||= operation === 'write' && !isFromBroker
        if (operation !== 'delete' || isFromBroker) return
        queue.erasedUs = model.nowUs
        queue.losses.push({ atUs: model.nowUs, before, kept: undefined })
      },
      CommittedBatchesLost: (fact) =>
        isShareStatePartition(fact.log.name) ? this.#lose(fact) : this.#loseRecords(fact),
      ShareStateCallAnswered: (fact) => this.#hear(fact),
      RequestStarted: (fact) => this.#start(fact),
      RequestAnswered: (fact) => this.#answer(fact),
      ShareFetchResponse: sent,
      ShareAcknowledgeResponse: sent,
      ShareSessionEnded: (fact) => this.#endSession(fact),
      SharePartitionLoaded: (fact) => this.#load(fact),
      SharePartitionUnloaded: onLoaded((loaded) => this.#unload(loaded)),
      ShareRecordsAcquired: onLoaded((loaded, fact) => this.#acquire(loaded, fact as TraceOf<'ShareRecordsAcquired'>)),
      ShareRecordsSettled: onLoaded((loaded, fact) => applySettlement(loaded, fact, model.nowUs)),
      ShareAcknowledgementEnded: onLoaded((loaded, { error }) => applyWriteEnd(loaded, error, model.nowUs)),
      ShareStartMoved: onLoaded((loaded, { startOffset }) => applyStart(loaded, startOffset)),
      HighWatermarkMoved: ({ node, replica }) => {
        for (const loaded of this.#leaders.get(node)?.loaded.values() ?? [])
          if (loaded.replica === replica) loaded.noteReadiness()
      },
      ReplicaRoleChanged: ({ node, partition }) => {
        for (const { name, loadings } of this.all)
          if (name === partition) Object.assign(loadings.of(node), { roleChangedUs: model.nowUs, askedUs: undefined })
      },
    }
  }

  #lose({ log, batches }: FactOf<'CommittedBatchesLost'>): void {
    const lost = stateRecordsIn(batches)
    const all = stateRecordsIn(log.batchesFrom(0))
    const before = statesIn(all)
    const kept = statesIn(all.slice(0, all.length - lost.length))
    for (const [id, key] of new Map(lost.map(({ id, record }) => [id, record.key])))
      this.queueOf(key).losses.push({ atUs: this.#model.nowUs, before: before.get(id), kept: kept.get(id) })
  }

  /** Later records at these offsets are not the ones that the groups have finished. */
  #loseRecords({ log, batches: [first] }: FactOf<'CommittedBatchesLost'>): void {
    for (const queue of this.all) {
      if (queue.log !== log || first === undefined) continue
      queue.lostFrom = Math.min(queue.lostFrom, first.header.baseOffset)
      for (const offset of queue.finished.keys()) if (offset >= queue.lostFrom) queue.finished.delete(offset)
    }
  }

  #start(fact: FactOf<'RequestStarted'>): void {
    const { node, api, request } = fact
    if (api === apis.describeShareGroupOffsets.key && request !== undefined) this.#name(node, request.body)
    if ((api !== apis.shareFetch.key && api !== apis.shareAcknowledge.key) || request === undefined) return
    const call = this.leaderAt(node).applyRequest(fact)
    // Without acknowledgements, a fetch that a quota refuses is answered at once.
    for (const [queue, { error, loaded }] of call.mayBeThrottled && call.acknowledged.size > 0 ? [] : call.fetched) {
      const loading = queue.loadings.of(node)
      const isAsked = (loading.askedUs ?? -1) >= this.coordinators.reachableSinceUs(node, queue)
      // The fetch may join a load whose failure is still on its way.
      const mayFail = call.startedUs - loading.failedUs <= this.#model.node(node).momentUs + this.#model.latencyUs
      if ((error ?? loaded) === undefined && !isAsked && !mayFail) loading.askedUs = call.startedUs
    }
  }

  /** The broker is about to make calls about these partitions. */
  #name(node: number, body: unknown): void {
    const catalog = this.#model.catalogs.at(this.#model.node(node).imageEnd)
    for (const { groupId, topics } of (body as FactOf<'DescribeShareGroupOffsetsRequest'>['body']).groups)
      for (const key of topics?.flatMap(({ topicName }) => catalog.topicNamed(topicName)?.keys ?? []) ?? [])
        this.queueAt(groupId, key)
  }

  #answer({ node, api, request, response: frame }: FactOf<'RequestAnswered'>): void {
    const leader = this.#leaders.get(node)
    const call = request && leader?.calls.get(request)
    if (leader === undefined || call === undefined) return
    leader.calls.delete(request!)
    if (frame === undefined) return
    const bytes = joined(frame as readonly Uint8Array[])
    const { body } =
      api === apis.shareFetch.key
        ? decodeResponse(apis.shareFetch, call.version, bytes, 4)
        : decodeResponse(apis.shareAcknowledge, call.version, bytes, 4)
    call.mayBeThrottled &&= body.throttleTimeMs > 0
    const results = new Map(
      partitionsIn<Omit<ShareResult, 'topicId'>>(body.responses).map((result) => {
        const key = { groupId: call.body.groupId ?? '', topicId: result.topicId, partition: result.partitionIndex }
        return [this.queueOf(key), result]
      }),
    )
    const { errorCode: error, acquisitionLockTimeoutMs: lockMs } = body
    this.#bus.emit({ type: 'ShareCallAnswered', node, call, error, lockMs, results })
    this.#answered = call
    for (const [queue, { loaded, acknowledgement }] of call.acknowledged) {
      if (acknowledgement?.ended?.error !== errorCode.NONE) continue
      const { stateEpoch, leaderEpoch } = loaded!
      const by = { member: acknowledgement.member, stateEpoch, leaderEpoch, askedUs: call.startedUs }
      for (const [offset, type] of acknowledgement.types)
        if (type !== 'release') queue.finished.set(offset, { ...by, type })
    }
    for (const queue of call.fetched.keys()) {
      const hasFailed = (results.get(queue)?.errorCode ?? errorCode.NONE) !== errorCode.NONE
      if (hasFailed || call.mayBeThrottled) queue.loadings.of(node).askedUs = undefined
      const { targets } = call.session!
      if (targets.has(queue)) targets.set(queue, hasFailed || (call.mayBeThrottled ? undefined : false))
    }
    if (!call.isAlone) for (const queue of call.session!.targets.keys()) call.session!.targets.set(queue, undefined)
  }

  #send({ node, request, body }: FactOf<'ShareFetchResponse' | 'ShareAcknowledgeResponse'>): void {
    const call = this.#answered
    this.#answered = undefined
    if (call?.clientId !== request.clientId || call.correlationId !== request.correlationId) return
    const isEmpty = body.responses.every(({ partitions }) =>
      partitions.every((one) => one.errorCode === errorCode.NONE),
    )
    this.#bus.emit({ type: 'ShareResponseSent', node, call, connection: request.connection, hasErrors: !isEmpty })
    if (call.session !== undefined && call.body.shareSessionEpoch === 0) call.session.connection = request.connection
  }

  #endSession({ node, group, member }: FactOf<'ShareSessionEnded'>): void {
    const leader = this.leaderAt(node)
    const session = leader.sessionOf(group, member)
    if (session === undefined) return leader.tenantSessions.applyEnd(group, member)
    const isAsked = [...leader.calls.values()].some((call) => call.session === session && closesSession(call))
    session.end = isAsked ? 'closed' : 'disconnected'
    leader.sessions.delete(session)
    for (const queue of this.all) {
      if (queue.group !== group) continue
      if (!leader.hasSessionOf(group)) queue.loadings.of(node).askedUs = undefined
      for (const { lock } of leader.loaded.get(queue)?.records.values() ?? [])
        if (lock?.member === member) lock.isOrphaned = true
    }
  }

  #load(fact: FactOf<'SharePartitionLoaded'>): void {
    const queue = this.queueIn(fact)
    const replica = queue.log?.replicaAt(fact.node)
    if (replica === undefined) return
    const loaded = new LoadedQueue(this.#model, queue, replica, fact)
    const loading = queue.loadings.of(fact.node)
    const confirmations = queue.answersSince(loading.unloadedUs).filter((one) => confirms(one, loaded))
    loaded.confirmedUs = Math.max(0, ...confirmations.map(({ call }) => call.startedUs))
    loading.askedUs = undefined
    this.leaderAt(fact.node).loaded.set(queue, loaded)
    loaded.noteChange()
  }

  #unload({ node, queue, acknowledgements }: LoadedQueue): void {
    const atUs = this.#model.nowUs
    for (const acknowledgement of acknowledgements) acknowledgement.ended = { atUs }
    queue.loadings.of(node.id).unloadedUs = atUs
    this.leaderAt(node.id).loaded.delete(queue)
  }

  #acquire(loaded: LoadedQueue, fact: TraceOf<'ShareRecordsAcquired'>): void {
    const { node, member, ranges } = fact
    const acquisition = acquisitionOf(loaded, this.leaderAt(node).fetchesOf(member, loaded.queue), fact)
    this.#bus.emit({ type: 'RecordsAcquired', node, loaded, member, ranges, ...acquisition })
    applyAcquisition(loaded, fact, acquisition, this.#model.nowUs)
  }

  /** A request does not name its sender, so every leader may be the one that receives the response. */
  #hear({ call, result }: FactOf<'ShareStateCallAnswered'>): void {
    if (result === undefined) return
    const { queue, operation, asked } = call
    const replicas = operation === 'read' ? (queue.log?.replicas ?? []) : []
    const bounds = new Map(
      replicas.map(({ node, startOffset, highWatermark }) => [node.id, { startOffset, highWatermark }]),
    )
    const answer = { call, result, atUs: this.#model.nowUs, bounds }
    queue.answers.push(answer)
    if (retriedErrors.includes(result.errorCode)) return
    // A leader whose high watermark may lag cannot choose a first start offset yet.
    const mayFail = operation === 'read' && result.startOffset < 0 && queue.log?.replicationFactor !== 1
    if (result.errorCode !== errorCode.NONE || mayFail)
      for (const loading of queue.loadings.values())
        Object.assign(loading, { askedUs: undefined, failedUs: answer.atUs })
    for (const leader of this.#leaders.values()) {
      const loaded = leader.loaded.get(queue)
      if (loaded === undefined || (operation !== 'write' && operation !== 'summarize')) continue
      if (!confirms(answer, loaded)) loaded.mayBeFenced ||= asked.leaderEpoch === loaded.leaderEpoch
      else applyConfirmation(loaded, answer)
      loaded.mayBeFenced ||= looksReset(answer, loaded)
    }
  }
}

/** Whether a response shows that the share coordinator has the state that a leader has loaded, and no later leader. */
function confirms({ call: { operation, asked }, result }: Answer, { stateEpoch, leaderEpoch }: LoadedQueue): boolean {
  if (result.errorCode !== errorCode.NONE || asked.leaderEpoch !== leaderEpoch) return false
  if (operation === 'write') return asked.stateEpoch === stateEpoch
  return (
    result.stateEpoch === stateEpoch &&
    result.leaderEpoch <= leaderEpoch &&
    (operation === 'read' || result.startOffset >= 0)
  )
}

/** Whether a summary cannot be distinguished from that of a state which Apache Kafka has reset within its epoch. */
function looksReset({ call, result }: Answer, { queue, stateEpoch, startOffset }: LoadedQueue): boolean {
  if (call.operation !== 'summarize' || result.deliveryCompleteCount !== 0) return false
  const isAhead = (earlier: Answer): boolean => {
    const state = earlier.call.operation === 'write' ? earlier.call.asked : earlier.result
    const finished = state.startOffset + Math.max(state.deliveryCompleteCount, 0)
    return (
      earlier.result.errorCode === errorCode.NONE && state.stateEpoch === stateEpoch && finished > result.startOffset
    )
  }
  return result.startOffset > startOffset || queue.answers.some(isAhead)
}

function applyConfirmation(loaded: LoadedQueue, { call: { operation, asked, startedUs } }: Answer): void {
  loaded.confirmedUs = Math.max(loaded.confirmedUs, startedUs)
  if (operation !== 'write') return
  const isMissing = ({ offset, delivery }: Change): boolean =>
    offset >= asked.startOffset &&
    !asked.stateBatches.some(
      ({ firstOffset, lastOffset, deliveryState, deliveryCount }) =>
        firstOffset <= offset &&
        offset <= lastOffset &&
        deliveryState === delivery?.deliveryState &&
        deliveryCount === delivery.deliveryCount,
    )
  for (const each of [loaded, ...loaded.acknowledgements]) each.unstored = each.unstored.filter(isMissing)
}
