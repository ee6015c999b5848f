/** A late response of an earlier leader usually has the same records, so comparing logs would rarely find it. */

import { protocolRule } from '../invariant.ts'
import { atOffset, metadataFetchOf } from './metadata-batches.ts'

/** A response with records, and the epoch and offset of its fetch. */
interface Sent {
  readonly leader: number
  readonly epoch: number
  readonly offset: number
}

/** A node has one fetch in flight, but those that it has abandoned may still get a response. */
const SENT_MAX = 8

export const followersCopyTheirLeader = protocolRule<Map<number, readonly Sent[]>>('S2 followers copy their leader', {
  statement: 'A follower appends only metadata that the leader of its current epoch sent to it.',
  source: 'KIP-595; Raft §5.3',
  initial: () => new Map(),
  on: {
    FetchResponse: (sentTo, { node: leader, request, body }) => {
      const fetch = metadataFetchOf(request.body)
      if (fetch === undefined || !body.responses[0]?.partitions[0]?.records?.length) return undefined
      const earlier = sentTo.get(request.client)?.slice(1 - SENT_MAX) ?? []
      sentTo.set(request.client, [...earlier, { leader, epoch: fetch.currentLeaderEpoch, offset: fetch.fetchOffset }])
      return undefined
    },
    BatchAppended: (sentTo, { node, replica, batch }, { quorum }) => {
      const part = replica.isMetadata ? quorum.partOf(node) : undefined
      if (part === undefined || part.role === 'leader') return undefined
      const { baseOffset } = batch.header
      const isFromLeader = ({ leader, epoch, offset }: Sent): boolean =>
        leader === part.leaderId && epoch === part.epoch && offset <= baseOffset
      if (sentTo.get(node)?.some(isFromLeader)) return true
      const who = `node ${node}, which follows node ${part.leaderId} in epoch ${part.epoch},`
      const what = `appends offset ${baseOffset} to its metadata log, but received it from a different leader`
      return atOffset(baseOffset, `${who} ${what}`)
    },
  },
})
