import { checkEach, innerCheck } from '../invariant.ts'
import { byReplica } from './followers.ts'

/** A power loss would show this only if it struck all replicas of a record within the time of one flush. */
export const followersFlushFirst = innerCheck('S1 followers flush before they fetch', {
  statement: 'With flush.messages=1, a follower fetches at its log end only after it has flushed its log.',
  source: 'durability contract',
  on: {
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
  },
})
