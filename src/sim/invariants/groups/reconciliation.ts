import { MEMBER_EPOCH } from '../../../protocol/constants.ts'
import { type Call, isRestartOf, reportedBy } from '../../model/groups/call.ts'
import { type Catalog, keysOf, type PartitionKeys, subscriptionIn } from '../../model/groups/catalog.ts'
import { type ConsumerGroup, type ConsumerMember, memberStates } from '../../model/groups/consumer-group.ts'
import type { AnsweredCall } from '../../model/groups/term.ts'
import { without } from '../../model/metadata/node-lists.ts'
import { differenceOf, type Finding, findProblem } from '../findings.ts'
import { guarantee, protocolRule } from '../invariant.ts'
import { ofGroup, ofSuccess, type Written } from './listeners.ts'
import { problemOfShareResponse, problemOfShareStep } from './share-members.ts'

const ASSIGNMENT_VERSION_MAX = 3

export const membersHearWhatIsCommitted = protocolRule('S16 members hear what is on record', {
  statement:
    'A member of a consumer group or a share group receives its stored epoch, and its stored assignment whenever it may not know it. ' +
    'Both are committed by then.',
  source: 'KIP-848',
  GroupCallAnswered: ofSuccess('in the response to', {
    ConsumerGroupHeartbeat: problemOfResponse,
    JoinGroup: problemOfResponse,
    SyncGroup: problemOfResponse,
    ShareGroupHeartbeat: problemOfShareResponse,
  }),
})

function problemOfResponse(call: AnsweredCall<'ConsumerGroupHeartbeat' | 'JoinGroup' | 'SyncGroup'>): Finding {
  const { api, body, response, catalog, after } = call
  // The next SyncGroup must name the protocol of the classic group, or it is refused with a fatal error.
  if (api === 'JoinGroup' && call.before.consumer?.members.size && after.classic !== undefined)
    return differenceOf({ protocolName: after.classic.protocol }, response)
  if (after.consumer === undefined) return undefined
  if (!call.term!.isCommitted(call.needsEnd)) return 'the epoch and the assignment are not committed'
  const member = after.consumer.members.get((api === 'SyncGroup' ? body.memberId : response.memberId) ?? '')
  if (api !== 'SyncGroup' && body.memberId && response.memberId !== body.memberId) return 'the member has another id'
  if (api === 'ConsumerGroupHeartbeat' && body.memberEpoch < 0) {
    if (body.memberEpoch === MEMBER_EPOCH.away && member?.epoch !== MEMBER_EPOCH.away)
      return 'the member is not stored as away'
    return differenceOf({ memberEpoch: body.memberEpoch }, response)
  }
  if (member === undefined) return 'the member is not stored'
  if (api === 'ConsumerGroupHeartbeat') return problemOfHeartbeat(call, member)
  if (api === 'JoinGroup') {
    const generationId = member.epoch
    const protocolName = body.protocols[0]?.name
    return differenceOf({ generationId, protocolName, leader: '', skipAssignment: false, members: [] }, response)
  }
  // A client can decode its assignment only up to the version of its own subscription.
  const [own] = member.subscriber.classicMemberMetadata?.supportedProtocols ?? []
  const version = Math.min(own?.metadata[1] ?? 0, ASSIGNMENT_VERSION_MAX)
  const given = response.assignment[1]
  if (given !== version) return `the assignment has version ${given} instead of ${version}`
  return otherThan(catalog, catalog.assignedKeys(response.assignment), catalog.existing(member.assigned))
}

function problemOfHeartbeat(call: AnsweredCall<'ConsumerGroupHeartbeat'>, member: ConsumerMember): Finding {
  const { body, response, catalog } = call
  const heartbeatIntervalMs = call.term!.groupMs(call.groupId, 'heartbeat.interval', catalog)
  const problem = differenceOf({ memberEpoch: member.epoch, heartbeatIntervalMs }, response)
  if (problem) return problem
  if (response.assignment) return otherThan(catalog, keysOf(response.assignment.topicPartitions), member.assigned)
  // A member sends all fields when it joins, and after a response was lost.
  const isSubscribed = body.subscribedTopicNames !== null || body.subscribedTopicRegex !== null
  const isFull = body.rebalanceTimeoutMs !== -1 && isSubscribed && body.topicPartitions !== null
  if (!isFull && call.before.consumer?.members.get(member.id)?.assigned.join() === member.assigned.join()) return false
  return `the assignment is missing, although the member may not know that it is ${catalog.namesOf(member.assigned)}`
}

function otherThan(catalog: Catalog, received: PartitionKeys, stored: PartitionKeys): Finding {
  if (received.join() === stored.join()) return false
  return `the assignment is ${catalog.namesOf(received)}, but ${catalog.namesOf(stored)} is stored`
}

/**
 * Together with `L6 silent members are removed`, these steps make the existing members hold every partition. Each is checked at the
 * heartbeat that must take it, so no later member can repair what was left out.
 */
export const partitionsFindAReader = guarantee('L6 partitions find a reader', {
  statement:
    'After each heartbeat, the target of a consumer group has every subscribed partition. The member must revoke what is not in ' +
    'its target, and otherwise has the target epoch and all of its target that no other member holds. The target of a share group has every subscribed partition that has a state. ' +
    'A downgraded group rebalances unless its members have exactly the partitions that they subscribe to.',
  source: 'KIP-848; KIP-932; KIP-1263; KAFKA-19546; KAFKA-20273',
  GroupWritten: ofGroup(problemOfDowngrade),
  GroupCallAnswered: ofSuccess('after', {
    JoinGroup: problemOfStep,
    ConsumerGroupHeartbeat: problemOfStep,
    ShareGroupHeartbeat: problemOfShareStep,
  }),
})

/** Nothing repairs the assignment of a stable classic group. The joining member counts with what it subscribes to now. */
function problemOfDowngrade({ term: { catalog }, before: { consumer }, after: { classic }, call }: Written): Finding {
  if (consumer === undefined || classic === undefined || classic.currentStateTimestamp < 0) return undefined
  const joined = call?.api === 'JoinGroup' ? subscriptionIn(call.body.protocols[0]!.metadata)?.topics : undefined
  const members = classic.members.map(({ memberId, clientId, assignment }) => {
    const earlier = consumer.members.get(memberId)
    const names = (earlier?.isClassic ? earlier.subscriber.subscribedTopicNames : joined) ?? []
    const subscribed = names.flatMap((name) => catalog.topicNamed(name)?.keys ?? [])
    return { clientId, subscribed, assigned: catalog.assignedKeys(assignment) }
  })
  const allAssigned = members.flatMap(({ assigned }) => assigned)
  const problem = findProblem(members, ({ clientId, subscribed, assigned }) => {
    const unread = without(subscribed, allAssigned)
    if (unread.length > 0) return `no member has ${catalog.namesOf(unread)}, which ${clientId} subscribes to`
    const foreign = without(assigned, subscribed)
    return foreign.length > 0 && `${clientId} has ${catalog.namesOf(foreign)}, which it does not subscribe to`
  })
  return problem && `the downgrade leads to no rebalance, although ${problem}`
}

function problemOfStep(call: AnsweredCall<'JoinGroup' | 'ConsumerGroupHeartbeat'>): Finding {
  const group = call.after.consumer
  const member = group?.members.get(call.response.memberId ?? '')
  if (group === undefined || member === undefined || member.epoch === MEMBER_EPOCH.away) return undefined
  const { epoch, targetEpoch } = group
  if (targetEpoch < epoch && call.deferral === 'no') return `epoch ${epoch} has no target assignment`
  if (targetEpoch >= epoch && call.deferral === 'yes' && targetEpoch !== call.before.consumer?.targetEpoch)
    return 'a large group has got a new target too soon'
  const problem = problemOfMember(call, group, member)
  return (group.hasCurrentTarget && group.gapInTarget(call.catalog)) || (problem && `the member ${problem}`)
}

function problemOfMember(call: Call, group: ConsumerGroup, member: ConsumerMember): Finding {
  const { epoch, state, assigned, revoking } = member
  const earlier = call.before.consumer?.successorOf(member) ?? member
  const subscribed = group.subscribedPartitions(call.catalog, member)
  const target = group.targetOf(member).filter((key) => subscribed.includes(key))
  const names = (keys: PartitionKeys): string => call.catalog.namesOf(keys)
  const gained = without(without(assigned, earlier.assigned), target)
  if (gained.length > 0) return `has got ${names(gained)}, which is not in its target`
  const lost = without(earlier.assigned, assigned).filter((key) => target.includes(key))
  if (lost.length > 0) return `has lost ${names(lost)}, which is in its target`
  const isRevoking = revoking.length > 0
  if (isRevoking !== (state === memberStates.revoking)) return `is in state ${state} and must revoke ${names(revoking)}`
  const hasNewEpoch = epoch > earlier.epoch && !isRestartOf(call, member)
  if (hasNewEpoch && member.previousEpoch !== earlier.epoch) return `has the previous epoch ${member.previousEpoch}`
  const subscriptionOf = (one: ConsumerMember): string => [one.pattern, one.subscriber.subscribedTopicNames].join()
  if (without(assigned, subscribed).length > 0 && subscriptionOf(member) !== subscriptionOf(earlier))
    return 'keeps partitions that it has unsubscribed from'
  if (isRevoking) {
    if (hasNewEpoch && without(revoking, earlier.revoking).length === 0) return 'has a new epoch before it has revoked'
    const hasRevoked = reportedBy(call, member)?.every((key) => !revoking.includes(key))
    return hasRevoked && `still holds ${names(revoking)}, which it has revoked`
  }
  if (epoch !== group.targetEpoch) return `is in epoch ${epoch} instead of ${group.targetEpoch}`
  if (!group.hasCurrentTarget) return false
  const free = without(target, group.heldByOthers(member))
  if (assigned.join() !== free.join()) return `has ${names(assigned)}, but ${names(free)} is in its target and free`
  const isStable = state === memberStates.stable
  return isStable !== (free.length === target.length) && `is in state ${state} with ${names(free)} of ${names(target)}`
}
