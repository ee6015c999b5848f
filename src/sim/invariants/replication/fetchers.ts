import { errorCode } from '../../../protocol/errors.ts'
import type { FetchRequest } from '../../../protocol/messages/01-fetch.ts'
import type { Batch } from '../../facts/batch.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import { LOCAL } from '../../model/clock.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { checkEach, eachReplica, innerCheck, protocolRule } from '../invariant.ts'
import { byReplica, leaderOfEpoch } from './followers.ts'

const NEEDS = [...LOCAL, 'network'] as const

/** The state has the position of each follower, and since when it has stayed there although its leader is ahead or gets no fetch. */
export const followersKeepUp = innerCheck('L1 followers keep fetching', {
  statement:
    "An undisturbed follower keeps fetching, and moves towards its leader's log end, high watermark and log start offset.",
  source: 'KIP-101; KIP-107; KIP-392',
  initial: () => new WeakMap<Replica, { readonly position: readonly unknown[]; readonly sinceUs: number }>(),
  NodeTick: eachReplica((standstills, replica, model) => {
    const { node, name, role, leaderEpoch, startOffset, highWatermark, endOffset } = replica
    const leader = role === 'follower' ? servingLeaderOf(model, replica) : undefined
    if (leader === undefined) return void standstills.delete(replica)
    const lack = lackOf(replica, leader)
    const fetchedUs = lack === undefined ? model.leaderships.of(leader)?.fetches.get(node.id)?.atUs : -1
    const position = [leaderEpoch, startOffset, highWatermark, endOffset, fetchedUs]
    if (!standstills.get(replica)?.position.every((value, at) => value === position[at]))
      standstills.set(replica, { position, sinceUs: model.nowUs })
    const { sinceUs } = standstills.get(replica)!
    if (model.nowUs - sinceUs < node.slackUs) return true
    if (!node.isOverdue(sinceUs, patienceUs(model, replica, leader), [leader.node.id], NEEDS)) return true
    const what = `has ${lack ?? 'sent no fetch'} of ${name} from node ${leader.node.id}`
    return byReplica(replica, `${what} for ${Math.round((model.nowUs - sinceUs) / 1000)} ms`, endOffset)
  }),
})

/** The replica that leads in the follower's epoch, if it serves that follower at full speed. */
function servingLeaderOf(model: Model, follower: Replica): Replica | undefined {
  const leader = leaderOfEpoch(follower)
  if (leader === undefined || !leader.node.isServing) return undefined
  const known = model.metadataHistory.at(leader.node.imageEnd).partitions.get(leader.log!.key)
  const isInSync = model.leaderships.of(leader)?.isr.includes(follower.node.id) === true
  if (!isInSync && (isThrottled(leader) || isThrottled(follower))) return undefined
  return known?.replicas.includes(follower.node.id) ? leader : undefined
}

function isThrottled({ recentConfigs }: Replica): boolean {
  return recentConfigs.some(({ leaderThrottled, followerThrottled }) => leaderThrottled + followerThrottled !== '')
}

function lackOf(follower: Replica, leader: Replica): string | undefined {
  if (follower.endOffset !== leader.endOffset) return `not reached the log end ${leader.endOffset}`
  if (follower.highWatermark < leader.highWatermark) return `not learned the high watermark ${leader.highWatermark}`
  return follower.startOffset < leader.startOffset
    ? `not learned the log start offset ${leader.startOffset}`
    : undefined
}

/** A fetch that was lost just before the disturbance ended must time out first. A few more may fail or find nothing. */
function patienceUs({ latencyUs }: Model, { node }: Replica, leader: Replica): number {
  const roundMs = node.setting('replica.fetch.wait.max.ms') + node.setting('replica.fetch.backoff.ms')
  return (node.setting('replica.socket.timeout.ms') + 3 * roundMs) * 1000 + leader.node.slackUs + 200 * latencyUs
}

/** A power loss would show this only if it struck all replicas of a record within the time of one flush. */
export const followersFlushFirst = innerCheck('S1 followers flush before they fetch', {
  statement: 'With flush.messages=1, a follower fetches at its log end only after it has flushed its log.',
  source: 'durability contract',
  FetchRequest(_, { request, body, isFromClient }, { logs }) {
    if (isFromClient) return undefined
    return checkEach(body.topics, ({ topicId, partitions }) =>
      checkEach(partitions, ({ partition, fetchOffset, currentLeaderEpoch, lastFetchedEpoch }) => {
        const replica = logs.get(`${topicId}/${partition}`)?.replicaAt(request.client)
        // The log may have changed while the request waited for its connection.
        const isCurrent = replica?.endOffset === fetchOffset && replica.leaderEpoch === currentLeaderEpoch
        if (!isCurrent || replica.config.flushMessages !== 1 || !replica.flushesFirst) return undefined
        if (replica.flushedEnd >= fetchOffset) return true
        // Another connection has replaced the last records meanwhile. The leader sees that this request diverges.
        const lastEpoch = replica.batches.at(-1)?.header.leaderEpoch ?? lastFetchedEpoch
        if (lastFetchedEpoch >= 0 && lastFetchedEpoch !== lastEpoch) return undefined
        const what = `fetches ${replica.name} at offset ${fetchOffset}, but has flushed it only up to ${replica.flushedEnd}`
        return byReplica(replica, what, replica.flushedEnd)
      }),
    )
  },
})

export const noNeedlessTruncation = protocolRule('S2 followers truncate only what diverges', {
  statement: 'A follower never removes a batch that the leader of its epoch has, whether or not it is committed.',
  source: 'KIP-101; KIP-279; KIP-595',
  LogTruncated: (_, { replica, endOffset }, model) =>
    checkRemoval(model, replica, endOffset, `truncates ${replica.name} to ${endOffset}`),
  LogBegunAnew: (_, { replica, offset }, model) => {
    const leader = leaderOf(model, replica)
    const what = `restarts ${replica.name} at ${offset}`
    // The log of the quorum restarts at the end of a snapshot, which is above the leader's log start.
    if (replica.isMetadata || leader === undefined) return undefined
    // A leader's start offset can move back in a crash. An empty follower then restarts at the batch that holds its own.
    if (offset > Math.max(leader.startOffset, replica.startOffset))
      return byReplica(replica, `${what}, but its leader's log starts at ${leader.startOffset}`, offset)
    return checkRemoval(model, replica, 0, what)
  },
})

function checkRemoval(model: Model, replica: Replica, fromOffset: number, what: string) {
  const leader = leaderOf(model, replica)
  if (leader === undefined) return undefined
  const isShared = ({ header: { baseOffset, leaderEpoch } }: Batch) => {
    const theirs = leader.batchAt(baseOffset)?.header
    return theirs?.baseOffset === baseOffset && theirs.leaderEpoch === leaderEpoch && baseOffset >= leader.startOffset
  }
  const shared = replica.batchesFrom(Math.max(fromOffset, replica.startOffset, leader.startOffset)).find(isShared)
  if (shared === undefined) return true
  const { baseOffset, leaderEpoch } = shared.header
  const has = `has the same batch of epoch ${leaderEpoch} at ${baseOffset}`
  return byReplica(replica, `${what}, although its leader, node ${leader.node.id}, ${has}`, baseOffset)
}

/** The copy of the leader that the replica follows, if that still leads in the same epoch. */
function leaderOf(model: Model, replica: Replica): Replica | undefined {
  if (!replica.isMetadata) return leaderOfEpoch(replica)
  const part = model.quorum.partOf(replica.node.id)
  return part?.role === 'follower' && model.quorum.leads(part.leaderId, part.epoch)
    ? model.node(part.leaderId).metadataLog
    : undefined
}

type FetchedPartition = FetchRequest['topics'][number]['partitions'][number]

/** The last fetch of a follower that belongs to a session, and the session id of its response if that has been sent. */
interface LastFetch {
  readonly request: SeenRequest
  sessionId?: number
  /** How many of the next requests may start a new session. */
  restarts: number
}

/** The state is by follower and leader. */
export const followersUseSessions = innerCheck<Map<string, LastFetch>>('S24 followers use their fetch sessions', {
  statement:
    'A follower continues its fetch session with the next epoch, and lists only the partitions that have changed.',
  source: 'KIP-227',
  initial: () => new Map(),
  // A follower starts a new session if it has had no partitions of that leader in between. One more request of the old
  // session may still be waiting for its connection.
  ReplicaRoleChanged: (fetches, { node }) => {
    for (const [key, last] of fetches) if (key.startsWith(`${node}/`)) last.restarts = 2
  },
  // A fetch waits while its connection authenticates again, and may time out before it is sent.
  SaslHandshakeRequest: (fetches, { node, request }) => {
    const last = fetches.get(`${request.client}/${node}`)
    if (last?.request.connection === request.connection) last.restarts = Math.max(last.restarts, 1)
  },
  FetchRequest: (fetches, { node, request, body, isFromClient }, model) => {
    if (isFromClient || body.sessionEpoch < 0) return undefined
    const last = fetches.get(`${request.client}/${node}`)
    const restarts = last?.restarts ?? (hasOldEpoch(model, request.client, body) ? 2 : 0)
    fetches.set(`${request.client}/${node}`, { request, restarts: Math.max(restarts - 1, 0) })
    // A connection is closed when its request times out, so the follower has received the last response on this one.
    if (!last?.sessionId || last.restarts > 0 || last.request.connection !== request.connection) return undefined
    const before = last.request.body as FetchRequest
    const fetch = () =>
      `node ${request.client} fetches from node ${node} in session ${body.sessionId}, epoch ${body.sessionEpoch},`
    if (body.sessionId !== last.sessionId || body.sessionEpoch !== before.sessionEpoch + 1) {
      return `${fetch()} after session ${last.sessionId}, epoch ${before.sessionEpoch}`
    }
    return !repeatsPartition(before, body) || `${fetch()} and repeats a partition that has not changed`
  },
  FetchResponse: (fetches, { node, request, body }) => {
    const last = fetches.get(`${request.client}/${node}`)
    if (last?.request === request && body.errorCode === errorCode.NONE) last.sessionId = body.sessionId
  },
})

/** Whether the follower's role has changed while this request waited for its connection. */
function hasOldEpoch(model: Model, follower: number, { topics }: FetchRequest): boolean {
  const replicas = model.nodes.find(({ id }) => id === follower)?.replicas
  return topics.some(({ topicId, partitions }) =>
    partitions.some(({ partition, currentLeaderEpoch }) => {
      const replica = replicas?.get(`${model.topicNames.get(topicId)}-${partition}`)
      return replica !== undefined && currentLeaderEpoch < replica.leaderEpoch
    }),
  )
}

function repeatsPartition(before: FetchRequest, { topics }: FetchRequest): boolean {
  const isSame = (one: FetchedPartition, other: FetchedPartition) =>
    one.fetchOffset === other.fetchOffset && Object.values(one).join() === Object.values(other).join()
  return topics.some(({ topicId, partitions }) => {
    const earlier = before.topics.flatMap((topic) => (topic.topicId === topicId ? topic.partitions : []))
    return partitions.some((one) => earlier.some((other) => one.partition === other.partition && isSame(one, other)))
  })
}
