import { errorCode } from '../../../../protocol/errors.ts'
import type { Call } from '../../../model/groups/call.ts'
import {
  gapInTarget,
  hasCurrentTarget,
  heldByOthers,
  isRestartOf,
  patternOf,
  reportedBy,
  subscribedPartitions,
  successorOf,
  targetOf,
} from '../../../model/groups/consumer-group.ts'
import { namesOf, type PartitionKeys, without } from '../../../model/groups/partition-keys.ts'
import {
  AWAY_EPOCH,
  type ConsumerGroup,
  type ConsumerMember,
  memberStates,
} from '../../../model/groups/stored-group.ts'
import { guarantee } from '../../invariant.ts'
import { firstProblem, nameOf } from '../messages.ts'

/**
 * Together with `L6 silent members are removed`, these steps make the existing members hold every partition. Each is checked at the
 * heartbeat that must take it, so no later member can repair what was left out.
 */
export const partitionsFindAReader = guarantee('L6 partitions find a reader', {
  statement:
    'After each heartbeat, the target of a consumer group has every subscribed partition. The member must revoke what is not in ' +
    'its target, and otherwise has the target epoch and all of its target that no other member holds.',
  source: 'KIP-848; KIP-1263',
  on: {
    GroupCallAnswered: (_, { call }) => {
      const { consumer } = call.after
      if (call.error !== errorCode.NONE || (call.api !== 'JoinGroup' && call.api !== 'ConsumerGroupHeartbeat'))
        return undefined
      const member = consumer?.members.get(call.response.memberId ?? '')
      if (consumer === undefined || member === undefined || member.epoch === AWAY_EPOCH) return undefined
      const problem = problemOfTarget(call, consumer) ?? problemOfMember(call, consumer, member)
      return (
        problem === undefined || { message: `after ${nameOf(call)}, ${problem}`, partition: call.term!.replica.name }
      )
    },
  },
})

function problemOfTarget({ catalog, deferral, before }: Call, group: ConsumerGroup): string | undefined {
  if (group.targetEpoch < group.epoch)
    return deferral === 'no' ? `epoch ${group.epoch} has no target assignment` : undefined
  if (deferral === 'yes' && group.targetEpoch !== before.consumer?.targetEpoch)
    return 'a large group has got a new target too soon'
  return hasCurrentTarget(group) ? gapInTarget(catalog, group) : undefined
}

function problemOfMember(call: Call, group: ConsumerGroup, member: ConsumerMember): string | undefined {
  const { catalog, before } = call
  const earlier = before.consumer && successorOf(member, before.consumer)
  const subscribed = subscribedPartitions(catalog, group, [member])
  const target = targetOf(group, member).filter((key) => subscribed.includes(key))
  const names = (keys: PartitionKeys): string => namesOf(catalog, keys)
  const reported = reportedBy(call, member)
  const gained = earlier === undefined ? [] : without(without(member.assigned, earlier.assigned), target)
  const lost = without(earlier?.assigned ?? [], member.assigned).filter((key) => target.includes(key))
  const isRevoking = member.revoking.length > 0
  const isSame = earlier !== undefined && !isRestartOf(call, member)
  const problem = firstProblem(
    [gained.length > 0, `has got ${names(gained)}, which is not in its target`],
    [lost.length > 0, `has lost ${names(lost)}, which is in its target`],
    [
      isRevoking !== (member.state === memberStates.revoking),
      `has the state ${member.state} and must revoke ${names(member.revoking)}`,
    ],
    [
      isRevoking && reported?.every((key) => !member.revoking.includes(key)) === true,
      `still holds ${names(member.revoking)}, which it has revoked`,
    ],
    [
      isRevoking && isSame && member.epoch > earlier.epoch && without(member.revoking, earlier.revoking).length === 0,
      'has a new epoch before it has revoked',
    ],
    [
      isSame && member.epoch > earlier.epoch && member.previousEpoch !== earlier.epoch,
      `has the previous epoch ${member.previousEpoch}`,
    ],
    [!isRevoking && member.epoch !== group.targetEpoch, `is in epoch ${member.epoch} instead of ${group.targetEpoch}`],
    [
      without(member.assigned, subscribed).length > 0 && isResubscribed(member, earlier),
      'keeps partitions that it has unsubscribed from',
    ],
  )
  if (problem !== undefined || isRevoking || !hasCurrentTarget(group)) return problem && `the member ${problem}`
  const free = without(target, heldByOthers(group, member))
  if (member.assigned.join() !== free.join())
    return `the member has ${names(member.assigned)}, but ${names(free)} is in its target and free`
  const isStable = member.state === memberStates.stable
  return isStable === (free.length === target.length)
    ? undefined
    : `the member has the state ${member.state} with ${names(free)} of ${names(target)}`
}

function isResubscribed(member: ConsumerMember, earlier: ConsumerMember | undefined): boolean {
  const textOf = (one: ConsumerMember): string => [patternOf(one), ...one.subscriber.subscribedTopicNames].join()
  return earlier !== undefined && textOf(member) !== textOf(earlier)
}
