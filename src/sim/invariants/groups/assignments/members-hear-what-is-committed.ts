import { errorCode } from '../../../../protocol/errors.ts'
import type { Catalog } from '../../../model/groups/catalog.ts'
import {
  assignmentIn,
  existing,
  keysByName,
  keysOf,
  namesOf,
  type PartitionKeys,
} from '../../../model/groups/partition-keys.ts'
import { AWAY_EPOCH, type ConsumerMember } from '../../../model/groups/stored-group.ts'
import { type AnsweredCall, groupSettingOf } from '../../../model/groups/term.ts'
import { protocolRule } from '../../invariant.ts'
import { differenceOf, nameOf } from '../messages.ts'

const ASSIGNMENT_VERSION_MAX = 3

export const membersHearWhatIsCommitted = protocolRule('S16 members hear what is on record', {
  statement:
    'A member of a consumer group receives its stored epoch, and its stored assignment whenever it may not know it. ' +
    'Both are committed by then.',
  source: 'KIP-848',
  on: {
    GroupCallAnswered: (_, { call }) => {
      const { consumer } = call.after
      if (call.error !== errorCode.NONE || consumer === undefined) return undefined
      if (call.api !== 'ConsumerGroupHeartbeat' && call.api !== 'JoinGroup' && call.api !== 'SyncGroup')
        return undefined
      if (!call.term!.isCommitted(call.needsEnd))
        return `${nameOf(call)} succeeded before its epoch and assignment were committed`
      const member = consumer.members.get(
        (call.api === 'SyncGroup' ? call.body.memberId : call.response.memberId) ?? '',
      )
      const problem =
        call.api === 'ConsumerGroupHeartbeat' ? problemOfHeartbeat(call, member) : problemOfClassic(call, member)
      return problem === undefined || `in the response to ${nameOf(call)}, ${problem}`
    },
  },
})

function problemOfHeartbeat(
  call: AnsweredCall<'ConsumerGroupHeartbeat'>,
  member: ConsumerMember | undefined,
): string | undefined {
  const { body, response, catalog } = call
  if (body.memberEpoch < 0) {
    const isAway = body.memberEpoch !== AWAY_EPOCH || member?.epoch === AWAY_EPOCH
    return isAway
      ? differenceOf({ memberId: body.memberId || undefined, memberEpoch: body.memberEpoch }, response)
      : 'the member is not stored as away'
  }
  if (member === undefined) return 'the member is not stored'
  const heartbeatIntervalMs = groupSettingOf(call.term!.node, catalog, call.groupId, 'consumer.heartbeat.interval.ms')
  const problem = differenceOf(
    { memberId: body.memberId || undefined, memberEpoch: member.epoch, heartbeatIntervalMs },
    response,
  )
  if (problem !== undefined || response.assignment !== null)
    return problem ?? otherThan(catalog, keysOf(response.assignment!.topicPartitions), member)
  // A member sends all fields when it joins, and after a response was lost.
  const isSubscribed = body.subscribedTopicNames !== null || body.subscribedTopicRegex !== null
  const isFull = body.rebalanceTimeoutMs !== -1 && isSubscribed && body.topicPartitions !== null
  const isKnown = !isFull && call.before.consumer?.members.get(member.id)?.assigned.join() === member.assigned.join()
  return isKnown
    ? undefined
    : `the assignment is missing, although the member may not know that it is ${namesOf(catalog, member.assigned)}`
}

function problemOfClassic(
  call: AnsweredCall<'JoinGroup' | 'SyncGroup'>,
  member: ConsumerMember | undefined,
): string | undefined {
  const { catalog } = call
  if (member === undefined) return 'the member is not stored'
  if (call.api === 'SyncGroup') {
    // A client can decode its assignment only up to the version of its own subscription.
    const [own] = member.subscriber.classicMemberMetadata?.supportedProtocols ?? []
    const [version, given] = [Math.min(own?.metadata[1] ?? 0, ASSIGNMENT_VERSION_MAX), call.response.assignment[1]]
    if (given !== version) return `the assignment has version ${given} instead of ${version}`
    const received = keysByName(catalog, assignmentIn(call.response.assignment)?.assignedPartitions ?? [])
    return otherThan(catalog, received, { ...member, assigned: existing(catalog, member.assigned) })
  }
  const { memberId, protocols } = call.body
  const expected = { memberId: memberId || undefined, generationId: member.epoch, protocolName: protocols[0]?.name }
  return differenceOf({ ...expected, leader: '', skipAssignment: false, members: [] }, call.response)
}

function otherThan(catalog: Catalog, received: PartitionKeys, { assigned }: ConsumerMember): string | undefined {
  return received.join() === assigned.join()
    ? undefined
    : `the assignment is ${namesOf(catalog, received)}, but ${namesOf(catalog, assigned)} is stored`
}
