import type { FactOf } from '../../../model/facts.ts'
import type { ClassicGroup } from '../../../model/groups/classic/classic-group.ts'
import {
  gapInTarget,
  heldByOthers,
  membersOf,
  patternOf,
  targetOf,
  usesClassicProtocol,
} from '../../../model/groups/consumer-group.ts'
import {
  assignmentIn,
  existing,
  keysByName,
  namesOf,
  type PartitionKeys,
  subscriptionIn,
  without,
} from '../../../model/groups/partition-keys.ts'
import {
  type ClassicRecord,
  type ConsumerGroup,
  type ConsumerMember,
  memberStates,
} from '../../../model/groups/stored-group.ts'
import type { Term } from '../../../model/groups/term.ts'
import { protocolRule } from '../../invariant.ts'
import { differenceOf, findProblem, firstProblem, inGroup } from '../messages.ts'

export const conversionsKeepTheMembers = protocolRule('S16 conversions keep the members', {
  statement:
    'A group changes its protocol exactly when the migration policy says so, and its members keep their generation, ' +
    'subscriptions, timeouts and partitions.',
  source: 'KIP-848',
  on: {
    GroupWritten: (_, fact) => {
      const { group, before, after } = fact
      if (before.consumer !== undefined && after.classic !== undefined) {
        const problem = problemOfDowngrade(fact, before.consumer, after.classic)
        return inGroup(fact, problem && `the downgrade is wrong: ${problem}`)
      }
      if (after.consumer === undefined) return undefined
      if (group.classic === undefined)
        return before.consumer && inGroup(fact, missedDowngrade(fact, before.consumer, after.consumer))
      const problem =
        after.classic === undefined
          ? (problemOfUpgrade(fact, group.classic, after.consumer) ??
            needlessRebalance(fact, group.classic, after.consumer))
          : 'the classic record is left'
      return inGroup(fact, problem && `the upgrade is wrong: ${problem}`)
    },
  },
})

function problemOfUpgrade(
  { term, call }: FactOf<'GroupWritten'>,
  classic: ClassicGroup,
  group: ConsumerGroup,
): string | undefined {
  const joining = call?.api === 'ConsumerGroupHeartbeat' ? call.body : undefined
  const others = classic.all.filter(
    ({ id, instanceId }) => id !== joining?.memberId && (instanceId ?? undefined) !== joining?.instanceId,
  )
  return findProblem(others, (member) => {
    const { id, instanceId, clientId, sessionMs: sessionTimeoutMs, protocols, assignment } = member
    const subscription = subscriptionIn(protocols[0]!.metadata)
    const upgraded = group.members.get(id)
    if (upgraded === undefined) return `${clientId} is no longer a member`
    // A rebalance clears the assignment of a member, which has listed its partitions in JoinGroup.
    const isListed = assignment.length === 0 && classic.phase !== 'Stable'
    const held = keysByName(
      term.catalog,
      (isListed ? subscription?.ownedPartitions : assignmentIn(assignment)?.assignedPartitions) ?? [],
    )
    const lost = without(without(held, upgraded.assigned), heldByOthers(group, upgraded))
    const sharesWithJoiner =
      others.length < classic.members.size && lost.length > 0 && isClaimedTwice(term, classic, lost)
    if (lost.length > 0 && !sharesWithJoiner)
      return `${namesOf(term.catalog, lost)} was taken from ${clientId}, which has not confirmed its revocation`
    const subscriber = {
      ...{
        instanceId,
        clientId,
        rebalanceTimeoutMs: member.rebalanceMs,
        subscribedTopicNames: [...new Set(subscription?.topics)].sort(),
      },
      classicMemberMetadata: { sessionTimeoutMs, supportedProtocols: protocols },
    }
    const assigned = upgraded.assigned.filter((key) => held.includes(key))
    return differenceOf({ epoch: classic.generation, subscriber, assigned }, upgraded, clientId)
  })
}

/** A static member that only changes its protocol must not disturb a stable group whose assignment is complete. */
function needlessRebalance(
  { term: { catalog } }: FactOf<'GroupWritten'>,
  classic: ClassicGroup,
  group: ConsumerGroup,
): string | undefined {
  if (classic.phase !== 'Stable' || group.epoch === classic.generation || group.members.size !== classic.members.size)
    return undefined
  const targets = new Map<string, PartitionKeys>()
  for (const member of membersOf(group)) {
    const { instanceId, subscribedTopicNames } = member.subscriber
    const earlier = classic.members.get(member.id) ?? classic.all.find((one) => one.instanceId === instanceId)!
    const topics = [...new Set(subscriptionIn(earlier.protocols[0]!.metadata)?.topics)].sort()
    if (topics.join() !== subscribedTopicNames.join() || patternOf(member) !== '') return undefined
    targets.set(member.id, keysByName(catalog, assignmentIn(earlier.assignment)?.assignedPartitions ?? []))
  }
  return gapInTarget(catalog, { ...group, targets }) === undefined
    ? 'it starts a rebalance, although nothing has changed'
    : undefined
}

/** Members that have missed a generation claim partitions that others have now. The oldest member keeps such a partition. */
function isClaimedTwice({ catalog }: Term, classic: ClassicGroup, keys: PartitionKeys): boolean {
  const claims = classic.all.flatMap(({ assignment, protocols }) => {
    const listed =
      assignment.length > 0
        ? assignmentIn(assignment)?.assignedPartitions
        : subscriptionIn(protocols[0]!.metadata)?.ownedPartitions
    return keysByName(catalog, listed ?? [])
  })
  return keys.every((key) => claims.indexOf(key) !== claims.lastIndexOf(key))
}

function problemOfDowngrade(
  { term, call }: FactOf<'GroupWritten'>,
  before: ConsumerGroup,
  record: ClassicRecord,
): string | undefined {
  const { catalog } = term
  const joiningId = call?.api === 'JoinGroup' ? call.body.memberId : ''
  const kept = membersOf(before).filter(
    ({ id }) => id !== joiningId && record.members.some(({ memberId }) => memberId === id),
  )
  const isAtTarget = (member: ConsumerMember): boolean =>
    member.epoch === before.epoch && member.state === memberStates.stable
  const problem = firstProblem(
    [!mayDowngrade(term, record.members.length), 'the settings do not allow it'],
    [!kept.every(usesClassicProtocol), 'a member still uses the consumer protocol'],
    [
      record.currentStateTimestamp >= 0 && (call?.api !== 'JoinGroup' || !kept.every(isAtTarget)),
      'it does not lead to a rebalance',
    ],
    [!record.members.some(({ memberId }) => memberId === record.leader), 'the leader is not a member'],
  )
  return (
    problem ??
    differenceOf({ generation: before.epoch, protocolType: 'consumer' }, record) ??
    findProblem(kept, (member) => {
      const {
        instanceId: groupInstanceId,
        clientId,
        rebalanceTimeoutMs: rebalanceTimeout,
        classicMemberMetadata: classic,
      } = member.subscriber
      const stored = record.members.find(({ memberId }) => memberId === member.id)!
      const subscription = classic?.supportedProtocols.find(({ name }) => name === record.protocol)?.metadata ?? null
      const partitions = keysByName(catalog, assignmentIn(stored.assignment)?.assignedPartitions ?? [])
      const expected = {
        groupInstanceId,
        clientId,
        rebalanceTimeout,
        sessionTimeout: classic?.sessionTimeoutMs,
        subscription,
      }
      return differenceOf(
        { ...expected, partitions: existing(catalog, targetOf(before, member)) },
        { ...stored, partitions },
        clientId,
      )
    })
  )
}

function missedDowngrade(
  { term }: FactOf<'GroupWritten'>,
  before: ConsumerGroup,
  after: ConsumerGroup,
): string | undefined {
  const members = membersOf(after)
  const hasLostConsumer = membersOf(before).some(
    (member) => !usesClassicProtocol(member) && !after.members.has(member.id),
  )
  // The record of the classic group may have been too large.
  if (!hasLostConsumer || !members.every(usesClassicProtocol) || term.failedUs === term.nowUs) return undefined
  return mayDowngrade(term, members.length) ? 'only classic members are left, but it was not downgraded' : undefined
}

function mayDowngrade(term: Term, members: number): boolean {
  return term.allowsMigration('downgrade') && members > 0 && members <= term.node.setting('group.max.size')
}
