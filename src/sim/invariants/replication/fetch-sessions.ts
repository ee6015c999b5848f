import { errorCode } from '../../../protocol/errors.ts'
import type { FetchRequest } from '../../../protocol/messages/01-fetch.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import type { Model } from '../../model/model.ts'
import { innerCheck } from '../invariant.ts'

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
  on: {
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
  return topics.some(({ topicId, partitions }) =>
    before.topics.some(
      (earlier) =>
        earlier.topicId === topicId && partitions.some((one) => earlier.partitions.some((other) => isSame(one, other))),
    ),
  )
}

function isSame(one: FetchedPartition, other: FetchedPartition): boolean {
  if (one.partition !== other.partition || one.fetchOffset !== other.fetchOffset) return false
  return Object.values(one).join() === Object.values(other).join()
}
