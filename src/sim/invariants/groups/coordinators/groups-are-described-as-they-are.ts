import { NO_AUTHORIZED_OPERATIONS } from '../../../../protocol/authorized-operations.ts'
import { errorCode } from '../../../../protocol/errors.ts'
import type { FactOf } from '../../../model/facts.ts'
import { NO_BYTES } from '../../../model/groups/classic/classic-group.ts'
import {
  membersOf,
  preferredAssignor,
  stateOf,
  targetOf,
  usesClassicProtocol,
} from '../../../model/groups/consumer-group.ts'
import { existing, keysOf } from '../../../model/groups/partition-keys.ts'
import type { AnsweredCall, Term } from '../../../model/groups/term.ts'
import { protocolRule } from '../../invariant.ts'
import { differenceOf, findProblem, nameOf } from '../messages.ts'

export const groupsAreDescribedAsTheyAre = protocolRule('S16 groups are described as they are', {
  statement:
    'DescribeGroups, ConsumerGroupDescribe and ListGroups show the groups, states, members and assignments that the coordinator has.',
  source: 'KIP-518; KIP-848; KIP-1043',
  on: {
    GroupCallAnswered: (_, { call }) => {
      if ((call.api !== 'DescribeGroups' && call.api !== 'ConsumerGroupDescribe') || call.error !== errorCode.NONE)
        return undefined
      if (call.errors.length > 0) return undefined
      const problem =
        problemOfOperations(call) ?? (call.api === 'DescribeGroups' ? problemOfClassic(call) : problemOfConsumer(call))
      return problem === undefined || `in the response to ${nameOf(call)}, ${problem}`
    },
    GroupsListed: (_, fact, model) => {
      const terms = [...model.groups.termsAt(fact.node).values()]
      if (terms.some(({ state }) => state === 'damaged')) return undefined
      const problem = problemOfList(fact, terms)
      return problem === undefined || `in the ListGroups response of ${model.node(fact.node).name}, ${problem}`
    },
  },
})

function problemOfOperations({
  groupId,
  body,
  response,
}: AnsweredCall<'DescribeGroups' | 'ConsumerGroupDescribe'>): string | undefined {
  const described = response.groups.find((one) => one.groupId === groupId)
  const hasOperations = (described?.authorizedOperations ?? NO_AUTHORIZED_OPERATIONS) !== NO_AUTHORIZED_OPERATIONS
  if (hasOperations === body.includeAuthorizedOperations) return undefined
  return `the authorized operations are ${hasOperations ? 'listed without being' : 'missing, although they were'} requested`
}

function problemOfClassic({ group, response, version }: AnsweredCall<'DescribeGroups'>): string | undefined {
  const { id, classic, stored, exists, mayLinger } = group!
  const described = response.groups.find(({ groupId }) => groupId === id)
  if (classic === undefined) {
    const isListed = stored.consumer === undefined && (exists || (mayLinger && described?.groupState === 'Empty'))
    return differenceOf({ groupState: isListed ? 'Empty' : 'Dead', protocolType: '', members: [] }, described)
  }
  const isStable = classic.phase === 'Stable'
  const members = classic.all.map((member) => ({
    ...{ memberId: member.id, groupInstanceId: version >= 4 ? member.instanceId : null, clientId: member.clientId },
    ...{ memberAssignment: member.assignment, memberMetadata: isStable ? classic.metadataOf(member) : NO_BYTES },
  }))
  const { phase: groupState, protocolType } = classic
  return differenceOf({ groupState, protocolType, protocolData: isStable ? classic.protocol : '', members }, described)
}

function problemOfConsumer({
  term,
  groupId,
  before,
  catalog,
  response,
  version,
}: AnsweredCall<'ConsumerGroupDescribe'>): string | undefined {
  const group = before.consumer!
  const described = response.groups.find((one) => one.groupId === groupId)!
  const members = membersOf(group).map((member) => {
    const { instanceId, rackId, clientId, clientHost, subscribedTopicNames, subscribedTopicRegex } = member.subscriber
    return {
      ...{
        memberId: member.id,
        memberEpoch: member.epoch,
        instanceId,
        rackId,
        clientId,
        clientHost,
        subscribedTopicNames,
        subscribedTopicRegex,
      },
      ...{
        memberType: version < 1 ? -1 : Number(!usesClassicProtocol(member)),
        assignment: existing(catalog, member.assigned),
        targetAssignment: existing(catalog, targetOf(group, member)),
      },
    }
  })
  const shown = described.members.map((member) => ({
    ...member,
    assignment: keysOf(member.assignment.topicPartitions),
    targetAssignment: keysOf(member.targetAssignment.topicPartitions),
  }))
  const assignorName = preferredAssignor(group, term!.text('group.consumer.assignors').split(','))
  const expected = {
    groupState: stateOf(group),
    groupEpoch: group.epoch,
    assignmentEpoch: group.targetEpoch,
    assignorName,
    members,
  }
  return differenceOf(expected, { ...described, members: shown })
}

function problemOfList(
  { request: { body, version }, response }: FactOf<'GroupsListed'>,
  terms: readonly Term[],
): string | undefined {
  const isLoading = terms.some(({ state }) => state === 'loading')
  const problem = differenceOf(
    { errorCode: isLoading ? errorCode.COORDINATOR_LOAD_IN_PROGRESS : errorCode.NONE },
    response,
  )
  if (isLoading || problem !== undefined) return problem
  const groups = terms
    .flatMap((term) => [...term.groups.values()])
    .filter(({ exists, mayLinger }) => exists || mayLinger)
  const unknown = response.groups.find(({ groupId }) => !groups.some(({ id }) => id === groupId))
  if (unknown !== undefined) return `there is the group ${unknown.groupId}, which does not exist there`
  const passes = (filter: readonly string[], value: string) =>
    filter.length === 0 || filter.some((one) => one.trim().toLowerCase() === value.toLowerCase())
  return findProblem(groups, ({ id, classic, stored: { consumer }, exists }) => {
    const [groupType, groupState] = consumer ? ['consumer', stateOf(consumer)] : ['classic', classic?.phase ?? 'Empty']
    const listed = response.groups.filter(({ groupId }) => groupId === id)
    const isWanted =
      passes(body.statesFilter, groupState) && passes(body.typesFilter, groupType) && (exists || listed.length > 0)
    const summary = { groupState: version >= 4 ? groupState : '', groupType: version >= 5 ? groupType : '' }
    return differenceOf(
      isWanted ? [{ ...summary, protocolType: consumer ? 'consumer' : (classic?.protocolType ?? '') }] : [],
      listed,
      id,
    )
  })
}
