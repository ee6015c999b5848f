/**
 * Decides which replica a trace event or a response belongs to, and applies the facts about replicas. A directory name is not an
 * identity: a topic can be created again, and a replica can move away and back.
 */

import { errorCode } from '../../../protocol/errors.ts'
import { batchBytes, batchLastOffset } from '../../../protocol/record-batch.ts'
import { type Uuid, ZERO_UUID } from '../../../protocol/uuid.ts'
import { BatchCopies } from '../../facts/batch.ts'
import type { OnWire } from '../../facts/facts.ts'
import { batchesOn, topicIdOn } from '../../facts/log-files.ts'
import type { PartitionResponse } from '../../facts/partition-responses.ts'
import type { Cluster } from '../cluster.ts'
import type { FactBus } from '../fact-bus.ts'
import type { AtReplica, Fact, Listeners, ReplicaEvent } from '../facts.ts'
import type { Node, NodeState, PartitionLog } from './node.ts'
import { ReplicaState } from './replica.ts'

type Needs = Pick<Cluster, 'nowUs' | 'topicNames' | 'node'>

export class ReplicaTracker {
  readonly #model: Needs
  readonly #bus: FactBus
  readonly #logOf: (topicId: Uuid, name: string) => PartitionLog
  /** The replicas of earlier processes that the current process of their node has not loaded yet. */
  readonly #awaited = new Set<ReplicaState<Node>>()
  readonly #copies = new BatchCopies()

  constructor(model: Needs, bus: FactBus, logOf: (topicId: Uuid, name: string) => PartitionLog) {
    this.#model = model
    this.#bus = bus
    this.#logOf = logOf
    bus.addPart(this.#part())
  }

  /** Emits the event as a fact about its replica. */
  trace(node: NodeState, event: ReplicaEvent): void {
    const { type, partition: name } = event
    // A removed log still finishes the flush, cleaning or truncation that it had begun. Its name is not reused until then.
    const beginsReplica = type === 'LogLoaded' || type === 'ReplicaRoleChanged' || type === 'BatchAppended'
    if (!beginsReplica && node.removed.has(name) && !node.replicas.has(name)) return
    let replica = node.replicas.get(name)
    if (replica === undefined || this.#isOfAnotherLog(replica, event)) {
      const removed = replica === undefined ? node.removed.get(name) : undefined
      replica = this.#create(node, name)
      // A crash may have interrupted the removal of a log, which then still has its start and names its epochs.
      if (removed !== undefined && event.type === 'LogLoaded') {
        replica.startOffset = Math.min(event.startOffset, Math.max(removed.startOffset, removed.log?.startOffset ?? 0))
        inheritEpochs(replica, removed)
      }
    }
    const isRemoval = event.type === 'ReplicaRoleChanged' && event.role === 'none'
    const isInUse = type === 'BatchAppended' || type === 'LogBegunAnew' || type === 'ReplicaRoleChanged'
    if (isInUse && !isRemoval && this.#awaited.has(replica)) replica = this.#notLoaded(node, replica)
    if (event.type === 'ReplicaRoleChanged') replica.log ??= this.#logOf(event.topicId, name)
    const batch = event.type === 'BatchAppended' ? this.#copies.of(event.batch) : undefined
    this.#bus.emit(Object.assign(event, { replica, batch }) as Fact)
    if (isRemoval) this.#remove(node, replica)
  }

  /** Emits one partition of a response as a fact, unless it may belong to either of two topics with the same name. */
  respond(node: NodeState, { request }: OnWire, response: PartitionResponse): void {
    const topicId = response.topicId === ZERO_UUID ? undefined : response.topicId
    const topic = topicId === undefined ? response.topic : this.#model.topicNames.get(topicId)
    if (topic === undefined) return
    const name = `${topic}-${response.index}`
    const current = node.replicas.get(name)
    const removed = node.removed.get(name)
    const known = [current, removed].filter((one) => one !== undefined && (topicId ?? one.topicId) === one.topicId)
    if ((known.length === 2 && current!.createdUs >= request.atUs) || (removed?.createdUs ?? 0) > request.atUs) return
    const replica = known[0] ?? new ReplicaState<Node>(node, name, 0)
    if (!replica.awaitsCut) this.#bus.emit(Object.assign(response, { node: node.id, replica, request }))
  }

  /** The broker has loaded all logs that it has. */
  ready(node: NodeState): void {
    for (const replica of [...this.#awaited].filter((one) => one.node === node)) {
      const isKept = replica.log === undefined || (replica.log.isAssignedTo(node.id) && !replica.wasMovedAway)
      if (isKept) this.#notLoaded(node, replica)
      else this.#remove(node, replica)
    }
  }

  #isOfAnotherLog(replica: ReplicaState<Node>, event: ReplicaEvent): boolean {
    if (replica.topicId === undefined) return false
    if (event.type === 'ReplicaRoleChanged') return event.topicId !== replica.topicId
    if (event.type !== 'LogLoaded') return false
    // A process may have created a new log and crashed before it reported a role.
    if (replica.wasMovedAway && event.endOffset === 0) return true
    return (topicIdOn(replica.node.disk(), replica.name) ?? replica.topicId) !== replica.topicId
  }

  #notLoaded(node: NodeState, replica: ReplicaState<Node>): ReplicaState<Node> {
    this.#awaited.delete(replica)
    if (replica.wasMovedAway) return Object.assign(this.#create(node, replica.name), { log: replica.log })
    if (replica.endOffset > 0) this.#bus.emit({ type: 'LogMissing', node: node.id, replica })
    return replica
  }

  #create(node: NodeState, name: string): ReplicaState<Node> {
    const before = node.replicas.get(name)
    if (before !== undefined) this.#remove(node, before)
    const replica = new ReplicaState<Node>(node, name, this.#model.nowUs)
    // An empty log that was moved away and back looks like a new one, and may still name its epochs.
    if (before?.wasMovedAway) inheritEpochs(replica, before)
    node.replicas.set(name, replica)
    return replica
  }

  #remove(node: NodeState, replica: ReplicaState<Node>): void {
    this.#awaited.delete(replica)
    node.replicas.delete(replica.name)
    node.removed.set(replica.name, replica)
  }

  #part(): Listeners {
    // A stand-in for a log enters no state, and cuts at once.
    const truncated = (fact: AtReplica) =>
      Object.assign(stateOf(fact), {
        truncatedUs: this.#model.nowUs,
        awaitsCut: fact.replica.truncationBeganUs !== undefined,
      })
    return {
      ProcessEnded: ({ node }) => {
        for (const replica of this.#model.node(node).replicas.values()) this.#awaited.add(replica)
      },
      DiskReplaced: ({ node }) => {
        const { replicas, removed } = this.#model.node(node)
        for (const replica of replicas.values()) this.#awaited.delete(replica)
        replicas.clear()
        removed.clear()
      },
      BatchAppended: (fact) => stateOf(fact).applyAppend(fact.batch),
      BatchRecovered: (fact) => stateOf(fact).applyAppend(fact.batch),
      LogFlushed: (fact) => stateOf(fact).applyFlush(fact.endOffset),
      LogTruncated: (fact) => truncated(fact).applyTruncation(fact.endOffset),
      LogBegunAnew: (fact) => truncated(fact).applyRestart(fact.offset),
      SegmentsCut: (fact) => Object.assign(stateOf(fact), { awaitsCut: false }),
      LogMissing: (fact) => stateOf(fact).applyLoad(0, 0),
      LogLoaded: (fact) => this.#load(stateOf(fact), fact.startOffset, fact.endOffset),
      ReplicaRoleChanged: (fact) => stateOf(fact).applyRole(fact, this.#model.nowUs),
      StateEntered: ({ node, state, partition = '' }) => {
        const replica = this.#model.node(node).replicas.get(partition)
        if (state === 'swapping-segments') replica?.applySwap(true)
        if (state === 'truncating-log') replica?.applyTruncationStart(this.#model.nowUs)
      },
      SegmentsCleaned: (fact) => stateOf(fact).applySwap(false),
      LogCleaned: (fact) => set(fact, 'cleanedTo', fact.endOffset),
      SegmentRolled: (fact) => stateOf(fact).applyRoll(fact.baseOffset, this.#model.nowUs),
      HighWatermarkMoved: (fact) => set(fact, 'highWatermark', fact.highWatermark),
      LogStartMoved: (fact) => set(fact, 'startOffset', Math.max(fact.replica.startOffset, fact.startOffset)),
      Produced: (fact) => {
        if (fact.errorCode === errorCode.NONE) expose(fact, fact.replica.batchAt(fact.baseOffset)?.header.lastOffset)
      },
      Fetched: (fact) => {
        const { records } = fact
        for (let at = 0; at < records.length; at += batchBytes(records, at)) expose(fact, batchLastOffset(records, at))
      },
    }
  }

  #load(replica: ReplicaState<Node>, startOffset: number, endOffset: number): void {
    const { node, name, log } = replica
    const tracedEnd = replica.endOffset
    this.#awaited.delete(replica)
    if (log?.isAssignedTo(node.id)) replica.wasMovedAway = false
    replica.applyLoad(startOffset, endOffset)
    if (endOffset <= tracedEnd) return
    for (const { header, bytes } of batchesOn(node.disk(), name)) {
      if (header.baseOffset < tracedEnd || header.lastOffset >= endOffset) continue
      this.#bus.emit({ type: 'BatchRecovered', node: node.id, replica, batch: this.#copies.of(bytes) })
    }
  }
}

function inheritEpochs(replica: ReplicaState<Node>, { epochsLed, epochsLost }: ReplicaState<Node>): void {
  for (const epoch of [...epochsLed, ...epochsLost]) replica.epochsLost.add(epoch)
}

/** Facts carry the read-only view of a replica. Only the model may change it. */
function stateOf({ replica }: AtReplica): ReplicaState<Node> {
  return replica as ReplicaState<Node>
}

function set(fact: AtReplica, field: 'highWatermark' | 'startOffset' | 'exposedEnd' | 'cleanedTo', to: number): void {
  stateOf(fact)[field] = to
}

function expose(fact: AtReplica, lastOffset = -1): void {
  set(fact, 'exposedEnd', Math.max(fact.replica.exposedEnd, lastOffset + 1))
}
