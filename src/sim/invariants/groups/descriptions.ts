import { NO_AUTHORIZED_OPERATIONS } from '../../../protocol/authorized-operations.ts'
import { firstCode } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import { distinct, keysOf } from '../../model/groups/catalog.ts'
import { NO_BYTES } from '../../model/groups/classic/classic-group.ts'
import { membersOf } from '../../model/groups/consumer-group.ts'
import type { AnsweredCall, Term } from '../../model/groups/term.ts'
import { differenceOf, type Finding, findProblem } from '../findings.ts'
import { protocolRule } from '../invariant.ts'
import { ofSuccess } from './listeners.ts'
import { problemOfShareDescription } from './share-members.ts'

export const groupsAreDescribedAsTheyAre = protocolRule('S16 groups are described as they are', {
  statement:
    'DescribeGroups, ConsumerGroupDescribe, ShareGroupDescribe and ListGroups show the groups, states, members and assignments that the coordinator has.',
  source: 'KIP-518; KIP-848; KIP-1043',
  GroupCallAnswered: ofSuccess('in the response to', {
    DescribeGroups: (call) => problemOfOperations(call) || problemOfClassic(call),
    ConsumerGroupDescribe: (call) => problemOfOperations(call) || problemOfConsumer(call),
    ShareGroupDescribe: (call) => problemOfOperations(call) || problemOfShareDescription(call),
  }),
  GroupsListed: (_, fact, model) => {
    const terms = [...model.groups.termsAt(fact.node).values()]
    if (terms.some(({ state }) => state === 'damaged')) return undefined
    const problem = problemOfList(fact, terms)
    return !problem || `in the ListGroups response of ${model.node(fact.node).name}, ${problem}`
  },
})

function problemOfOperations(
  call: AnsweredCall<'DescribeGroups' | 'ConsumerGroupDescribe' | 'ShareGroupDescribe'>,
): Finding {
  const { groupId, body, response } = call
  const described = response.groups.find((one) => one.groupId === groupId)
  const hasOperations = (described?.authorizedOperations ?? NO_AUTHORIZED_OPERATIONS) !== NO_AUTHORIZED_OPERATIONS
  if (hasOperations === body.includeAuthorizedOperations) return undefined
  return `the authorized operations are ${hasOperations ? 'listed without being' : 'missing, although they were'} requested`
}

function problemOfClassic({ group, response, version }: AnsweredCall<'DescribeGroups'>): Finding {
  const { id, classic, stored, exists, mayLinger } = group!
  const described = response.groups.find(({ groupId }) => groupId === id)
  if (classic === undefined) {
    const isListed =
      (stored.consumer ?? stored.share) === undefined && (exists || (mayLinger && described?.groupState === 'Empty'))
    return differenceOf({ groupState: isListed ? 'Empty' : 'Dead', protocolType: '', members: [] }, described)
  }
  const isStable = classic.phase === 'Stable'
  const members = classic.all.map((member) => ({
    memberId: member.id,
    groupInstanceId: version >= 4 ? member.instanceId : null,
    clientId: member.clientId,
    memberAssignment: member.assignment,
    memberMetadata: isStable ? classic.metadataOf(member) : NO_BYTES,
  }))
  const { phase: groupState, protocolType } = classic
  return differenceOf({ groupState, protocolType, protocolData: isStable ? classic.protocol : '', members }, described)
}

function problemOfConsumer(call: AnsweredCall<'ConsumerGroupDescribe'>): Finding {
  const group = call.before.consumer!
  const described = call.response.groups.find(({ groupId }) => groupId === call.groupId)!
  const assignorName = group.preferredAssignor(call.term!.text('group.consumer.assignors').split(','))
  const { epoch: groupEpoch, targetEpoch: assignmentEpoch } = group
  const members = membersOf(group).map((member) => {
    const { id: memberId, epoch: memberEpoch, instanceId, clientId } = member
    const memberType = call.version < 1 ? -1 : Number(!member.isClassic)
    return { memberId, memberEpoch, instanceId, clientId, memberType }
  })
  return (
    differenceOf({ groupState: group.state, groupEpoch, assignmentEpoch, assignorName, members }, described) ||
    findProblem(described.members, (shown) => {
      const member = group.members.get(shown.memberId)!
      const { rackId, clientHost, subscribedTopicNames, subscribedTopicRegex } = member.subscriber
      const [held, target] = [distinct(member.held), group.targetOf(member)].map((keys) => call.catalog.existing(keys))
      return (
        differenceOf({ rackId, clientHost, subscribedTopicNames, subscribedTopicRegex }, shown, member.id) ||
        differenceOf(held, keysOf(shown.assignment.topicPartitions), `${member.id}.assignment`) ||
        differenceOf(target, keysOf(shown.targetAssignment.topicPartitions), `${member.id}.targetAssignment`)
      )
    })
  )
}

function problemOfList(
  { request: { body, version }, response }: FactOf<'GroupsListed'>,
  terms: readonly Term[],
): Finding {
  const isLoading = terms.some(({ state }) => state === 'loading')
  const problem = differenceOf({ errorCode: firstCode({ COORDINATOR_LOAD_IN_PROGRESS: isLoading }) }, response)
  if (isLoading || problem) return problem
  const groups = terms.flatMap((term) => [...term.groups.values()]).filter((one) => one.exists || one.mayLinger)
  const unknown = response.groups.find(({ groupId }) => !groups.some(({ id }) => id === groupId))
  if (unknown !== undefined) return `there is the group ${unknown.groupId}, which does not exist there`
  const passes = (filter: readonly string[], value: string) =>
    filter.length === 0 || filter.some((one) => one.trim().toLowerCase() === value.toLowerCase())
  return findProblem(groups, ({ id, classic, stored: { consumer, share }, exists }) => {
    const groupType = share ? 'share' : consumer ? 'consumer' : 'classic'
    const groupState = (share ?? consumer)?.state ?? classic?.phase ?? 'Empty'
    const listed = response.groups.filter(({ groupId }) => groupId === id)
    const isWanted =
      passes(body.statesFilter, groupState) && passes(body.typesFilter, groupType) && (exists || listed.length > 0)
    const summary = { groupState: version >= 4 ? groupState : '', groupType: version >= 5 ? groupType : '' }
    const protocolType = groupType === 'classic' ? (classic?.protocolType ?? '') : groupType
    return differenceOf(isWanted ? [{ ...summary, protocolType }] : [], listed, id)
  })
}
