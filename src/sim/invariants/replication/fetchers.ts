import type { Batch } from '../../facts/batch.ts'
import { identityOf, intactBatchesOn } from '../../facts/log-files.ts'
import { LOCAL } from '../../model/clock.ts'
import type { Model } from '../../model/model.ts'
import type { Node, Replica } from '../../model/nodes/node.ts'
import type { Leadership } from '../../model/partitions/facts.ts'
import { eachReplica, innerCheck, protocolRule } from '../invariant.ts'
import { isBeingRepaired } from '../replicas/damage.ts'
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
    if (model.isExcused('a damaged last leader', isDamagedAt(leader, endOffset)))
      return void standstills.delete(replica)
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

/** Whether rot has hit the batch that a follower needs next. That one must wait until a replica with an intact copy leads. */
function isDamagedAt(leader: Replica, offset: number): boolean {
  const { node, name } = leader
  if (!node.rot.isInFilesOf(name)) return false
  const intact = intactBatchesOn(node.disk(), name, 'log')
  const [next] = leader.batchesFrom(offset)
  return next !== undefined && !intact.has(identityOf(next))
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

/** The longest time from one fetch of an undisturbed follower to its next, without the slack of either node. */
function roundUs({ latencyUs }: Model, node: Node): number {
  return (node.setting('replica.fetch.wait.max.ms') + node.setting('replica.fetch.backoff.ms')) * 1000 + 50 * latencyUs
}

/** A former leader may first have to flush a long tail, in which each batch can have a segment of its own. */
function flushUs(follower: Replica, fromOffset = follower.flushedEnd): number {
  return follower.batchesFrom(fromOffset).length * SEGMENT_FILES * follower.node.options.syncUs
}

/** A fetch that was lost just before the disturbance ended must time out first. A few more may fail or find nothing. */
function patienceUs(model: Model, follower: Replica, leader: Replica): number {
  const { node } = follower
  const timeoutUs = node.setting('replica.socket.timeout.ms') * 1000
  return timeoutUs + 3 * roundUs(model, node) + leader.node.slackUs + 50 * model.latencyUs + flushUs(follower)
}

/** A log start offset that the responses to a follower's fetches have had since `sinceUs`, and when it last fetched. */
interface Unconfirmed {
  readonly offset: number
  readonly sinceUs: number
  readonly fetchedUs: number
  /** What the follower had flushed then. It flushes before it deletes, and that flush may include batches that come later. */
  readonly flushedEnd: number
}

/** A follower that does not fetch is left to `L1 followers keep fetching`. */
export const followersConfirmTheStart = innerCheck('L1 followers confirm the log start', {
  statement: "An undisturbed follower reports its leader's log start offset soon after a fetch has brought it.",
  source: 'KIP-107',
  initial: () => new WeakMap<Leadership, Map<number, Unconfirmed>>(),
  FollowerFetched(state, { replica, follower: id, offset, logStartOffset }, model) {
    const { nowUs, leaderships, clock } = model
    const leadership = leaderships.of(replica)
    if (leadership === undefined) return undefined
    const last = state.get(leadership)?.get(id)
    if (logStartOffset >= replica.startOffset || offset < replica.startOffset)
      return state.get(leadership)?.delete(id) || undefined
    const follower = replica.log?.replicas.find(({ node }) => node.id === id)
    if (follower?.role !== 'follower' || follower.leaderEpoch !== replica.leaderEpoch) return undefined
    const { node } = follower
    // After a disturbance or a break in the fetches, the earlier responses may not have arrived.
    const isNew =
      last === undefined ||
      logStartOffset >= last.offset ||
      clock.allQuietSinceUs([id, replica.node.id], NEEDS) >= last.sinceUs ||
      node.hasWaited(last.fetchedUs, roundUs(model, node) + node.momentUs)
    const owed = isNew ? { offset: replica.startOffset, sinceUs: nowUs, flushedEnd: follower.flushedEnd } : last
    state.set(leadership, (state.get(leadership) ?? new Map()).set(id, { ...owed, fetchedUs: nowUs }))
    const allowedUs = roundUs(model, node) + flushUs(follower, owed.flushedEnd) + node.slackUs
    if (!node.hasWaited(owed.sinceUs, allowedUs)) return true
    const what = `still reports that ${replica.name} starts at ${logStartOffset}, although its leader has reported ${owed.offset}`
    return byReplica(follower, `${what} for ${Math.round((nowUs - owed.sinceUs) / 1000)} ms`, owed.offset)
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
  if (leader === undefined || isBeingRepaired(replica)) return undefined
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
