import { errorCode } from '../../../protocol/errors.ts'
import type { MetadataResponse } from '../../../protocol/messages/03-metadata.ts'
import { ZERO_UUID } from '../../../protocol/uuid.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import type { FactOf } from '../../model/facts.ts'
import { type CommittedPartition, isReportedFull, isWithdrawn } from '../../model/metadata/cluster-state.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { sameOrder } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'
import { guarantee, innerCheck, protocolRule } from '../invariant.ts'

/** States at equal positions are compared as in TigerBeetle's state checker. The state holds the first image at each offset. */
export const metadataMatching = protocolRule('S7 metadata matching', {
  statement:
    'Nodes that have applied the same offsets have the same image, and clients see only topics that are committed.',
  source: 'KIP-500; KIP-631',
  initial: () => new Map<number, { readonly hash: string; readonly node: number }>(),
  ImageApplied: (images, { node, endOffset: offset, hash }) => {
    const first = images.get(offset)
    if (first === undefined) return void images.set(offset, { hash, node })
    if (first.hash === hash) return true
    const other = first.node === node ? 'it had before' : `node ${first.node} has`
    const after = `after applying the same metadata up to offset ${offset}`
    return { message: `${after}, node ${node} has a different image than ${other}`, offset }
  },
  MetadataResponse: (_, fact, model) => checkShown(fact, model),
  CreateTopicsResponse: (_, fact, model) => (fact.request.body.validateOnly ? undefined : checkShown(fact, model)),
})

function checkShown({ node, request, body }: FactOf<'MetadataResponse' | 'CreateTopicsResponse'>, model: Model) {
  for (const { errorCode: code, name, topicId } of body.topics) {
    if (code !== errorCode.NONE) continue
    if (topicId === ZERO_UUID ? [...model.topicNames.values()].includes(name ?? '') : model.topicNames.has(topicId))
      continue
    return `node ${node} responded to ${request.api.name} with topic ${name ?? topicId}, whose creation is not committed`
  }
  return true
}

export const failedAppliesAreFatal = innerCheck('S7 failed applies are fatal', {
  statement:
    'A node that cannot apply a metadata record stops, because its state differs from that of the other nodes.',
  source: 'KAFKA-14275',
  scope: 'process',
  initial: (): { failure?: { readonly what: string; readonly atUs: number } } => ({}),
  ApplyFailed(state, { to, recordType }, { nowUs }) {
    state.failure ??= { what: `a ${recordType} to its ${to}`, atUs: nowUs }
  },
  ProcessEnded: ({ failure }) => failure && true,
  NodeTick({ failure }, _, { nowUs }) {
    if (failure === undefined || failure.atUs >= nowUs) return undefined
    return `the process keeps running although it failed to apply ${failure.what}`
  },
})

/** Earlier versions of Metadata have no topic ids. */
const TOPIC_IDS_SINCE = 10

/**
 * A response may wait behind others on its connection, so it matches any image that its node had since the request was sent. The state
 * holds the end of the node's image when each request was sent. `S31 described settings` covers the settings.
 */
export const shownAsCommitted = protocolRule('S7 shown as committed', {
  statement: 'A broker shows exactly the topics and partitions that were committed at the offset of its image.',
  source: 'KIP-500; KIP-631',
  initial: () => new WeakMap<SeenRequest, Pick<Node, 'incarnation' | 'imageEnd'>>(),
  MetadataRequest(images, { node, request }, model) {
    const { incarnation, imageEnd } = model.node(node)
    images.set(request, { incarnation, imageEnd })
  },
  MetadataResponse(images, fact, model) {
    const first = images.get(fact.request)
    const { id, incarnation, imageEnd } = model.node(fact.node)
    if (first?.incarnation !== incarnation) return undefined
    const states = model.metadataHistory.since(first.imageEnd).filter(({ endOffset }) => endOffset <= imageEnd)
    if (states.some((state) => wrongTopics(state, fact) === undefined)) return true
    return `node ${id} has applied the metadata up to offset ${imageEnd}, but reports ${wrongTopics(states.at(-1)!, fact)}`
  },
})

function wrongTopics(state: PastState, { request, body: { topics } }: FactOf<'MetadataResponse'>): string | undefined {
  if (request.body.topics === null) {
    const missing = [...state.topics.values()].find((name) => !topics.some((topic) => topic.name === name))
    if (missing !== undefined) return `no topic ${missing}`
    if (topics.length !== state.topics.size) return `${topics.length} topics of ${state.topics.size}`
  }
  for (const { errorCode: code, name, topicId, partitions } of topics) {
    if (code !== errorCode.NONE || request.version < TOPIC_IDS_SINCE) continue
    if (state.topics.get(topicId) !== name) return `topic ${name} with the id ${topicId}`
    const odd = partitions.find((shown) => !matches(shown, state.partition(topicId, shown.partitionIndex)))
    if (odd !== undefined) return `partition ${name}-${odd.partitionIndex} as ${JSON.stringify(odd)}`
    if (state.partition(topicId, partitions.length)) return `${partitions.length} partitions of topic ${name}`
  }
  return undefined
}

/** A leader that has not loaded the partition yet is not shown. */
function matches(shown: MetadataResponse['topics'][number]['partitions'][number], partition?: CommittedPartition) {
  if (partition === undefined || (shown.leaderId !== partition.leader && shown.leaderId !== -1)) return false
  const { leaderEpoch, replicas, isr } = partition
  return shown.leaderEpoch === leaderEpoch && sameOrder(shown.replicaNodes, replicas) && sameOrder(shown.isrNodes, isr)
}

export const metadataConverges = guarantee('L4 brokers are unfenced and metadata converges', {
  statement:
    'Once the faults are healed, every reachable node applies the committed metadata and is registered, and exactly the reachable brokers are unfenced.',
  source: 'KIP-631; KIP-919; KAFKA-15019; KAFKA-13959; KAFKA-14275',
  ConvergenceDue: (_, goal, model) => convergenceProblem(model, goal) ?? true,
})

/** Undefined if the nodes of the core have converged. A run waits for that, or until its time is up. */
export function convergenceProblem(model: Model, { core, endOffset }: Omit<FactOf<'ConvergenceDue'>, 'type'>) {
  const nodes = core.map((id) => model.node(id))
  const behind = nodes.find(({ deliveredEnd }) => deliveredEnd < endOffset)
  if (behind !== undefined) {
    return `node ${behind.id} has the metadata high watermark ${behind.deliveredEnd}, but metadata is committed up to ${endOffset}`
  }
  const stale = nodes.find(({ imageEnd }) => imageEnd < endOffset)
  if (stale !== undefined)
    return `node ${stale.id} has the metadata high watermark ${endOffset}, but its image ends at ${stale.imageEnd}`
  for (const { id } of model.nodes.filter(({ options }) => options.roles.includes('broker'))) {
    const isFenced = model.metadata.brokers.get(id)?.isFenced
    if (!core.includes(id) && isFenced === false) return `broker ${id} is unreachable but not fenced`
    if (core.includes(id) && isFenced !== false) return `broker ${id} is ${isFenced ? 'fenced' : 'not registered'}`
  }
  for (const partition of model.metadata.partitions.values()) {
    const misplaced = partition.replicas.find(
      (id) => core.includes(id) && !model.metadata.isAvailable(partition, id) && !awaitsRepair(model, partition, id),
    )
    if (misplaced !== undefined)
      return `broker ${misplaced} cannot lead ${model.metadata.nameOf(partition)}, because it lacks that log directory`
    const full = partition.replicas.find((id) => core.includes(id) && isReportedFull(partition, id))
    if (full !== undefined) return `broker ${full} still reports a full disk for ${model.metadata.nameOf(partition)}`
  }
  const unknown = core.find((id) => model.voters.includes(id) && !model.metadata.controllers.includes(id))
  return unknown === undefined ? undefined : `controller ${unknown} is not registered`
}

/** A damaged replica stays out of service while it waits for another one to lead. */
function awaitsRepair(model: Model, partition: CommittedPartition, id: number): boolean {
  const isDamaged = isWithdrawn(partition, id) && model.node(id).rot.isInDirectoryOf(model.metadata.nameOf(partition))
  const hasRival = [...partition.isr, ...partition.elr].some((other) => other !== id)
  return model.isExcused('a damaged replica without a leader', partition.leader < 0 && isDamaged && hasRival)
}
