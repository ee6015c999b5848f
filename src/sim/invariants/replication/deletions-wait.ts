import { errorCode } from '../../../protocol/errors.ts'
import { without } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { type Outcome, protocolRule } from '../invariant.ts'
import { byReplica } from './followers.ts'

export const deletionsWaitForFollowers = protocolRule('S1 deletions wait for the followers', {
  statement:
    'DeleteRecords reports a low watermark only after every unfenced follower has confirmed that its log starts there. It does not time out after that.',
  source: 'KIP-107',
  on: {
    FollowerFetched(_, { replica, follower, previousStartOffset: counted }, { leaderships }) {
      const leadership = leaderships.of(replica)
      const confirmed = leadership?.fetches.get(follower)?.logStartOffset ?? -1
      if (leadership === undefined || counted === undefined || counted === confirmed) return undefined
      const what = `took ${replica.name} to start at ${counted} on node ${follower}, which had confirmed ${confirmed}`
      return byReplica(replica, what, confirmed)
    },
    RecordsDeleted: (_, { replica, request, errorCode: code, requestedOffset, lowWatermark }, model) => {
      const leadership = model.leaderships.of(replica)
      if (code === errorCode.REQUEST_TIMED_OUT) return checkTimeout(model, replica, requestedOffset, lowWatermark)
      if (code !== errorCode.NONE || leadership === undefined || leadership.adoptedUs >= request.atUs) return undefined
      // The response may have been decided in any of the images that the leader has had in this partition epoch.
      const images = model.metadataHistory.since(leadership.adoptedImageEnd)
      const key = replica.log?.key ?? ''
      const adopted = model.metadataHistory
        .since(0)
        .find(({ partitions }) => (partitions.get(key)?.partitionEpoch ?? -1) >= leadership.partitionEpoch)
      const followers = without(adopted?.partitions.get(key)?.replicas ?? [], [replica.node.id])
      const startOf = (id: number): number => leadership.fetches.get(id)?.logStartOffset ?? -1
      const behind = followers.find(
        (id) => startOf(id) < lowWatermark && images.every(({ brokers }) => brokers.get(id)?.isFenced === false),
      )
      const what = `reports the low watermark ${lowWatermark} of ${replica.name}, but the log of node ${behind} starts at ${startOf(behind ?? -1)}`
      return behind === undefined || byReplica(replica, what, lowWatermark)
    },
  },
})

/** As in Kafka, the fencing of a follower does not wake the request, so all of them must have confirmed. */
function checkTimeout(
  { leaderships }: Model,
  replica: Replica,
  requestedOffset: number,
  lowWatermark: number,
): Outcome {
  const leadership = leaderships.of(replica)
  const offset = requestedOffset < 0 ? replica.startOffset : requestedOffset
  if (leadership === undefined || lowWatermark < offset || !replica.node.isServing) return undefined
  const followers = without(replica.log?.partition?.replicas ?? [], [replica.node.id])
  const isConfirmed =
    followers.length > 0 && followers.every((id) => (leadership.fetches.get(id)?.logStartOffset ?? -1) >= offset)
  return (
    !isConfirmed ||
    byReplica(replica, `lets a deletion time out, although all replicas of ${replica.name} start at ${offset}`, offset)
  )
}
