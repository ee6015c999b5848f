/**
 * Requests that no correct client sends. Each starts from what a member would send, and then gets another API, version, member id,
 * instance id or generation, or invalid fields. Some turn out to be valid, and disturb the member from the side.
 */

import { apis } from '../../protocol/apis.ts'
import type { Channel } from './channel.ts'
import { ClassicMember } from './classic-member.ts'
import { ConsumerMember } from './consumer-member.ts'
import type { Member } from './member.ts'
import { type Claim, commit, fetchOffsets } from './offset-requests.ts'

type Forgery = (channel: Channel, claim: Claim, member: Member) => Promise<unknown>

/** `earlier` is a claim that the member could once make. */
export function forge(channel: Channel, member: Member, earlier: Claim): Promise<unknown> {
  const own = member.claim
  const claim = channel.pick<Claim>(
    ...[own, own, own, earlier, earlier],
    { ...own, generation: own.generation - 1 },
    { ...own, generation: channel.pick(own.generation + 1, earlier.generation, -1) },
    { ...own, memberId: channel.pick('', 'stranger', earlier.memberId) },
    { ...own, instanceId: channel.pick(null, 'desk-0', 'desk-1', 'desk-unknown') },
    { ...own, groupId: channel.pick('', 'unknown', own.groupId) },
  )
  const ofProtocol =
    member instanceof ClassicMember
      ? [join, join, misuseIssuedId, sync, sync, heartbeat, leave]
      : Array<Forgery>(6).fill(consumerHeartbeat)
  const forgery = channel.pick(
    ...ofProtocol,
    committing,
    committingLate,
    fetching,
    channel.pick(join, sync, heartbeat, leave, consumerHeartbeat),
  )
  return forgery(channel, claim, member)
}

const committing: Forgery = (channel, claim) =>
  commit(channel, claim, channel.pick(9, 10, channel.versionOf(apis.offsetCommit)))

/** A commit that one or more heartbeats have overtaken, for partitions that the member has now. */
const committingLate: Forgery = (channel, claim, member) => {
  if (!(member instanceof ConsumerMember) || member.owned.length === 0) return committing(channel, claim, member)
  const owned = member.owned.map(({ topicId, partitions }) => ({
    name: channel.topics.find((topic) => topic.topicId === topicId)?.name ?? 'unknown',
    topicId,
    partitionIndexes: partitions.filter(() => channel.below(3) > 0),
  }))
  return commit(channel, { ...claim, generation: claim.generation - channel.pick(1, 1, 2) }, channel.pick(9, 10), owned)
}

const fetching: Forgery = (channel, claim) => fetchOffsets(channel, claim, channel.pick(9, 10))

const join: Forgery = (channel, { groupId, memberId, instanceId }, member) => {
  const version = channel.versionOf(apis.joinGroup)
  const usual =
    member instanceof ClassicMember
      ? member
      : new ClassicMember(channel, { ...member.profile, assignor: 'range' }, member.style, member.topics)
  const { sessionMs, pollMs } = member.profile
  return channel.ask(groupId, apis.joinGroup, version, {
    groupId,
    memberId,
    groupInstanceId: version >= 5 ? instanceId : null,
    sessionTimeoutMs: sessionMs,
    rebalanceTimeoutMs: pollMs,
    protocolType: usual.protocolType,
    protocols: usual.protocols,
    ...channel.pick<object>(
      ...[
        {},
        {},
        {},
        { memberId: '' },
        { protocols: usual.protocols.toReversed() },
        { rebalanceTimeoutMs: pollMs >> 1 },
      ],
      { sessionTimeoutMs: channel.pick(99, 100, 2 * sessionMs, 2 ** 31 - 1) },
      channel.pick({ protocols: [] }, { protocolType: '' }, { protocolType: 'connect' }),
    ),
  })
}

/** Gets a member id, and then leaves with it or uses it in a request that may not fit. */
const misuseIssuedId: Forgery = async (channel, claim, member) => {
  const response = await join(channel, { ...claim, memberId: '', instanceId: null }, member)
  const { memberId = '' } = (response ?? {}) as { memberId?: string }
  const issued = { ...claim, memberId, instanceId: channel.pick(null, 'desk-unknown') }
  return channel.pick(join, join, leave, heartbeat)(channel, issued, member)
}

const sync: Forgery = (channel, { groupId, memberId, instanceId, generation: generationId }) => {
  const version = channel.versionOf(apis.syncGroup)
  return channel.ask(groupId, apis.syncGroup, version, {
    groupId,
    memberId,
    generationId,
    groupInstanceId: version >= 3 ? instanceId : null,
    assignments: [],
    protocolType: channel.pick('consumer', 'consumer', 'consumer', 'connect', null),
    protocolName: channel.pick('range', 'cooperative-sticky'),
  })
}

const heartbeat: Forgery = (channel, { groupId, memberId, instanceId, generation: generationId }) => {
  const version = channel.versionOf(apis.heartbeat)
  return channel.ask(groupId, apis.heartbeat, version, {
    groupId,
    memberId,
    generationId,
    groupInstanceId: version >= 3 ? instanceId : null,
  })
}

const leave: Forgery = (channel, { groupId, memberId, instanceId: groupInstanceId }) => {
  const version = channel.versionOf(apis.leaveGroup)
  const members = Array.from({ length: channel.pick(0, 1, 1, 2) }, () => ({ memberId, groupInstanceId }))
  return channel.ask(groupId, apis.leaveGroup, version, version < 3 ? { groupId, memberId } : { groupId, members })
}

const consumerHeartbeat: Forgery = (channel, { groupId, memberId, instanceId, generation: memberEpoch }, member) => {
  const everything = member.channel.topics.map(({ topicId, partitions }) => ({
    topicId,
    partitions: Array.from({ length: partitions }, (_, index) => index),
  }))
  const owned = member instanceof ConsumerMember ? member.owned : []
  const full = { rebalanceTimeoutMs: member.profile.pollMs, subscribedTopicNames: member.topics }
  return channel.ask(groupId, apis.consumerGroupHeartbeat, 1, {
    groupId,
    memberId,
    memberEpoch,
    instanceId,
    ...channel.pick<object>(
      ...[
        {},
        { topicPartitions: owned },
        { topicPartitions: everything },
        { topicPartitions: [] },
        { ...full, topicPartitions: owned },
      ],
      { ...full, memberEpoch: 0, topicPartitions: channel.pick([], [], owned) },
      { memberEpoch: channel.pick(-1, -2, -3, 0) },
      channel.pick(
        { serverAssignor: 'unknown' },
        { rackId: 'north' },
        { rackId: ' ' },
        { subscribedTopicRegex: 'events-(' },
      ),
    ),
  })
}
