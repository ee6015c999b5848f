import { errorCode } from '../../../../protocol/errors.ts'
import type { FactOf } from '../../../model/facts.ts'
import type { Call } from '../../../model/groups/call.ts'
import type { ClassicGroup } from '../../../model/groups/classic/classic-group.ts'
import { fieldsOfJoin } from '../../../model/groups/classic/requests.ts'
import { membersOf, patternOf, successorOf } from '../../../model/groups/consumer-group.ts'
import { subscriptionIn } from '../../../model/groups/partition-keys.ts'
import type { Subscriber } from '../../../model/groups/stored-group.ts'
import { innerCheck } from '../../invariant.ts'
import { differenceOf, inGroup, nameOf } from '../messages.ts'

export const groupsAreStoredAsTheyAre = innerCheck('S16 groups are stored as they are', {
  statement:
    'The records of a group have its members with what they have requested, and nothing is left of those that are gone.',
  source: 'KIP-345; KIP-848',
  on: {
    GroupWritten: (_, fact) => {
      const { group, before, after } = fact
      if (after.consumer !== before.consumer) return inGroup(fact, leftoverIn(fact) ?? repetitionIn(fact))
      if (after.classic === undefined || after.classic === before.classic) return undefined
      const problem = differenceOf(
        group.classic === undefined ? { generation: 0, members: [] } : recordOf(group.classic),
        after.classic,
      )
      return inGroup(fact, problem && `the record of generation ${after.classic.generation} is wrong: ${problem}`)
    },
    GroupSettled: (_, fact) => {
      const { classic, stored } = fact.group
      const isAtRest = classic?.phase === 'Stable' || (classic?.phase === 'Empty' && classic.generation > 0)
      if (!isAtRest || fact.term.failedUs !== undefined) return undefined
      const problem = differenceOf(
        { generation: classic.generation, members: classic.all.map(({ id }) => ({ memberId: id })) },
        stored.classic ?? {},
      )
      return inGroup(fact, problem && `generation ${classic.generation} is not stored: ${problem}`)
    },
    GroupCallAnswered: (_, { call }) => {
      if (call.error !== errorCode.NONE || call.after.consumer === undefined) return undefined
      if (call.api !== 'JoinGroup' && (call.api !== 'ConsumerGroupHeartbeat' || call.body.memberEpoch < 0))
        return undefined
      const member = call.after.consumer.members.get(call.response.memberId ?? '')
      const earlier = member && call.before.consumer && successorOf(member, call.before.consumer)
      const problem = differenceOf(subscriberOf(call, earlier?.subscriber), member?.subscriber ?? {})
      return problem === undefined || `after ${nameOf(call)}, the record of the member is wrong: ${problem}`
    },
  },
})

function recordOf(group: ClassicGroup): object {
  const { generation, protocolType, protocol, leaderId: leader, phase } = group
  const members = group.all.map((member) => ({
    ...{ memberId: member.id, groupInstanceId: member.instanceId, clientId: member.clientId },
    ...{
      rebalanceTimeout: member.rebalanceMs,
      sessionTimeout: member.sessionMs,
      subscription: group.metadataOf(member),
    },
    assignment: phase === 'Stable' ? member.assignment : group.proposedFor(member),
  }))
  return {
    generation,
    protocolType,
    protocol,
    leader,
    members,
    currentStateTimestamp: phase === 'Empty' ? group.emptySinceMs : undefined,
  }
}

/** A field that a heartbeat omits keeps its value. */
function subscriberOf(call: Call<'JoinGroup' | 'ConsumerGroupHeartbeat'>, earlier: Subscriber | undefined): object {
  const distinct = (names: readonly string[] | null | undefined) => names && [...new Set(names)].sort()
  const { clientId } = call
  if (call.api === 'JoinGroup') {
    const {
      sessionMs: sessionTimeoutMs,
      rebalanceMs: rebalanceTimeoutMs,
      protocols: supportedProtocols,
    } = fieldsOfJoin(call)
    const subscription = subscriptionIn(supportedProtocols[0]!.metadata)
    return {
      ...{ clientId, rebalanceTimeoutMs, instanceId: call.body.groupInstanceId ?? earlier?.instanceId },
      ...{ rackId: subscription?.rackId ?? earlier?.rackId, subscribedTopicNames: distinct(subscription?.topics) },
      ...{ subscribedTopicRegex: '', classicMemberMetadata: { sessionTimeoutMs, supportedProtocols } },
    }
  }
  const { body } = call
  return {
    ...{
      clientId,
      classicMemberMetadata: null,
      instanceId: body.instanceId ?? earlier?.instanceId,
      rackId: body.rackId ?? earlier?.rackId,
    },
    rebalanceTimeoutMs: body.rebalanceTimeoutMs === -1 ? earlier?.rebalanceTimeoutMs : body.rebalanceTimeoutMs,
    subscribedTopicNames: distinct(body.subscribedTopicNames) ?? earlier?.subscribedTopicNames,
    subscribedTopicRegex: body.subscribedTopicRegex ?? earlier?.subscribedTopicRegex,
    serverAssignor: body.serverAssignor ?? earlier?.serverAssignor,
  }
}

/** Otherwise every heartbeat could cost a write. */
function repetitionIn({ before, records, call }: FactOf<'GroupWritten'>): string | undefined {
  if (call?.api !== 'ConsumerGroupHeartbeat' || call.body.memberEpoch <= 0) return undefined
  const { memberId } = call.body
  const stored = JSON.stringify(before.consumer?.members.get(memberId)?.subscriber)
  const isRepeated = records.some(
    ({ record }) => record.type === 'ConsumerGroupMemberMetadata' && JSON.stringify(record.value) === stored,
  )
  return isRepeated ? `the metadata of ${memberId} is written again, although it has not changed` : undefined
}

/** Compaction keeps every record that has no tombstone. */
function leftoverIn({
  before: { consumer: before },
  after: { consumer: after },
  records,
}: FactOf<'GroupWritten'>): string | undefined {
  const gone = membersOf(before).filter(({ id }) => !after?.members.has(id))
  const used = membersOf(after).map(patternOf)
  const needed = [
    ...gone.flatMap(({ id }) =>
      ['CurrentMemberAssignment', 'TargetAssignmentMember', 'MemberMetadata'].map((type) => `${type} ${id}`),
    ),
    ...[...(before?.matches.keys() ?? []), ...(after?.matches.keys() ?? [])]
      .filter((pattern) => !used.includes(pattern))
      .map((pattern) => `RegularExpression ${pattern}`),
    ...(after === undefined ? ['TargetAssignmentMetadata'] : []),
  ]
  if (needed.length === 0) return undefined
  const deleted = records
    .filter(({ record }) => record.value === null)
    .map(({ record }) => [record.type, ...Object.values(record.key).slice(1)].join(' '))
  const missing = needed.find((key) => !deleted.includes(`ConsumerGroup${key}`))
  return missing && `the record ConsumerGroup${missing} is no longer needed but has no tombstone`
}
