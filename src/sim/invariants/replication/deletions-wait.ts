import { errorCode } from '../../../protocol/errors.ts'
import type { DeleteRecordsRequest } from '../../../protocol/messages/21-delete-records.ts'
import type { FactOf } from '../../model/facts.ts'
import { without } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import type { Leadership } from '../../model/partitions/facts.ts'
import { type Outcome, protocolRule } from '../invariant.ts'
import { byReplica } from './followers.ts'

export const deletionsWaitForFollowers = protocolRule('S1 deletions wait for the followers', {
  statement:
    'DeleteRecords reports a low watermark only after every unfenced follower has confirmed that its log starts there.',
  source: 'KIP-107',
  FollowerFetched(_, { replica, follower, previousStartOffset: counted }, { leaderships }) {
    const leadership = leaderships.of(replica)
    const confirmed = leadership?.fetches.get(follower)?.logStartOffset ?? -1
    if (leadership === undefined || counted === undefined || counted === confirmed) return undefined
    const what = `took ${replica.name} to start at ${counted} on node ${follower}, which had confirmed ${confirmed}`
    return byReplica(replica, what, confirmed)
  },
  RecordsDeleted: (_, { replica, request, errorCode: code, lowWatermark }, model) => {
    const leadership = model.leaderships.of(replica)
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
})

/** `L2 timeouts have a cause` checks that the followers confirm in time. */
export const deletionsTimeOutForACause = protocolRule('S30 deletions time out for a cause', {
  statement: 'DeleteRecords does not time out after every follower has confirmed that its log starts there.',
  source: 'KIP-107',
  RecordsDeleted(_, fact, model) {
    if (fact.errorCode !== errorCode.REQUEST_TIMED_OUT) return true
    const leadership = model.leaderships.of(fact.replica)
    return leadership && checkTimeout(model, leadership, fact)
  },
})

/** As in Kafka, the fencing of a follower does not wake the request, so all of them must have confirmed. */
function checkTimeout(model: Model, leadership: Leadership, fact: FactOf<'RecordsDeleted'>): Outcome {
  const { replica, request, requestedOffset, lowWatermark } = fact
  const { node, name, startOffset } = replica
  const offset = requestedOffset < 0 ? startOffset : requestedOffset
  const known = model.metadataHistory.partitionAt(replica.log?.key ?? '', leadership.partitionEpoch)
  const followers = without(known?.replicas ?? [], [node.id])
  const fetches = followers.map((id) => leadership.fetches.get(id))
  if (!node.isServing || followers.length === 0) return undefined
  if (fetches.some((fetch) => (fetch?.logStartOffset ?? -1) < offset)) return true
  // The response may have waited behind others, so confirmations after the earliest timeout count only if it reports them.
  const timeoutUs = request.atUs + (request.body as DeleteRecordsRequest).timeoutMs * 990 - node.momentUs
  const isInTime = leadership.adoptedUs < request.atUs && fetches.every((fetch) => fetch!.startSinceUs < timeoutUs)
  if (!isInTime && lowWatermark < offset) return true
  return byReplica(replica, `lets a deletion time out, although all replicas of ${name} start at ${offset}`, offset)
}
