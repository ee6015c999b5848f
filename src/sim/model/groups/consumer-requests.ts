/**
 * How a consumer group (KIP-848) must treat the requests of members of both protocols: which errors apply, and which timeouts an
 * accepted request starts. What else it changes is in the records that the coordinator writes.
 */

import { MEMBER_EPOCH } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { re2Patterns } from '../../../world/re2-patterns.ts'
import { codesIf } from '../error-codes.ts'
import { without } from '../metadata/node-lists.ts'
import { type Call, type Deadline, fail, identityErrors, refuse } from './call.ts'
import { assignmentIn, keysOf, subscriptionIn } from './catalog.ts'
import type { ClassicGroup } from './classic/classic-group.ts'
import { fieldsOfJoin } from './classic/requests.ts'
import { type ConsumerGroup, type ConsumerMember, hasInstanceId, memberStates, membersOf } from './consumer-group.ts'
import type { GroupState, RoutedCall, Term, Timeouts } from './term.ts'

/** A large group gets a new target after this time, or after one change for this number of members (KIP-1263). */
const ASSIGNMENT_INTERVAL_MS = 1000
const MEMBERS_PER_CHANGE = 10
/** The limit of a pattern's length, with its repetitions expanded. */
const PATTERN_SIZE_MAX = 1000

export function consumerHeartbeat(term: Term, state: GroupState, call: Call<'ConsumerGroupHeartbeat'>): void {
  const { memberId, memberEpoch, subscribedTopicRegex: pattern } = call.body
  const { classic, consumer } = state
  const isUnknown =
    memberEpoch === MEMBER_EPOCH.join
      ? state.stored.share !== undefined || (classic !== undefined && !mayUpgrade(term, classic))
      : consumer === undefined
  if (isUnknown) return void refuse(call, [errorCode.GROUP_ID_NOT_FOUND])
  const ofSender = memberEpoch === MEMBER_EPOCH.join ? instanceErrors(state, call) : heartbeatErrors(consumer!, call)
  const isInvalid = !!pattern && (pattern.length > PATTERN_SIZE_MAX || typeof re2Patterns.compile(pattern) === 'string')
  const isFull = !hasRoom(term, state, memberId, call.body.instanceId)
  const errors = codesIf({ GROUP_MAX_SIZE_REACHED: isFull, INVALID_REGULAR_EXPRESSION: isInvalid })
  if (refuse(call, ofSender, memberEpoch < 0 ? [] : errors)) return
  if (pattern !== null && mayBeTooLarge(pattern)) call.possibleErrors = [errorCode.INVALID_REGULAR_EXPRESSION]
  call.waitsFor = 'commit'
  if (memberEpoch === MEMBER_EPOCH.leave) call.removes = [memberId]
  if (memberEpoch >= 0) state.timeoutsOf(memberId).session = term.deadline(term.groupMs(state.id, 'session.timeout'))
}

function hasRoom(term: Term, { members }: GroupState, memberId: string, instanceId: string | null): boolean {
  return (
    members.some((one) => hasInstanceId(one, instanceId)) || term.hasRoom('group.consumer.max.size', members, memberId)
  )
}

function instanceErrors({ members, consumer }: GroupState, { body }: Call<'ConsumerGroupHeartbeat'>) {
  const owner = membersOf(consumer).find((one) => hasInstanceId(one, body.instanceId))
  if (owner && !owner.isClassic && owner.epoch !== MEMBER_EPOCH.away) return [errorCode.UNRELEASED_INSTANCE_ID]
  const replacesAnother = members.some((one) => hasInstanceId(one, body.instanceId) && one.id !== body.memberId)
  return codesIf({ FENCED_INSTANCE_ID: replacesAnother && members.some(({ id }) => id === body.memberId) })
}

/** An upper bound, in which every repetition repeats the whole pattern. Ranges beyond ASCII count more if case is ignored. */
function mayBeTooLarge(pattern: string): boolean {
  const repetitions = [...pattern.matchAll(/(\d+),?\}/g)].map(([, count]) => Math.max(1, Number(count)))
  const size = repetitions.reduce((product, count) => product * count, pattern.length)
  return size > PATTERN_SIZE_MAX || /\\x|[^ -~]/.test(pattern)
}

/** The response with a new epoch may have been lost, so a member that holds only its own partitions may use the previous one. */
function heartbeatErrors(group: ConsumerGroup, { body }: Call<'ConsumerGroupHeartbeat'>): readonly number[] {
  const { memberId, memberEpoch: asked, instanceId, topicPartitions: owned } = body
  const errors = identityErrors(membersOf(group), memberId, instanceId)
  if (errors.length > 0 || asked < 0) return errors
  const { epoch, previousEpoch, assigned } = group.members.get(memberId)!
  const isRetry =
    asked === previousEpoch && asked < epoch && owned !== null && without(keysOf(owned), assigned).length === 0
  return codesIf({ FENCED_MEMBER_EPOCH: asked !== epoch && !isRetry })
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

export function join(term: Term, state: GroupState, call: Call<'JoinGroup'>): void {
  const { memberId, groupInstanceId: instanceId, protocolType, protocols } = call.body
  const group = state.consumer!
  const supported = membersOf(group).flatMap(({ subscriber }) => subscriber.classicMemberMetadata ?? [])
  const isShared = (name: string) => supported.every((one) => one.supportedProtocols.some((each) => each.name === name))
  const mayMix = term.allowsMigration('upgrade') || term.allowsMigration('downgrade')
  const errors = codesIf({
    GROUP_MAX_SIZE_REACHED: !hasRoom(term, state, memberId, instanceId),
    INCONSISTENT_GROUP_PROTOCOL:
      !mayMix || protocolType !== 'consumer' || !protocols.some(({ name }) => isShared(name)),
  })
  const isStaticRejoin = memberId !== '' && instanceId !== null
  if (refuse(call, isStaticRejoin ? identityErrors(membersOf(group), memberId, instanceId) : [], errors)) return
  if (memberId === '' && instanceId === null && call.version >= 4) return fail(call, errorCode.MEMBER_ID_REQUIRED)
  if (subscriptionIn(protocols[0]!.metadata) === undefined) return fail(call, errorCode.INCONSISTENT_GROUP_PROTOCOL)
  call.waitsFor = 'commit'
}

/** These timeouts start only if the records of the join are written. */
export function startAfterJoin(term: Term, timeouts: Timeouts, call: Call<'JoinGroup'>): void {
  const { sessionMs, rebalanceMs } = fieldsOfJoin(call)
  Object.assign(timeouts, { session: term.deadline(sessionMs), sync: term.deadline(rebalanceMs), join: undefined })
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
  const group = state.consumer!
  state.timeoutsOf(member.id).session = sessionOf(term, state, member)
  call.waitsFor = 'commit'
  const missing = without(group.targetOf(member), member.assigned)
  const isFreed =
    member.state === memberStates.waiting && without(missing, group.heldByOthers(member)).length === missing.length
  if (member.state === memberStates.revoking || isFreed) fail(call, errorCode.REBALANCE_IN_PROGRESS)
  else askToRejoinIfBehind(state, member, call)
}

function askToRejoinIfBehind(state: GroupState, member: ConsumerMember, call: Call): void {
  const { epoch, targetEpoch } = state.consumer!
  // Without members of the consumer protocol, only a join leads to the next target.
  const needsJoin = membersOf(state.consumer).every(({ isClassic }) => isClassic)
  if (member.epoch >= (needsJoin ? epoch : targetEpoch)) return
  if (member.epoch < targetEpoch || call.deferral === 'no') fail(call, errorCode.REBALANCE_IN_PROGRESS)
  else call.possibleErrors = [errorCode.REBALANCE_IN_PROGRESS]
}

/** Starts the timeouts that depend on whether a classic member is asked to rejoin. The coordinator decides that at once. */
export function applyRejoinDecision(call: RoutedCall, mustRejoin: boolean): void {
  const { api, body, term, group } = call
  const member = api === 'SyncGroup' || api === 'Heartbeat' ? group?.consumer?.members.get(body.memberId) : undefined
  if (!member?.isClassic) return
  const timeouts = group!.timeoutsOf(member.id)
  if (mustRejoin) timeouts.join ??= term!.deadline(member.subscriber.rebalanceTimeoutMs)
  else if (api === 'SyncGroup') Object.assign(timeouts, { sync: undefined, session: sessionOf(term!, group!, member) })
}

export function sessionOf(term: Term, { id }: GroupState, { subscriber }: ConsumerMember): Deadline {
  return term.deadline(subscriber.classicMemberMetadata?.sessionTimeoutMs ?? term.groupMs(id, 'session.timeout'))
}

/** Whether a group collects changes now, instead of getting a new target. */
export function deferralOf(term: Term, { id, stored, assignedUs }: GroupState): 'no' | 'maybe' | 'yes' {
  const group = stored.consumer ?? stored.share
  if (group === undefined) return 'no'
  const { members, epoch, targetEpoch } = group
  const isLarge = members.size > term.node.setting('internal.group.small.members')
  const collects = isLarge && (epoch - targetEpoch) * MEMBERS_PER_CHANGE < members.size
  const ms =
    term.assignmentIntervalMs(id, stored.share ? 'share' : 'consumer') ?? (collects ? ASSIGNMENT_INTERVAL_MS : 0)
  if (ms === 0 || group.assignedMs === 0) return 'no'
  if (assignedUs !== undefined && !term.mayHaveExpired({ sinceUs: assignedUs, ms })) return 'yes'
  return term.hasHadTime({ sinceUs: assignedUs ?? term.loadedUs, ms }) ? 'no' : 'maybe'
}

/** The errors for a member that commits or fetches offsets. A classic member sends its epoch as the generation. */
export function epochErrors(group: ConsumerGroup, memberId: string, epoch: number): readonly number[] {
  const member = group.members.get(memberId)
  if (member === undefined) return [errorCode.UNKNOWN_MEMBER_ID]
  if (member.epoch === epoch) return []
  return [member.isClassic ? errorCode.ILLEGAL_GENERATION : errorCode.STALE_MEMBER_EPOCH]
}

function classicSender({ consumer, members }: GroupState, call: Call<'SyncGroup' | 'Heartbeat'>) {
  const { memberId: id, groupInstanceId, generationId } = call.body
  if (refuse(call, identityErrors(members, id, groupInstanceId))) return undefined
  const member = consumer!.members.get(id)!
  const errors = member.isClassic ? epochErrors(consumer!, id, generationId) : [errorCode.UNKNOWN_MEMBER_ID]
  return refuse(call, errors) ? undefined : member
}
