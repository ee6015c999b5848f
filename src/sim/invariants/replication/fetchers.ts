import type { Batch } from '../../facts/batch.ts'
import { LOCAL } from '../../model/clock.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { eachReplica, innerCheck, protocolRule } from '../invariant.ts'
import { byReplica, leaderOfEpoch } from './followers.ts'

const NEEDS = [...LOCAL, 'network'] as const
/** The records, two indexes and a producer snapshot. */
const SEGMENT_FILES = 4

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
function patienceUs({ latencyUs }: Model, follower: Replica, leader: Replica): number {
  const { node, flushedEnd } = follower
  // A former leader may first have to flush a long tail, in which each batch can have a segment of its own.
  const flushUs = follower.batchesFrom(flushedEnd).length * SEGMENT_FILES * node.options.syncUs
  const roundMs = node.setting('replica.fetch.wait.max.ms') + node.setting('replica.fetch.backoff.ms')
  return (
    (node.setting('replica.socket.timeout.ms') + 3 * roundMs) * 1000 + leader.node.slackUs + 200 * latencyUs + flushUs
  )
}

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
