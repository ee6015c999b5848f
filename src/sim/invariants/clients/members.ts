import type { TopicPartition } from '../../../client/topic-partition.ts'
import { apis } from '../../../protocol/apis.ts'
import { decodeSubscription } from '../../../protocol/consumer-protocol.ts'
import type { Client } from '../../model/clients/client.ts'
import { assignmentIn, partitionNames } from '../../model/groups/catalog.ts'
import { checkEach, guarantee, innerCheck, type Outcome, protocolRule } from '../invariant.ts'
import { firstViolation } from '../responses/codes.ts'
import { elapsedMs, ROUNDING_MS } from './timing.ts'

export const ownership = guarantee('S53 members read what they own', {
  statement:
    'A group consumer takes only partitions that it was assigned, returns only their records, and reports them when it joins. It reports them as lost if, and only if, it may have been removed.',
  source: 'KIP-429, KIP-848',
  MemberPollEnded(_, { client, outcome }) {
    const { owned, removal, settings, isLeaving } = client.member!
    const what = `${client.name} of ${settings.groupId}`
    const check = (partitions: readonly TopicPartition[], holds: (one: TopicPartition) => boolean, problem: string) =>
      checkEach(partitions, (one) => holds(one) || `${what} ${problem} ${one.topic}-${one.partition}`)
    const isOwned = ({ topic, partition }: TopicPartition) => owned.has(`${topic}-${partition}`)
    if (outcome.kind === 'failed') return
    if (isLeaving && outcome.kind === 'records' && outcome.records.length === 0) return
    if (outcome.kind === 'lost') return checkLoss(client, what, outcome.partitions.length)
    if (removal !== undefined) return `${what} got ${removal}, but did not report its partitions as lost`
    if (outcome.kind === 'records') return check(outcome.records, isOwned, 'returned records, but does not own')
    if (outcome.kind === 'revoking') return check(outcome.partitions, isOwned, 'revoked, but does not own')
    const isNew = (one: TopicPartition) => !isOwned(one) && client.member!.isGranted(one)
    const isResumed = ({ topic, partition }: TopicPartition) => client.member!.resumable.has(`${topic}-${partition}`)
    return firstViolation(
      check(outcome.partitions, isNew, 'took, but was not newly assigned'),
      check(outcome.partitions, isResumed, 'took, but has not fetched the committed offset of'),
    )
  },
  AttemptSent(_, { client: { name, member }, attempt }) {
    const [protocol] = (member && attempt.request('joinGroup')?.protocols) ?? []
    if (protocol === undefined) return
    const claimed = partitionNames(decodeSubscription(protocol.metadata).ownedPartitions).toSorted().join(', ')
    const owned = [...member!.owned].sort().join(', ')
    if (owned !== '' && member!.settings.assignors.includes('range'))
      return `${name} joined an eager rebalance, but still reads ${owned}`
    return claimed === owned || `${name} joined with [${claimed}], but reads [${owned}]`
  },
})

function checkLoss(client: Client, what: string, count: number): Outcome {
  const { owned, mayHaveLeft, session } = client.member!
  if (count !== owned.size) return `${what} lost ${count} of its ${owned.size} partitions`
  // Without a session it was removed, or is joining and may have missed a generation.
  const hasCause = session === undefined || mayHaveLeft
  return hasCause || `${what} reported its partitions as lost, but is still a member`
}

export const heartbeats = protocolRule('S53 members keep their sessions', {
  statement:
    'A group consumer sends heartbeats at its interval for as long as its application polls. It leaves or rejoins only for a cause.',
  source: 'KIP-62, KIP-345, KIP-848',
  ClientTick(_, { client }) {
    const { member, name, calls, isClosed } = client
    if (member?.session === undefined || member.isLeaving || member.mayHaveLeft || calls.size > 0 || isClosed) return
    // A classic member matches its pattern against fresh metadata before it sends JoinGroup.
    if (member.joined !== undefined && member.settings.pattern !== null && hasCauseToJoin(client)) return
    const { heartbeatUs, intervalMs } = member.session
    const ms = client.ranForMs(heartbeatUs)
    if (ms <= intervalMs + ROUNDING_MS) return true
    return `${name} has sent no heartbeat for ${ms} ms, but its interval is ${intervalMs} ms`
  },
  CallStarted(_, { client, call: { api } }) {
    const { member, name } = client
    if (api === apis.joinGroup && member?.isLeaving)
      return `${name} joined ${member.settings.groupId} while it was leaving`
    if (member?.session === undefined) return
    if (api === apis.joinGroup)
      return hasCauseToJoin(client) || `${name} rejoined ${member.settings.groupId} without a cause`
    if (api === apis.leaveGroup) return checkLeave(client)
    if (api !== apis.heartbeat || member.poll !== undefined) return
    const ms = elapsedMs(client, member.polledUs)
    return ms <= member.settings.maxPollIntervalMs || `${name} sent a heartbeat ${ms} ms after its last poll`
  },
})

function hasCauseToJoin({ member, failedUs, leaders }: Client): boolean {
  const { joinStartedUs, mayHaveLeft, revokedUs, settings, session } = member!
  // An eager member revokes because it rejoins, and a cooperative one rejoins because it has revoked.
  const hasRevoked = !settings.assignors.includes('range') && revokedUs >= joinStartedUs
  const hasNews = failedUs >= session!.sinceUs || leaders.topicsChangedUs >= joinStartedUs
  return mayHaveLeft || hasRevoked || hasNews || member!.joined!.skipAssignment
}

function checkLeave({ name, member }: Client): Outcome {
  const { settings, isLeaving, mayHaveLeft } = member!
  if (settings.groupInstanceId !== null) return `${name} left ${settings.groupId}, although it is a static member`
  return isLeaving || mayHaveLeft || `${name} left ${settings.groupId}, although its application polls`
}

interface Member {
  readonly id: string
  readonly topics: readonly string[]
  readonly owned: readonly string[]
  readonly assigned: readonly string[]
}

export const leaderAssignments = innerCheck('S53 leaders assign evenly', {
  statement:
    'The leader of a classic group gives each partition to one subscriber, evenly. A cooperative leader withholds only partitions that their owners must revoke.',
  source: 'KIP-54, KIP-429',
  AttemptSent(_, { client: { name, member, leaders }, attempt }) {
    const request = attempt.request('syncGroup')
    const joined = member?.joined
    if (!request || joined?.leader !== request.memberId || joined.skipAssignment) return
    // If the metadata has changed since the call began, the assignment is for other topics.
    if (leaders.topicsChangedUs > member!.syncStartedUs) return
    const members = joined.members.map(({ memberId: id, metadata }): Member => {
      const { topics, ownedPartitions } = decodeSubscription(metadata)
      const bytes = request.assignments.find(({ memberId }) => memberId === id)?.assignment
      const assigned = partitionNames(bytes && assignmentIn(bytes)?.assignedPartitions)
      return { id, topics, owned: partitionNames(ownedPartitions), assigned }
    })
    const outcome = checkEach(new Set(members.flatMap(({ topics }) => topics)), (topic) =>
      checkTopic(members, topic, leaders.partitionCount(topic), joined.protocolName === 'range'),
    )
    return typeof outcome === 'string' ? `as the leader of ${request.groupId}, ${name} ${outcome}` : outcome
  },
})

function checkTopic(members: readonly Member[], topic: string, count: number, isRange: boolean): Outcome {
  const partitions = Array.from({ length: count }, (_, index) => `${topic}-${index}`)
  const subscribers = members.filter(({ topics }) => topics.includes(topic))
  const loadOf = ({ assigned }: Member) => assigned.filter((one) => !isRange || partitions.includes(one)).length
  const all = members.flatMap(({ assigned }) => assigned)
  const withheld = isRange ? [] : members.flatMap(({ owned }) => owned).filter((one) => !all.includes(one))
  const leastLoad = Math.min(...subscribers.map(loadOf))
  return checkEach(partitions, (partition) => {
    const [owner, ...others] = members.filter(({ assigned }) => assigned.includes(partition))
    if (owner === undefined) return withheld.includes(partition) || `assigned ${partition} to nobody`
    const assigned = `assigned ${partition} to ${owner.id}`
    if (others.length > 0 || !subscribers.includes(owner)) return `${assigned}, who is not its one subscribed owner`
    const claimants = isRange ? [] : members.filter(({ owned }) => owned.includes(partition))
    if (claimants.length === 1 && claimants[0] !== owner) return `${assigned} before ${claimants[0]!.id} revoked it`
    if (loadOf(owner) <= leastLoad + withheld.length + 1) return true
    return `${assigned}, who has ${loadOf(owner)} partitions while another has ${leastLoad}`
  })
}
