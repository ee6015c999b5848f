/**
 * Fetch (key 1), versions 4 to 18: returns whole batches, at once or after a wait, with or without a fetch session
 * (KIP-227).
 *
 * A consumer reads up to the high watermark, or with `read_committed` up to the last stable offset (KIP-98). From
 * version 11, any replica serves consumers (KIP-392), and `replica.selector.class` can redirect them to one in their
 * rack. A follower reads up to the leader's log end, and its fetch offset reports its progress.
 *
 * Versions before 10 imply that the client cannot read zstd (KIP-110); as in Kafka 4, batches are sent as stored
 * anyway. Topics are identified by name up to version 12 and by id from 13 (KIP-516). From 16, errors name the current
 * leader (KIP-951). Not supported: observers. Sessions, waiting and reading are in `../fetch`.
 */

import { apis } from '../../protocol/apis.ts'
import { ISOLATION_LEVEL } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { FetchRequest, FetchResponseInput } from '../../protocol/messages/01-fetch.ts'
import { unrestricted } from '../authorization/access.ts'
import { RACK_AWARE_SELECTOR } from '../config/replication-settings.ts'
import { authorizedTargets } from '../fetch/authorized-targets.ts'
import { FetchOperation } from '../fetch/fetch-operation.ts'
import type { SessionPlan } from '../fetch/fetch-sessions.ts'
import type { Fetched } from '../fetch/fetched.ts'
import { noteFollower } from '../fetch/follower-positions.ts'
import { noteResponse } from '../fetch/session-response.ts'
import { type LeaderHint, LeaderHints } from './leader-hints.ts'
import type { RequestContext } from './request-context.ts'
import { handler, type Services } from './services.ts'

/** The first version in which a consumer sends its rack, and any replica may serve it. */
const ANY_REPLICA_SINCE = 11
/** The first version that can report a diverging epoch. */
const DIVERGENCE_SINCE = 12
/** The first version whose response names the current leader. */
const HINTS_SINCE = 16

const needs = { perResource: ['Topic:Read', 'Cluster:ClusterAction'] } as const

export const handleFetch = handler(apis.fetch, needs, (services, context, request, answer) => {
  const { apiVersion, whenGone, access } = context
  const usesTopicIds = apiVersion >= 13
  const replica = apiVersion >= 15 ? request.replicaState : { replicaId: request.replicaId, replicaEpoch: -1 }
  const isFollower = replica.replicaId >= 0
  if (context.fetchBytesMax === 0) return answer(services.fetchSessions.skip(request, usesTopicIds))
  const plan = services.fetchSessions.plan(request, usesTopicIds, isFollower)
  if (plan.kind === 'refused') return answer({ errorCode: plan.errorCode, responses: [] })
  const maxBytes = isFollower
    ? request.maxBytes
    : Math.min(request.maxBytes, services.settings.value('fetch.max.bytes'), context.fetchBytesMax ?? Infinity)
  const isCommitted = request.isolationLevel === ISOLATION_LEVEL.read_committed
  const limits = {
    maxWaitMs: request.maxWaitMs,
    // A fetch does not wait for more bytes than it accepts.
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
  const rules = services.authorizer?.rules
  const isUnchecked =
    access === unrestricted || (plan.kind === 'incremental' && rules?.checksFetchSession === 'on-creation')
  const { allowed, denied } = isUnchecked
    ? { allowed: targets, denied: [] }
    : authorizedTargets(
        services.image,
        { access, isFollower: isFollower && rules?.followersNeed !== 'Topic:Read', usesTopicIds },
        targets,
      )
  const refused = isFollower ? noteFollower(services, replica, allowed, usesTopicIds) : new Map()
  const operation = new FetchOperation(services, allowed, limits, refused, (fetched) =>
    answer(respond(services, context, request, plan, denied.length === 0 ? fetched : [...fetched, ...denied])),
  )
  whenGone?.(() => operation.abandon())
  operation.start()
})

function respond(
  services: Services,
  context: RequestContext,
  request: FetchRequest,
  plan: Exclude<SessionPlan, { kind: 'refused' }>,
  fetched: readonly Fetched[],
): FetchResponseInput {
  const isFollower = Math.max(request.replicaId, request.replicaState.replicaId) >= 0
  const ordered = fetched.some(hasEarlyError)
    ? [...fetched.filter((one) => !hasEarlyError(one)), ...fetched.filter(hasEarlyError)]
    : fetched
  const included = plan.kind === 'sessionless' ? ordered : ordered.filter((one) => noteResponse(plan, one, isFollower))
  const hints = context.apiVersion >= HINTS_SINCE ? new LeaderHints(services, context) : undefined
  const responses = runsOfTopics(included).map((partitions) => ({
    topic: partitions[0]!.target.topic,
    topicId: partitions[0]!.target.topicId,
    partitions: partitions.map((one) => partitionResponse(request, one, leaderOf(services, hints, one))),
  }))
  const endpoints = hints?.endpoints ?? []
  return {
    errorCode: errorCode.NONE,
    sessionId: plan.kind === 'sessionless' ? 0 : plan.session.id,
    responses,
    ...(endpoints.length === 0 ? {} : { nodeEndpoints: endpoints }),
  }
}

/** Joins only neighbours, because the order in which partitions were read tells a client which of them met the size limit. KIP-74. */
function runsOfTopics(fetched: readonly Fetched[]): Fetched[][] {
  const runs: Fetched[][] = []
  for (const one of fetched) {
    const previous = runs.at(-1)?.[0]?.target
    if (previous?.topic === one.target.topic && previous.topicId === one.target.topicId) runs.at(-1)!.push(one)
    else runs.push([one])
  }
  return runs
}

/** The current leader, if the error shows that the fetcher's metadata is stale. */
function leaderOf({ image }: Services, hints: LeaderHints | undefined, { target, errorCode: code }: Fetched) {
  const isElsewhere = code === errorCode.NOT_LEADER_OR_FOLLOWER || code === errorCode.FENCED_LEADER_EPOCH
  if (hints === undefined || !isElsewhere) return undefined
  const topic = image.topicById(target.topicId)?.name
  return topic === undefined ? undefined : hints.of(topic, target.partition)
}

/** Whether the error is found before any replica is consulted. Kafka lists such partitions last, with no aborted transactions. */
function hasEarlyError({ errorCode: code }: Fetched): boolean {
  const isUnknown = code === errorCode.UNKNOWN_TOPIC_OR_PARTITION || code === errorCode.UNKNOWN_TOPIC_ID
  return isUnknown || code === errorCode.TOPIC_AUTHORIZATION_FAILED
}

function partitionResponse(request: FetchRequest, fetched: Fetched, currentLeader: LeaderHint | undefined) {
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
    divergingEpoch,
    currentLeader,
    preferredReadReplica,
    abortedTransactions:
      hasEarlyError(fetched) || (isRead && request.isolationLevel === ISOLATION_LEVEL.read_committed)
        ? (fetched.aborted ?? [])
        : null,
    // Never null, because librdkafka treats null as a protocol error.
    records,
  }
}
