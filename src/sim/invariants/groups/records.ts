import { MEMBER_EPOCH } from '../../../protocol/constants.ts'
import type { Call } from '../../model/groups/call.ts'
import { type Catalog, distinct, type PartitionKeys, subscriptionIn } from '../../model/groups/catalog.ts'
import type { ClassicGroup, ClassicMember } from '../../model/groups/classic/classic-group.ts'
import { fieldsOfJoin } from '../../model/groups/classic/requests.ts'
import { type ConsumerGroup, FIRST_EPOCH, hasInstanceId, membersOf } from '../../model/groups/consumer-group.ts'
import type { ClassicRecord } from '../../model/groups/stored-group.ts'
import type { AnsweredCall, Term } from '../../model/groups/term.ts'
import { without } from '../../model/metadata/node-lists.ts'
import { Waste } from '../../model/tolerance.ts'
import { differenceOf, type Finding, findProblem } from '../findings.ts'
import { innerCheck, protocolRule } from '../invariant.ts'
import { inGroup, ofGroup, ofSuccess, type Written } from './listeners.ts'
import { problemOfShareMember, problemOfShareRecords } from './share-members.ts'

const NO_SUBSCRIPTION = { subscribedTopicNames: [], subscribedTopicRegex: '', serverAssignor: null, rackId: null }

export const groupsAreStoredAsTheyAre = innerCheck('S16 groups are stored as they are', {
  statement:
    'The records of a group have its members with what they have requested and since when they hold each partition, and nothing is left of those that are gone.',
  source: 'KIP-345; KIP-848',
  initial: () => new Waste(),
  GroupWritten: (waste, fact) => inGroup(fact, repetitionIn(fact, waste) || problemOfRecords(fact)),
  GroupSettled: ofGroup(({ term, group: { classic, stored, classicStoredUs } }, { isExcused }) => {
    const isAtRest = classic?.phase === 'Stable' || (classic?.phase === 'Empty' && classic.generation > 0)
    if (!isAtRest) return undefined
    const { generation, members } = stored.classic ?? { members: [] }
    const isSame = members.length === classic.members.size && members.every((one) => classic.members.has(one.memberId))
    if (isSame && generation === classic.generation) return false
    if (isExcused("a coordinator's errors and delays", (term.failedUs ?? -1) >= classicStoredUs)) return undefined
    return `generation ${classic.generation} is not stored as it is`
  }),
  GroupCallAnswered: ofSuccess('after', {
    JoinGroup: problemOfMember,
    ConsumerGroupHeartbeat: problemOfMember,
    ShareGroupHeartbeat: problemOfShareMember,
  }),
})

function problemOfRecords(fact: Written): Finding {
  const { group, before, after } = fact
  if (after.share !== before.share) return problemOfShareRecords(fact) || problemOfTargetTime(fact)
  if (after.consumer !== before.consumer)
    return leftoverIn(fact) || problemOfAssignmentEpochs(fact) || problemOfTargetTime(fact)
  if (after.classic === undefined || after.classic === before.classic) return undefined
  const expected = group.classic === undefined ? { generation: 0, members: [] } : recordOf(group.classic)
  const problem = differenceOf(expected, after.classic)
  return problem && `the record of generation ${after.classic.generation} is wrong: ${problem}`
}

function recordOf(group: ClassicGroup): object {
  const { generation, protocolType, protocol, leaderId: leader, phase } = group
  const members = group.all.map((member) => ({
    memberId: member.id,
    groupInstanceId: member.instanceId,
    clientId: member.clientId,
    rebalanceTimeout: member.rebalanceMs,
    sessionTimeout: member.sessionMs,
    subscription: group.metadataOf(member),
    assignment: phase === 'Stable' ? member.assignment : group.proposedFor(member),
  }))
  const currentStateTimestamp = phase === 'Empty' ? group.emptySinceMs : undefined
  return { generation, protocolType, protocol, leader, members, currentStateTimestamp }
}

/** A field that a request omits keeps its value, but a member that joins states its whole subscription. */
function problemOfMember(call: AnsweredCall<'JoinGroup' | 'ConsumerGroupHeartbeat'>): Finding {
  const member = call.after.consumer?.members.get(call.response.memberId ?? '')
  if (member === undefined || (call.api !== 'JoinGroup' && call.body.memberEpoch < 0)) return undefined
  const earlier = call.before.consumer?.successorOf(member)?.subscriber
  const expected: Record<string, unknown> = { clientId: call.clientId, classicMemberMetadata: null }
  const isJoin = call.api === 'JoinGroup' || call.body.memberEpoch === MEMBER_EPOCH.join
  const kept: Record<string, unknown> = { ...earlier, ...(isJoin && NO_SUBSCRIPTION) }
  for (const [name, value] of Object.entries(requestedBy(call))) expected[name] = value ?? kept[name]
  return differenceOf(expected, member.subscriber, 'the stored member')
}

function requestedBy(call: Call<'JoinGroup' | 'ConsumerGroupHeartbeat'>): object {
  if (call.api === 'JoinGroup') {
    const instanceId = call.body.groupInstanceId
    const rackId = subscriptionIn(call.body.protocols[0]!.metadata)?.rackId
    return { ...asSubscriber(fieldsOfJoin(call)), instanceId, rackId, subscribedTopicRegex: '' }
  }
  const { instanceId, rackId, subscribedTopicRegex, serverAssignor } = call.body
  const rebalanceTimeoutMs = call.body.rebalanceTimeoutMs === -1 ? null : call.body.rebalanceTimeoutMs
  const subscribedTopicNames = call.body.subscribedTopicNames && distinct(call.body.subscribedTopicNames)
  return { instanceId, rackId, subscribedTopicRegex, serverAssignor, rebalanceTimeoutMs, subscribedTopicNames }
}

/** Too low an epoch admits the commit of an earlier owner, and too high a one refuses a valid commit (KIP-1251). */
function problemOfAssignmentEpochs({ term, group, before, after }: Written): Finding {
  return findProblem(membersOf(after.consumer), (member) => {
    const earlier = before.consumer?.successorOf(member)
    if (member === earlier) return false
    return findProblem(member.heldSince, ([key, stored]) => {
      const isKept = earlier !== undefined && (earlier.assigned.includes(key) || member.revoking.includes(key))
      const due = member.epoch === MEMBER_EPOCH.away ? 0 : isKept ? earlier.heldSince.get(key) : member.epoch
      // The member that upgrades a group may bring partitions from the last generation.
      if (stored === due || stored === group.classic?.generation) return false
      return `${member.clientId} has held ${term.catalog.namesOf([key])} since epoch ${due}, but ${stored} is stored`
    })
  })
}

/** The next target waits only for one that an assignor has computed (KIP-1263). */
function problemOfTargetTime({ group, before, after, call }: Written): Finding {
  const now = after.consumer ?? after.share
  if (now === undefined) return false
  if (now.members.size === 0) return differenceOf({ targetEpoch: now.epoch, assignedMs: 0 }, now, 'the empty group')
  const firstEpoch = group.hasMembers ? group.classic?.generation : FIRST_EPOCH
  const { targetEpoch = firstEpoch, assignedMs = 0 } = before.consumer ?? before.share ?? {}
  return differenceOf({ assignedMs: now.targetEpoch === targetEpoch ? assignedMs : call?.wallMs }, now, 'the target')
}

/** Otherwise every heartbeat could cost a write. */
function repetitionIn({ group, before, records, call }: Written, waste: Waste): Finding {
  if (call?.api !== 'ConsumerGroupHeartbeat' && call?.api !== 'ShareGroupHeartbeat') return false
  const id = call.body.memberId
  const stored = before.consumer?.members.get(id)?.subscriber ?? before.share?.members.get(id) ?? null
  const isNeedless = records.every(
    ({ record: { type, value } }) =>
      type.endsWith('GroupMemberMetadata') && value !== null && !differenceOf(value, stored),
  )
  return (
    waste.isExcessive(`${group.id}/${id}`, isNeedless) && `the unchanged metadata of ${id} is written again and again`
  )
}

/** Compaction keeps every record that has no tombstone. */
function leftoverIn({ before: { consumer: before }, after: { consumer: after }, records }: Written): Finding {
  const gone = membersOf(before).filter(({ id }) => !after?.members.has(id))
  const patterns = [...(before?.matches.keys() ?? []), ...(after?.matches.keys() ?? [])]
  const ofMember = ['CurrentMemberAssignment', 'TargetAssignmentMember', 'MemberMetadata']
  const needed = [
    ...gone.flatMap(({ id }) => ofMember.map((type) => `${type} ${id}`)),
    ...without(
      patterns,
      membersOf(after).map((one) => one.pattern),
    ).map((pattern) => `RegularExpression ${pattern}`),
    ...(after === undefined ? ['TargetAssignmentMetadata'] : []),
  ]
  const tombstones = records.filter(({ record }) => record.value === null)
  const deleted = tombstones.map(({ record }) => [record.type, ...Object.values(record.key).slice(1)].join(' '))
  const missing = needed.find((key) => !deleted.includes(`ConsumerGroup${key}`))
  return missing && `the record ConsumerGroup${missing} is no longer needed but has no tombstone`
}

export const conversionsKeepTheMembers = protocolRule('S16 conversions keep the members', {
  statement:
    'A group changes its protocol exactly when the migration policy says so, and its members keep their generation, ' +
    'subscriptions, timeouts and partitions.',
  source: 'KIP-848',
  GroupWritten: ofGroup((fact) => {
    const { term, group, before } = fact
    const { classic, consumer } = fact.after
    if (before.consumer !== undefined && classic !== undefined) {
      const problem = problemOfDowngrade(fact, before.consumer, classic)
      return problem && `the downgrade is wrong: ${problem}`
    }
    if (consumer === undefined || consumer === before.consumer) return undefined
    if (group.classic === undefined) return missedDowngrade(term, before.consumer, consumer)
    if (classic !== undefined) return 'the upgrade leaves the classic record'
    const problem = problemOfUpgrade(fact, group.classic, consumer) || needlessEpoch(term, group.classic, consumer)
    return problem && `the upgrade is wrong: ${problem}`
  }),
})

function problemOfUpgrade({ term: { catalog }, call }: Written, classic: ClassicGroup, group: ConsumerGroup): Finding {
  const { memberId, instanceId = null } = call?.api === 'ConsumerGroupHeartbeat' ? call.body : {}
  const others = classic.all.filter((one) => one.id !== memberId && !hasInstanceId(one, instanceId))
  // Members that have missed a generation claim partitions that others have now. The joining member may keep those.
  const claims = classic.all.flatMap((one) => claimOf(catalog, one))
  const mayGo = (key: string, holders: PartitionKeys): boolean =>
    claims.indexOf(key) !== claims.lastIndexOf(key) && (others.length < classic.members.size || holders.includes(key))
  return findProblem(others, (member) => {
    const { id, instanceId, clientId } = member
    const upgraded = group.members.get(id)
    if (upgraded === undefined) return `${clientId} is no longer a member`
    const holders = group.heldByOthers(upgraded)
    const lost = without(claimOf(catalog, member), upgraded.held).filter((key) => !mayGo(key, holders))
    if (lost.length > 0)
      return `${catalog.namesOf(lost)} was taken from ${clientId}, which has not confirmed its revocation`
    const subscriber = asSubscriber(member)
    const isAssigned = classic.phase === 'Stable' || member.assignment.length > 0
    const given = isAssigned ? catalog.assignedKeys(member.assignment) : claimOf(catalog, member)
    const assigned = upgraded.assigned.filter((key) => given.includes(key))
    return differenceOf({ epoch: classic.generation, instanceId, clientId, subscriber, assigned }, upgraded, clientId)
  })
}

/** A member owns what it has listed in JoinGroup until it joins again, even if its assignment lacks that. */
function claimOf(catalog: Catalog, { assignment, protocols }: ClassicMember): PartitionKeys {
  const owned = catalog.keysByName(subscriptionIn(protocols[0]!.metadata)?.ownedPartitions)
  return distinct([...catalog.assignedKeys(assignment), ...owned])
}

/** How a consumer group stores what a classic member has requested. */
function asSubscriber(member: Pick<ClassicMember, 'sessionMs' | 'rebalanceMs' | 'protocols'>) {
  return {
    rebalanceTimeoutMs: member.rebalanceMs,
    subscribedTopicNames: distinct(subscriptionIn(member.protocols[0]!.metadata)?.topics),
    classicMemberMetadata: { sessionTimeoutMs: member.sessionMs, supportedProtocols: member.protocols },
  }
}

/** A static member that only changes its protocol must not disturb a stable group whose assignment is complete. */
function needlessEpoch(term: Term, classic: ClassicGroup, group: ConsumerGroup): Finding {
  const { phase, generation, members } = classic
  if (phase !== 'Stable' || group.epoch === generation || group.members.size !== members.size) return false
  const served = term.text('group.consumer.assignors').split(',')
  if (group.preferredAssignor(served) !== served[0]) return false
  const { catalog } = term
  const targets = new Map<string, PartitionKeys>()
  for (const member of membersOf(group)) {
    const earlier = members.get(member.id) ?? classic.all.find((one) => one.instanceId === member.instanceId)!
    const topics = asSubscriber(earlier).subscribedTopicNames
    if (topics.join() !== member.subscriber.subscribedTopicNames.join() || member.pattern !== '') return false
    targets.set(member.id, catalog.assignedKeys(earlier.assignment))
  }
  return !group.with({ targets }).gapInTarget(catalog) && 'it starts a rebalance, although nothing has changed'
}

function problemOfDowngrade({ term, call }: Written, before: ConsumerGroup, record: ClassicRecord): Finding {
  const stored = new Map(record.members.map((member) => [member.memberId, member]))
  const join = call?.api === 'JoinGroup' ? call.body : undefined
  const kept = membersOf(before).filter(({ id }) => id !== join?.memberId && stored.has(id))
  if (!mayDowngrade(term, record.members.length)) return 'the settings do not allow it'
  if (!kept.every((one) => one.isClassic)) return 'a member still uses the consumer protocol'
  if (record.currentStateTimestamp >= 0 && !(join && before.areAtTarget(kept))) return 'it leads to no rebalance'
  if (!stored.has(record.leader ?? '')) return 'the leader is not a member'
  const problem = findProblem(kept, (member) => {
    const { instanceId: groupInstanceId, clientId, rebalanceTimeoutMs: rebalanceTimeout } = member.subscriber
    const { sessionTimeoutMs: sessionTimeout, supportedProtocols } = member.subscriber.classicMemberMetadata!
    const subscription = supportedProtocols.find(({ name }) => name === record.protocol)?.metadata ?? null
    const actual = stored.get(member.id)!
    const assignment = term.catalog.existing(distinct(member.held))
    const expected = { groupInstanceId, clientId, rebalanceTimeout, sessionTimeout, subscription, assignment }
    return differenceOf(expected, { ...actual, assignment: term.catalog.assignedKeys(actual.assignment) }, clientId)
  })
  return problem || differenceOf({ generation: before.epoch, protocolType: 'consumer' }, record)
}

function missedDowngrade(term: Term, before: ConsumerGroup | undefined, after: ConsumerGroup): Finding {
  const hasLostConsumer = membersOf(before).some((one) => !one.isClassic && !after.members.has(one.id))
  // The record of the classic group may have been too large.
  if (!hasLostConsumer || !membersOf(after).every((one) => one.isClassic) || term.failedUs === term.nowUs)
    return undefined
  return mayDowngrade(term, after.members.size) && 'only classic members are left, but it was not downgraded'
}

function mayDowngrade(term: Term, members: number): boolean {
  return term.allowsMigration('downgrade') && members > 0 && members <= term.node.setting('group.max.size')
}
