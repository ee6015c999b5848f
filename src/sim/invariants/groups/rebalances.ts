import { errorCode, errorName } from '../../../protocol/errors.ts'
import { type Catalog, subscriptionIn } from '../../model/groups/catalog.ts'
import type { ChangeOf } from '../../model/groups/classic/changes.ts'
import type { ClassicGroup } from '../../model/groups/classic/classic-group.ts'
import { type ConsumerGroup, type Identity, membersOf } from '../../model/groups/consumer-group.ts'
import type { Term } from '../../model/groups/term.ts'
import { differenceOf, type Finding, findProblem } from '../findings.ts'
import { guarantee, protocolRule } from '../invariant.ts'
import { inGroup, nameOf, ofConsumerGroup, ofGroup } from './listeners.ts'
import { problemOfShareEpoch } from './share-members.ts'

export const rebalancesHaveACause = protocolRule('S16 rebalances have a cause', {
  statement:
    'A group rebalances if and only if its members, their subscriptions, their topics or its assignor change, or its assignment cannot be stored.',
  source: 'KIP-345; KIP-848',
  ClassicGroupChanged: ofGroup(({ term, change, classic: { phase, proposal, rebalanceCause } }) => {
    if (change.type !== 'RebalanceBegun') return undefined
    const isUnstored = phase === 'CompletingRebalance' && proposal && term.commitFailuresOf(proposal).length > 0
    return !rebalanceCause && !isUnstored && `a rebalance began for a reason that does not hold: ${change.reason}`
  }),
  GroupSettled: ofGroup(
    ({ group: { classic } }) => classic?.rebalanceCause && `no rebalance began, although ${classic.rebalanceCause}`,
  ),
  GroupWritten: ofConsumerGroup(({ term, group }, after, before) => {
    if (before === undefined) return undefined
    const served = term.text('group.consumer.assignors').split(',')
    const hasOtherAssignor = before.preferredAssignor(served) !== after.preferredAssignor(served)
    const change = changeOf(before, after) || (hasOtherAssignor && 'the members prefer another assignor')
    if (after.epoch === before.epoch) return change && `the epoch stays ${after.epoch}, although ${change}`
    const keys = after.subscribedPartitions(term.catalog)
    const hasOtherTopics = after.topicsHash !== before.topicsHash && keys.join() !== group.keysAtEpoch?.join()
    const hasCause = change || hasOtherTopics || hasOtherMatches(term.catalog, before, after)
    return !hasCause && `the epoch rose to ${after.epoch}, although no member and no topic has changed`
  }, problemOfShareEpoch),
})

/** A change of the members that needs a new target assignment. A new pattern needs one only when it has been matched. */
function changeOf(before: ConsumerGroup, after: ConsumerGroup): Finding {
  const left = membersOf(before).find((member) => after.successorOf(member) === undefined)
  if (left !== undefined) return `${left.clientId} was removed`
  return findProblem(membersOf(after), (member) => {
    const earlier = before.successorOf(member)
    const pattern = member.pattern
    const isMatched = pattern === '' || before.matches.has(pattern)
    const hasOtherNames =
      member.subscriber.subscribedTopicNames.join() !== (earlier?.subscriber.subscribedTopicNames.join() ?? '')
    const isChanged = hasOtherNames || (isMatched && pattern !== (earlier === undefined ? '' : earlier.pattern))
    return isChanged ? `${member.clientId} has a new subscription` : undefined
  })
}

/** A pattern that matches nothing matters only if a member has switched to it and must give up its partitions. */
function hasOtherMatches(catalog: Catalog, { matches }: ConsumerGroup, after: ConsumerGroup): boolean {
  const isChanged = [...after.matches].some(([pattern, names]) => names.join() !== (matches.get(pattern) ?? []).join())
  return isChanged || (after.matches !== matches && after.gapInTarget(catalog) !== false)
}

export const generationsHaveTheJoinedMembers = protocolRule('S16 generations have the joined members', {
  statement:
    'A classic group begins its next generation when all members have joined or the deadline has passed. Its leader has joined, ' +
    'its protocol has won the vote, and each member receives this result.',
  source: 'KIP-62; KIP-134; KIP-394; KIP-814',
  ClassicGroupChanged: ofGroup(({ term, classic, change, call }) => {
    if (change.type === 'GenerationBegun' || change.type === 'GroupEmptied') {
      const problem = problemOfGeneration(term, classic, change)
      return problem && `generation ${change.generation} ${problem}`
    }
    if (change.type !== 'MemberJoined' || change.replacedId !== undefined) return undefined
    if (call?.api === 'JoinGroup' && call.waitsFor === 'members') return false
    return `${change.clientId} became a member, but its request must fail with ${call?.errors.map(errorName).join(' or ')}`
  }),
  GroupCallAnswered: (_, { call }) => {
    if (call.api !== 'JoinGroup' && call.api !== 'LeaveGroup') return undefined
    const isAccepted = call.error === errorCode.NONE || call.error === errorCode.MEMBER_ID_REQUIRED
    if (!isAccepted || call.term === undefined) return undefined
    const needsId = call.error === errorCode.MEMBER_ID_REQUIRED && call.after.consumer === undefined
    const problem = needsId && !call.expected ? 'no member id was issued' : differenceOf(call.expected, call.response)
    return !problem || `in the response to ${nameOf(call)}, ${problem}`
  },
})

function problemOfGeneration(term: Term, classic: ClassicGroup, change: ChangeOf<'GenerationBegun' | 'GroupEmptied'>) {
  const { joinDeadline, all, members, leaderId } = classic
  if (!(joinDeadline?.isInitial === false && classic.hasAllJoined) && !term.mayHaveExpired(joinDeadline?.earliest))
    return 'began before all members had joined and before the deadline'
  if (change.generation !== classic.generation + 1) return `follows generation ${classic.generation}`
  const absent = all.find(({ join, instanceId }) => change.type === 'GroupEmptied' || (instanceId === null && !join))
  if (absent !== undefined) return `began while ${absent.clientId} was a member that was not part of it`
  if (change.type === 'GroupEmptied') return false
  const hasJoined = (id: string | null): boolean => members.get(id ?? '')?.join !== undefined
  if (!hasJoined(change.leaderId)) return 'has a leader that has not joined'
  if (hasJoined(leaderId) && change.leaderId !== leaderId) return 'has a new leader, although the last one has joined'
  if (!classic.preferredProtocols.includes(change.protocol)) return `uses ${change.protocol}, which has lost the vote`
  return change.members !== all.length && `has ${change.members} members instead of ${all.length}`
}

/** A change of members takes two generations if they keep their partitions. Members may also ask for more. */
const REPETITIONS_MAX = 20

/** For each group, the members of its last generation with their subscriptions, and how many in a row had the same. */
type Repetitions = WeakMap<ClassicGroup, { readonly members: string; readonly count: number }>

export const groupsGetStable = guarantee<Repetitions>('L6 groups get stable', {
  statement:
    'A rebalance of a classic group ends when all members have joined and the assignment is committed, and waits for no member ' +
    'beyond the rebalance timeout. A group does not rebalance forever with the same members.',
  source: 'KIP-62; KAFKA-12890',
  initial: () => new WeakMap(),
  GroupSettled: ofGroup(({ group: { classic } }) => {
    if (classic?.joinDeadline?.isInitial !== false) return undefined
    return classic.hasAllJoined && 'the rebalance continues, although all members have joined'
  }),
  GroupTick: ofGroup(({ term, group }) => group.classic && overdueIn(term, group.classic)),
  ClassicGroupChanged: (repetitions, fact) => {
    const { change, classic } = fact
    // These changes end a wait, which may have been overdue since the last tick.
    if (change.type === 'GenerationBegun' || change.type === 'RebalanceBegun' || change.type === 'MemberRemoved')
      return inGroup(fact, overdueIn(fact.term, classic))
    if (change.type !== 'GenerationCompleted') return undefined
    const members = classic.all.map((one) => [one.id, subscriptionIn(classic.metadataOf(one))?.topics]).join(';')
    const last = repetitions.get(classic)
    const count = last?.members === members ? last.count + 1 : 0
    repetitions.set(classic, { members, count })
    return inGroup(fact, count > REPETITIONS_MAX && `${count} generations in a row have had the same members`)
  },
})

function overdueIn(term: Term, group: ClassicGroup): Finding {
  const { all, joinDeadline, syncDeadline, proposal, phase, generation } = group
  const names = (members: readonly Identity[]) => members.map(({ clientId }) => clientId).join(', ') || 'nobody'
  if (term.mustHaveExpired(joinDeadline?.latest) && !group.hasOnlyAbsentStaticMembers)
    return `the rebalance still waits for ${names(all.filter(({ join }) => !join))} after ${joinDeadline?.latest.ms} ms`
  const owing = all.filter(({ owesSync }) => owesSync)
  if (owing.length > 0 && term.mustHaveExpired(syncDeadline))
    return `generation ${generation} continues, although ${names(owing)} sent no SyncGroup within ${syncDeadline?.ms} ms`
  const isLate = phase === 'CompletingRebalance' && proposal && term.mustHaveExpired(term.commitDeadlineOf(proposal))
  return isLate && `generation ${generation} still waits for its assignment to be stored`
}
