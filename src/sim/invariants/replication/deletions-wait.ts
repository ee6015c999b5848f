import { errorCode } from '../../../protocol/errors.ts'
import type { DeleteRecordsRequest } from '../../../protocol/messages/21-delete-records.ts'
import { EVERYTHING } from '../../model/clock.ts'
import type { FactOf } from '../../model/facts.ts'
import { without } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import type { Leadership } from '../../model/partitions/facts.ts'
import { type Outcome, protocolRule } from '../invariant.ts'
import { roundUs } from './fetchers.ts'
import { byReplica } from './followers.ts'

export const deletionsWaitForFollowers = protocolRule('S1 deletions wait for the followers', {
  statement:
    'DeleteRecords reports a low watermark only after every unfenced follower has confirmed that its log starts there. It does not time out after that, nor if undisturbed followers have had time for it.',
  source: 'KIP-107',
  FollowerFetched(_, { replica, follower, previousStartOffset: counted }, { leaderships }) {
    const leadership = leaderships.of(replica)
    const confirmed = leadership?.fetches.get(follower)?.logStartOffset ?? -1
    if (leadership === undefined || counted === undefined || counted === confirmed) return undefined
    const what = `took ${replica.name} to start at ${counted} on node ${follower}, which had confirmed ${confirmed}`
    return byReplica(replica, what, confirmed)
  },
  RecordsDeleted: (_, fact, model) => {
    const { replica, request, errorCode: code, lowWatermark } = fact
    const leadership = model.leaderships.of(replica)
    if (code === errorCode.REQUEST_TIMED_OUT) return leadership && checkTimeout(model, leadership, fact)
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

/** As in Kafka, the fencing of a follower does not wake the request, so all of them must have confirmed. */
function checkTimeout(model: Model, leadership: Leadership, fact: FactOf<'RecordsDeleted'>): Outcome {
  const { replica, request, requestedOffset, lowWatermark } = fact
  const { node, name, startOffset } = replica
  const offset = requestedOffset < 0 ? startOffset : requestedOffset
  const known = model.metadataHistory.partitionAt(replica.log?.key ?? '', leadership.partitionEpoch)
  const followers = without(known?.replicas ?? [], [node.id])
  const fetches = followers.map((id) => leadership.fetches.get(id))
  if (!node.isServing || followers.length === 0) return undefined
  const silent = followers.filter((_, at) => (fetches[at]?.logStartOffset ?? -1) < offset)
  if (silent.length > 0) return checkSilence(model, fact, silent, offset)
  // The response may have waited behind others, so confirmations after the earliest timeout count only if it reports them.
  const timeoutUs = request.atUs + (request.body as DeleteRecordsRequest).timeoutMs * 990 - node.momentUs
  const isInTime = leadership.adoptedUs < request.atUs && fetches.every((fetch) => fetch!.startSinceUs < timeoutUs)
  if (model.isExcused('a DeleteRecords timeout', !isInTime && lowWatermark < offset)) return true
  return byReplica(replica, `lets a deletion time out, although all replicas of ${name} start at ${offset}`, offset)
}

/**
 * As in Kafka, a deletion does not wake the fetches of the followers, so a shorter timeout than their wait expires in a healthy cluster.
 * `L1 followers confirm the log start` checks that they confirm it afterwards.
 */
function checkSilence(
  model: Model,
  { replica, request }: FactOf<'RecordsDeleted'>,
  silent: readonly number[],
  offset: number,
): Outcome {
  const { node, name } = replica
  const isShort = !node.hasWaited(request.atUs, roundUs(model, node) + node.slackUs + 50 * model.latencyUs)
  // A follower learns of its leader from the controllers, and may wait for a dead connection long after a disturbance.
  const isDisturbed = [node.id, ...silent, ...model.voters].some((id) => {
    const quietUs = model.clock.quietSinceUs(id, EVERYTHING)
    return quietUs > 0 && quietUs + model.node(id).reconnectionUs > request.atUs
  })
  if (model.isExcused('a DeleteRecords timeout', isShort || isDisturbed)) return true
  return byReplica(
    replica,
    `lets a deletion in ${name} time out, because the undisturbed node ${silent[0]} has not confirmed ${offset}`,
    offset,
  )
}
