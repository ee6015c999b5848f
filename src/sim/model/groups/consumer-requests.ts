/**
 * How a consumer group (KIP-848) must treat the requests of members of both protocols: which errors apply, and which timeouts an
 * accepted request starts. What else it changes is in the records that the coordinator writes.
 */

import type { MemberTimeout } from '../../../broker/observe/group-events.ts'
import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { re2Patterns } from '../../../world/re2-patterns.ts'
import { applicable, type Call, fail } from './call.ts'
import type { ClassicGroup } from './classic/classic-group.ts'
import { heldByOthers, membersOf, targetOf, usesClassicProtocol } from './consumer-group.ts'
import { type Identity, identityErrors, leaveErrors, refuse } from './identity.ts'
import { assignmentIn, keysOf, subscriptionIn, without } from './partition-keys.ts'
import { AWAY_EPOCH, type ConsumerGroup, type ConsumerMember, memberStates } from './stored-group.ts'
import { type GroupState, groupSettingOf, type Term } from './term.ts'

/** A large group gets a new target after this time, or after one change for this number of members (KIP-1263). */
const ASSIGNMENT_INTERVAL_MS = 1000
const MEMBERS_PER_CHANGE = 10
/** The limit of a pattern's length, with its repetitions expanded. */
const PATTERN_SIZE_MAX = 1000

export function consumerHeartbeat(term: Term, state: GroupState, call: Call<'ConsumerGroupHeartbeat'>): void {
  const { memberId, memberEpoch, instanceId, subscribedTopicRegex: pattern } = call.body
  const { classic, stored } = state
  const isUnknown =
    memberEpoch === 0 ? classic !== undefined && !mayUpgrade(term, classic) : stored.consumer === undefined
  if (isUnknown) return void refuse(call, [errorCode.GROUP_ID_NOT_FOUND])
  const members = classic?.all ?? identitiesOf(stored.consumer)
  const owner = membersOf(stored.consumer).find(
    ({ subscriber }) => instanceId !== null && subscriber.instanceId === instanceId,
  )
  const isTaken = owner !== undefined && !usesClassicProtocol(owner) && owner.epoch !== AWAY_EPOCH
  const replacesAnother =
    instanceId !== null &&
    members.some(({ id }) => id === memberId) &&
    members.some((one) => one.instanceId === instanceId && one.id !== memberId)
  const ofSender =
    memberEpoch === 0
      ? applicable(
          [isTaken, errorCode.UNRELEASED_INSTANCE_ID],
          [replacesAnother && !isTaken, errorCode.FENCED_INSTANCE_ID],
        )
      : heartbeatErrors(stored.consumer!, call)
  const errors = applicable(
    [isFull(term, members, memberId), errorCode.GROUP_MAX_SIZE_REACHED],
    [
      !!pattern && (pattern.length > PATTERN_SIZE_MAX || typeof re2Patterns.compile(pattern) === 'string'),
      errorCode.INVALID_REGULAR_EXPRESSION,
    ],
  )
  if (refuse(call, ofSender, memberEpoch < 0 ? [] : errors)) return
  if (pattern !== null && mayBeTooLarge(pattern)) call.possibleErrors = [errorCode.INVALID_REGULAR_EXPRESSION]
  call.waitsFor = 'commit'
  if (memberEpoch >= 0)
    start(
      term,
      state,
      memberId,
      'session',
      groupSettingOf(term.node, call.catalog, state.id, 'consumer.session.timeout.ms'),
    )
}

/** An upper bound, in which every repetition repeats the whole pattern. Ranges beyond ASCII count more if case is ignored. */
function mayBeTooLarge(pattern: string): boolean {
  const repetitions = [...pattern.matchAll(/(\d+),?\}/g)].map(([, count]) => Math.max(1, Number(count)))
  const size = repetitions.reduce((product, count) => product * count, pattern.length)
  return size > PATTERN_SIZE_MAX || /\\x|[^ -~]/.test(pattern)
}

/** The response with a new epoch may have been lost, so a member that holds only its own partitions may use the previous one. */
function heartbeatErrors(group: ConsumerGroup, { body }: Call<'ConsumerGroupHeartbeat'>): readonly ErrorCode[] {
  const { memberId, memberEpoch: asked, instanceId, topicPartitions: owned } = body
  const errors = identityErrors(identitiesOf(group), memberId, instanceId)
  if (errors.length > 0 || asked < 0) return errors
  const { epoch, previousEpoch, assigned } = group.members.get(memberId)!
  const isRetry =
    asked === previousEpoch && asked < epoch && owned !== null && without(keysOf(owned), assigned).length === 0
  return applicable([asked !== epoch && !isRetry, errorCode.FENCED_MEMBER_EPOCH])
}

function mayUpgrade(term: Term, { phase, protocolType, all }: ClassicGroup): boolean {
  if (phase === 'Empty') return true
  const isPlain = all.every(({ protocols, assignment }) => {
    const given = assignmentIn(assignment)
    return subscriptionIn(protocols[0]!.metadata) !== undefined && given !== undefined && !given.userData?.length
  })
  const fits = all.length <= term.node.setting('group.consumer.max.size')
  return term.allowsMigration('upgrade') && protocolType === 'consumer' && fits && isPlain
}

function isFull(term: Term, members: readonly Identity[], memberId: string): boolean {
  return members.length >= term.node.setting('group.consumer.max.size') && !members.some(({ id }) => id === memberId)
}

export function join(term: Term, state: GroupState, call: Call<'JoinGroup'>): void {
  const { memberId, groupInstanceId: instanceId, protocolType, protocols } = call.body
  const group = state.stored.consumer!
  const supported = membersOf(group).flatMap(({ subscriber }) => subscriber.classicMemberMetadata ?? [])
  const isShared = (name: string) => supported.every((one) => one.supportedProtocols.some((each) => each.name === name))
  const errors = applicable(
    [isFull(term, identitiesOf(group), memberId), errorCode.GROUP_MAX_SIZE_REACHED],
    [
      protocolType !== 'consumer' || !protocols.some(({ name }) => isShared(name)),
      errorCode.INCONSISTENT_GROUP_PROTOCOL,
    ],
  )
  const isStaticRejoin = memberId !== '' && instanceId !== null
  if (refuse(call, isStaticRejoin ? identityErrors(identitiesOf(group), memberId, instanceId) : [], errors)) return
  if (memberId === '' && instanceId === null && call.version >= 4) return fail(call, errorCode.MEMBER_ID_REQUIRED)
  if (subscriptionIn(protocols[0]!.metadata) === undefined) return fail(call, errorCode.UNKNOWN_SERVER_ERROR)
  call.waitsFor = 'commit'
}

/** These timeouts start only if the records of the join are written. */
export function startAfterJoin(
  term: Term,
  state: GroupState,
  id: string,
  call: Call<'JoinGroup'>,
  sessionMs: number,
): void {
  start(term, state, id, 'session', sessionMs)
  start(term, state, id, 'sync', call.version === 0 ? sessionMs : call.body.rebalanceTimeoutMs)
  start(term, state, id, 'join', undefined)
}

export function sync(state: GroupState, call: Call<'SyncGroup'>): void {
  const member = classicSender(state, call)
  if (member === undefined) return
  const { protocolType, protocolName } = call.body
  const [own] = member.subscriber.classicMemberMetadata!.supportedProtocols
  if ((protocolType ?? 'consumer') !== 'consumer' || (protocolName ?? own!.name) !== own!.name) {
    return fail(call, errorCode.INCONSISTENT_GROUP_PROTOCOL)
  }
  call.waitsFor = 'commit'
  if (member.state !== memberStates.revoking) askToRejoinIfBehind(state, member, call)
}

export function heartbeat(term: Term, state: GroupState, call: Call<'Heartbeat'>): void {
  const member = classicSender(state, call)
  if (member === undefined) return
  const group = state.stored.consumer!
  start(term, state, member.id, 'session', member.subscriber.classicMemberMetadata!.sessionTimeoutMs)
  call.waitsFor = 'commit'
  const missing = without(targetOf(group, member), member.assigned)
  const isFreed =
    member.state === memberStates.waiting && without(missing, heldByOthers(group, member)).length === missing.length
  if (member.state === memberStates.revoking || isFreed) fail(call, errorCode.REBALANCE_IN_PROGRESS)
  else askToRejoinIfBehind(state, member, call)
}

function askToRejoinIfBehind(state: GroupState, member: ConsumerMember, call: Call): void {
  const { epoch, targetEpoch } = state.stored.consumer!
  if (member.epoch >= epoch) return
  if (member.epoch < targetEpoch || call.deferral === 'no') fail(call, errorCode.REBALANCE_IN_PROGRESS)
  else call.possibleErrors = [errorCode.REBALANCE_IN_PROGRESS]
}

/** Starts the timeouts that depend on whether a classic member is asked to rejoin. The coordinator decides that at once. */
export function applyRejoinDecision(
  term: Term,
  state: GroupState,
  call: Call<'SyncGroup' | 'Heartbeat'>,
  mustRejoin: boolean,
): void {
  const member = state.stored.consumer?.members.get(call.body.memberId)
  const classic = member?.subscriber.classicMemberMetadata
  if (member === undefined || !classic) return
  if (mustRejoin && state.deadlines.get(member.id)?.join === undefined) {
    start(term, state, member.id, 'join', member.subscriber.rebalanceTimeoutMs)
  } else if (!mustRejoin && call.api === 'SyncGroup') {
    start(term, state, member.id, 'sync', undefined)
    start(term, state, member.id, 'session', classic.sessionTimeoutMs)
  }
}

/** Whether a large group collects changes now, instead of getting a new target. */
export function deferralOf(term: Term, { stored, assignedUs }: GroupState): 'no' | 'maybe' | 'yes' {
  if (stored.consumer === undefined) return 'no'
  const { members, epoch, targetEpoch } = stored.consumer
  const isLarge = members.size > term.node.setting('internal.group.small.members')
  if (!isLarge || targetEpoch === 0 || (epoch - targetEpoch) * MEMBERS_PER_CHANGE >= members.size) return 'no'
  if (assignedUs !== undefined && !term.mayHaveExpired({ sinceUs: assignedUs, ms: ASSIGNMENT_INTERVAL_MS }))
    return 'yes'
  return term.mustHaveExpired({ sinceUs: assignedUs ?? term.loadedUs, ms: ASSIGNMENT_INTERVAL_MS }) ? 'no' : 'maybe'
}

export function leave(state: GroupState, call: Call<'LeaveGroup'>): void {
  call.removes = leaveErrors(call, identitiesOf(state.stored.consumer), [], 'always')
  call.waitsFor = 'commit'
}

/** The errors for a member that commits or fetches offsets. A classic member sends its epoch as the generation. */
export function epochErrors(group: ConsumerGroup, memberId: string, epoch: number): readonly ErrorCode[] {
  const member = group.members.get(memberId)
  if (member === undefined) return [errorCode.UNKNOWN_MEMBER_ID]
  return applicable([
    member.epoch !== epoch,
    usesClassicProtocol(member) ? errorCode.ILLEGAL_GENERATION : errorCode.STALE_MEMBER_EPOCH,
  ])
}

function classicSender({ stored }: GroupState, call: Call<'SyncGroup' | 'Heartbeat'>): ConsumerMember | undefined {
  const { memberId, groupInstanceId, generationId } = call.body
  if (refuse(call, identityErrors(identitiesOf(stored.consumer), memberId, groupInstanceId))) return undefined
  const member = stored.consumer!.members.get(memberId)!
  const errors = usesClassicProtocol(member)
    ? epochErrors(stored.consumer!, memberId, generationId)
    : [errorCode.UNKNOWN_MEMBER_ID]
  return refuse(call, errors) ? undefined : member
}

function identitiesOf(group: ConsumerGroup | undefined): readonly Identity[] {
  return membersOf(group).map(({ id, subscriber }) => ({ id, instanceId: subscriber.instanceId }))
}

/** Starts a timeout of a member, or cancels it if `ms` is undefined. */
export function start(
  term: Term,
  { deadlines }: GroupState,
  id: string,
  kind: MemberTimeout,
  ms: number | undefined,
): void {
  deadlines.set(id, { ...deadlines.get(id), [kind]: ms === undefined ? undefined : term.deadline(ms) })
}
