/**
 * Fetch (key 1), versions 4 to 18: whole batches, at once or after a wait, with or without a fetch session (KIP-227).
 *
 * A consumer reads up to the high watermark, or up to the last stable offset where it wants committed transactions only
 * (KIP-98); from version 11 on any replica answers it (KIP-392). A follower reads up to the log end of its leader, and its
 * fetch says how far it is. Versions before 10 promise that the fetcher knows no zstd (KIP-110); as in Kafka 4 it is sent all
 * the same, as it was kept. Topics by name to version 12, by id from 13 (KIP-516); who leads, from 16 on (KIP-951). Where
 * `replica.selector.class` says so, a consumer is sent to a replica in its rack. Left out: observers, quotas.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { FetchRequest, FetchResponseInput } from '../../protocol/messages/01-fetch.ts'
import { RACK_AWARE_SELECTOR } from '../config/replication-settings.ts'
import { type Fetched, FetchOperation } from './fetch-operation.ts'
import { type FetchTarget, keyOf, type SessionPlan } from './fetch-sessions.ts'
import { LeaderHints } from './leader-hints.ts'
import { handler, type RequestContext, type Services } from './services.ts'

const READ_COMMITTED = 1
/** The first version in which a consumer says where it is, and any replica may answer it. */
const ANY_REPLICA_SINCE = 11
/** The first version that can report a diverging epoch. */
const DIVERGENCE_SINCE = 12
/** The first version whose answer tells who leads. */
const HINTS_SINCE = 16

interface Replica {
  /** −1: a consumer. */
  readonly replicaId: number
  readonly replicaEpoch: number
}

export const handleFetch = handler(apis.fetch, (services, context, request, answer) => {
  const { apiVersion, whenGone } = context
  const usesTopicIds = apiVersion >= 13
  const replica = apiVersion >= 15 ? request.replicaState : { replicaId: request.replicaId, replicaEpoch: -1 }
  const isFollower = replica.replicaId >= 0
  const plan = services.fetchSessions.plan(request, usesTopicIds, isFollower)
  if (plan.kind === 'refused') return answer({ errorCode: plan.errorCode, responses: [] })
  const maxBytes = isFollower
    ? request.maxBytes
    : Math.min(request.maxBytes, services.settings.value('fetch.max.bytes'))
  const isCommitted = request.isolationLevel === READ_COMMITTED
  const limits = {
    maxWaitMs: request.maxWaitMs,
    // Nobody waits for more than he takes.
    minBytes: Math.min(request.minBytes, maxBytes),
    maxBytes,
    usesTopicIds,
    reader: isFollower ? ('replica' as const) : isCommitted ? ('committed' as const) : ('uncommitted' as const),
    asksAnyReplica: !isFollower && apiVersion >= ANY_REPLICA_SINCE,
    replicaId: replica.replicaId,
    rack:
      services.settings.value('replica.selector.class') === RACK_AWARE_SELECTOR && !isFollower ? request.rackId : '',
  }
  // A session may hold epochs from a request of a later version, but this response could not report a divergence.
  const hasForeignEpochs = apiVersion < DIVERGENCE_SINCE && plan.kind === 'incremental'
  const targets = hasForeignEpochs ? plan.targets.map((target) => ({ ...target, lastFetchedEpoch: -1 })) : plan.targets
  const refused = isFollower ? noteFollower(services, replica, targets, usesTopicIds) : new Map()
  const operation = new FetchOperation(services, targets, limits, refused, (fetched) =>
    answer(respond(services, context, request, plan, fetched)),
  )
  whenGone?.(() => operation.abandon())
  operation.start()
})

/** Has the partitions take note of how far their follower is; targets of which it is no replica, with the errors for it. */
function noteFollower(
  { partitions, image }: Services,
  { replicaId, replicaEpoch }: Replica,
  targets: readonly FetchTarget[],
  usesTopicIds: boolean,
): ReadonlyMap<FetchTarget, ErrorCode> {
  const refused = new Map<FetchTarget, ErrorCode>()
  for (const target of targets) {
    const topic = usesTopicIds ? image.topicById(target.topicId)?.name : target.topic
    const partition = topic === undefined ? undefined : partitions.led(topic, target.partition)
    // What is wrong with the target itself is told when it is read.
    if (partition === undefined || typeof partition === 'number') continue
    if (partition.fetchProblem(target) !== undefined) continue
    const { fetchOffset: offset, logStartOffset } = target
    const problem = partition.noteFetch(replicaId, { offset, logStartOffset, brokerEpoch: replicaEpoch })
    if (problem !== undefined) refused.set(target, problem)
  }
  partitions.completeWaiting()
  return refused
}

function respond(
  services: Services,
  context: RequestContext,
  request: FetchRequest,
  plan: Exclude<SessionPlan, { kind: 'refused' }>,
  fetched: readonly Fetched[],
): FetchResponseInput {
  const told = plan.kind === 'sessionless' ? fetched : fetched.filter((one) => remember(plan, one))
  const topics = new Map<string, { topic: string; topicId: Fetched['target']['topicId']; partitions: Fetched[] }>()
  for (const one of told) {
    const { topic, topicId } = one.target
    const key = `${topic}/${topicId}`
    const group = topics.get(key)
    if (group === undefined) topics.set(key, { topic, topicId, partitions: [one] })
    else group.partitions.push(one)
  }
  const hints = context.apiVersion >= HINTS_SINCE ? new LeaderHints(services, context) : undefined
  const responses = [...topics.values()].map(({ topic, topicId, partitions }) => ({
    topic,
    topicId,
    partitions: partitions.map((one) => ({ ...partitionResponse(request, one), ...leaderOf(services, hints, one) })),
  }))
  const endpoints = hints?.endpoints ?? []
  return {
    errorCode: errorCode.NONE,
    sessionId: plan.kind === 'sessionless' ? 0 : plan.session.id,
    responses,
    ...(endpoints.length === 0 ? {} : { nodeEndpoints: endpoints }),
  }
}

/** Who leads, where the fetcher believes in another leader. */
function leaderOf({ image }: Services, hints: LeaderHints | undefined, { target, errorCode: code }: Fetched) {
  const isElsewhere = code === errorCode.NOT_LEADER_OR_FOLLOWER || code === errorCode.FENCED_LEADER_EPOCH
  if (hints === undefined || !isElsewhere) return {}
  const topic = image.topicById(target.topicId)?.name
  return topic === undefined ? {} : { currentLeader: hints.of(topic, target.partition) }
}

/** Takes note of what the fetcher is told; true where there is something to tell. */
function remember(plan: Extract<SessionPlan, { kind: 'full' | 'incremental' }>, fetched: Fetched): boolean {
  const key = keyOf(fetched.target)
  const known = plan.session.partitions.get(key)
  if (known === undefined) return true
  const { highWatermark, logStartOffset, records } = fetched
  const isNews =
    plan.kind === 'full' ||
    records.length > 0 ||
    fetched.errorCode !== errorCode.NONE ||
    fetched.divergingEpoch !== undefined ||
    fetched.preferredReadReplica !== undefined ||
    highWatermark !== known.highWatermark ||
    logStartOffset !== known.logStartOffset
  // After an error the fetcher must be told again, whatever comes.
  const isError = fetched.errorCode !== errorCode.NONE
  known.highWatermark = isError ? -1 : highWatermark
  known.logStartOffset = isError ? -1 : logStartOffset
  if (records.length > 0) {
    plan.session.partitions.delete(key)
    plan.session.partitions.set(key, known)
  }
  return isNews
}

/** Whether a partition was not looked for, since the broker does not know it. */
function isUnknown(code: ErrorCode): boolean {
  return code === errorCode.UNKNOWN_TOPIC_OR_PARTITION || code === errorCode.UNKNOWN_TOPIC_ID
}

function partitionResponse(request: FetchRequest, fetched: Fetched) {
  const {
    target,
    errorCode: code,
    highWatermark,
    lastStableOffset,
    logStartOffset,
    divergingEpoch,
    records,
    preferredReadReplica,
  } = fetched
  const isRead = code === errorCode.NONE && divergingEpoch === undefined && fetched.isTooLarge !== true
  return {
    partitionIndex: target.partition,
    errorCode: code,
    highWatermark,
    lastStableOffset,
    logStartOffset,
    ...(divergingEpoch === undefined ? {} : { divergingEpoch }),
    ...(preferredReadReplica === undefined ? {} : { preferredReadReplica }),
    abortedTransactions:
      isUnknown(code) || (isRead && request.isolationLevel === READ_COMMITTED) ? (fetched.aborted ?? []) : null,
    // Not null, even where there are none: librdkafka takes null for a protocol error.
    records,
  }
}
