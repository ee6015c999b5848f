/** Remembers the state of a node when a client sent it a request, so that the response can be checked against the interval since. */

import type { LogConfig } from '../../../broker/config/topic-settings.ts'
import { type Uuid, ZERO_UUID } from '../../../protocol/uuid.ts'
import type { OnWire } from '../../facts/facts.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'

/** A partition as a request names it. The version decides whether the name is empty or the id is zero. */
export interface Address {
  readonly topic: string
  readonly topicId?: Uuid
  readonly index: number
}

/** A replica when the request was sent. Since then its offsets have only grown. */
export interface ReplicaBefore
  extends Pick<Replica, 'role' | 'leaderEpoch' | 'startOffset' | 'endOffset' | 'highWatermark' | 'rewrites'> {
  readonly replica: Replica
  readonly configs: readonly LogConfig[]
}

/** A partition during an interval in which its identity, and the role and epoch of its replica, did not change. */
export interface PartitionInterval {
  /** The name of its directory, for messages. */
  readonly name: string
  /** The metadata that the node had, oldest first. */
  readonly states: readonly PastState[]
  /** Undefined if there is no such topic. */
  readonly topicId: Uuid | undefined
  readonly exists: boolean
  /** Undefined if the node has no replica of it in use. */
  readonly before: ReplicaBefore | undefined
}

interface NodeBefore {
  readonly incarnation: number
  readonly imageEnd: number
  readonly replicas: ReadonlyMap<string, ReplicaBefore | undefined>
}

export class Intervals {
  readonly #starts = new WeakMap<SeenRequest, NodeBefore>()

  /** Notes a request, and the partitions that its response will be checked for. */
  begin(model: Model, { node: id, request, isFromClient }: OnWire, partitions: readonly Address[] = []): undefined {
    const { isServing, incarnation, imageEnd, replicas } = model.node(id)
    if (!isFromClient || !isServing) return
    const names = partitions.map((address) => nameOf(model, address))
    const before = new Map(names.map((name) => [name, snapshotOf(replicas.get(name))]))
    this.#starts.set(request, { incarnation, imageEnd, replicas: before })
  }

  /** The metadata that the node has had since the request, oldest first. Undefined if it was starting or stopping. */
  states(model: Model, { node: id, request }: OnWire): readonly PastState[] | undefined {
    const start = this.#starts.get(request)
    const { isServing, incarnation, imageEnd, deliveredEnd } = model.node(id)
    if (!isServing || start?.incarnation !== incarnation) return undefined
    const lastOffset = Math.max(imageEnd, deliveredEnd)
    return model.metadataHistory.since(start.imageEnd).filter(({ endOffset }) => endOffset <= lastOffset)
  }

  /** Returns undefined if the partition has changed so much that the response cannot be predicted. */
  partition(model: Model, fact: OnWire, address: Address): PartitionInterval | undefined {
    const states = this.states(model, fact)
    const name = nameOf(model, address)
    const replicas = this.#starts.get(fact.request)?.replicas
    if (states === undefined || replicas?.has(name) !== true) return undefined
    const [before, now] = [replicas.get(name), snapshotOf(model.node(fact.node).replicas.get(name))]
    if (!isSameReplica(before, now)) return undefined
    const topicId = topicIdIn(states[0]!, address)
    const exists = states[0]!.partition(topicId, address.index) !== undefined
    const isSame = (state: PastState) =>
      topicIdIn(state, address) === topicId && (state.partition(topicId, address.index) !== undefined) === exists
    if (!states.every(isSame)) return undefined
    return { name, states, topicId, exists, before: before?.replica.topicId === topicId ? before : undefined }
  }
}

/** Whether the request names the topic by its id. */
export function isById({ topicId }: Address): boolean {
  return topicId !== undefined && topicId !== ZERO_UUID
}

function nameOf(model: Model, address: Address): string {
  const topic = isById(address) ? (model.topicNames.get(address.topicId!) ?? address.topicId) : address.topic
  return `${topic}-${address.index}`
}

function topicIdIn(state: PastState, address: Address): Uuid | undefined {
  if (!isById(address)) return state.topicId(address.topic)
  return state.topics.has(address.topicId!) ? address.topicId : undefined
}

function snapshotOf(replica: Replica | undefined): ReplicaBefore | undefined {
  if (replica === undefined || replica.role === 'none') return undefined
  const { role, leaderEpoch, startOffset, endOffset, highWatermark, rewrites, recentConfigs: configs } = replica
  return { replica, role, leaderEpoch, startOffset, endOffset, highWatermark, rewrites, configs }
}

function isSameReplica(before: ReplicaBefore | undefined, now: ReplicaBefore | undefined): boolean {
  if (before === undefined || now === undefined) return before === now
  const isSameRole = before.role === now.role && before.leaderEpoch === now.leaderEpoch
  return before.replica === now.replica && isSameRole && before.rewrites === now.rewrites
}
