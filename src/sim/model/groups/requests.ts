/** Decides what a broker must do with a request about a group. Source: the Kafka protocol guide, and the KIP of each API. */

import { errorCode } from '../../../protocol/errors.ts'
import { codesIf, codesOf, firstCode } from '../error-codes.ts'
import type { Node } from '../nodes/node.ts'
import { entriesOf } from '../topic-lists.ts'
import { type Call, type CommitApi, decideLeave, fail, isCommit, type RequestOf, refuse } from './call.ts'
import { ClassicGroup } from './classic/classic-group.ts'
import * as classic from './classic/requests.ts'
import type { ConsumerMember } from './consumer-group.ts'
import * as consumer from './consumer-requests.ts'
import { isSubscribed } from './retention.ts'
import { isMalformedShareHeartbeat, outcomesOfReset, reset, shareHeartbeat } from './share-requests.ts'
import type { AnsweredCall, GroupState, RoutedCall, Term } from './term.ts'

const needingGroupId: readonly string[] = [
  ...['JoinGroup', 'SyncGroup', 'Heartbeat', 'LeaveGroup', 'OffsetDelete', 'TxnOffsetCommit', 'ConsumerGroupDescribe'],
  ...['ShareGroupDescribe', 'AlterShareGroupOffsets', 'DeleteShareGroupOffsets'],
]

/** The errors that do not depend on the group. */
export function validationErrors(node: Node, assignors: string, call: Call): readonly number[] {
  const { api, body, version, catalog } = call
  const needsId = needingGroupId.includes(api)
  const feature = api.startsWith('ConsumerGroup') ? 'group.version' : api.includes('ShareGroup') && 'share.version'
  const isOutside = (ms: number) =>
    ms < node.setting('group.min.session.timeout.ms') || ms > node.setting('group.max.session.timeout.ms')
  const isHeartbeat = api === 'ConsumerGroupHeartbeat'
  const isUnnamed = api === 'SyncGroup' && (body.protocolType === null || body.protocolName === null)
  return codesIf({
    INVALID_GROUP_ID: call.groupId === '' && needsId && reachesGroup(call),
    INVALID_SESSION_TIMEOUT: api === 'JoinGroup' && isOutside(body.sessionTimeoutMs),
    INCONSISTENT_GROUP_PROTOCOL: isUnnamed && version >= 5,
    UNSUPPORTED_VERSION: feature && !catalog.state.features.get(feature),
    INVALID_REQUEST: isHeartbeat
      ? isMalformed(version, body)
      : api === 'ShareGroupHeartbeat' && isMalformedShareHeartbeat(body),
    UNSUPPORTED_ASSIGNOR: isHeartbeat && ![null, ...assignors.split(',')].includes(body.serverAssignor),
  })
}

function isMalformed(version: number, body: RequestOf<'ConsumerGroupHeartbeat'>): boolean {
  const { memberEpoch: epoch, instanceId } = body
  const needsId = version >= 1 || epoch > 0 || epoch === -1
  if ([needsId ? body.memberId : null, body.groupId, instanceId, body.rackId].some((text) => text?.trim() === ''))
    return true
  if (epoch !== 0) return epoch < (instanceId === null ? -1 : -2)
  const hasTopics = body.subscribedTopicNames !== null || body.subscribedTopicRegex !== null
  return body.rebalanceTimeoutMs === -1 || body.topicPartitions?.length !== 0 || !hasTopics
}

/** A commit that names no existing partition does not reach its group. */
export function reachesGroup(call: Call): boolean {
  if (!isCommit(call)) return true
  const entries = entriesOf<RequestOf<CommitApi>['topics'][number]>(call.body)
  return entries.some(({ topic, topicId, index }) => call.catalog.topicNamed(topic, topicId)?.keys[index])
}

/** Decides a valid call at the coordinator of its group. */
export function decide(term: Term, state: GroupState, call: Call): void {
  const isConsumerGroup = state.stored.consumer !== undefined
  const isShareGroup = state.stored.share !== undefined
  const group = state.classic ?? new ClassicGroup()
  switch (call.api) {
    case 'JoinGroup':
      if (isShareGroup) return fail(call, errorCode.INCONSISTENT_GROUP_PROTOCOL)
      Object.assign(state, { usedUs: term.nowUs, mayLinger: state.mayLinger || call.body.memberId === '' })
      return isConsumerGroup && state.hasMembers ? consumer.join(term, state, call) : classic.join(term, group, call)
    case 'SyncGroup':
      return isConsumerGroup ? consumer.sync(state, call) : classic.sync(term, group, call)
    case 'Heartbeat':
      return isConsumerGroup ? consumer.heartbeat(term, state, call) : classic.heartbeat(term, group, call)
    case 'LeaveGroup':
      decideLeave(call, isShareGroup ? [] : state.members, [...group.pendingIds.keys()])
      for (const id of call.removes!) group.leaving.add(id)
      return
    case 'ConsumerGroupHeartbeat':
      return consumer.consumerHeartbeat(term, state, call)
    case 'OffsetCommit':
    case 'TxnOffsetCommit':
      return isShareGroup ? fail(call, errorCode[notFoundError(call)]) : commit(term, state, call)
    case 'OffsetFetch':
      return fetch(state, call)
    case 'OffsetDelete':
      deleteOffsets(state, call)
      if (group.phase !== 'Empty' && group.protocolType !== 'consumer') return fail(call, errorCode.NON_EMPTY_GROUP)
      return requireGroup(state, call, !isShareGroup)
    case 'DeleteGroups':
      if (isShareGroup) return reset(state, call)
      if (state.hasMembers) fail(call, errorCode.NON_EMPTY_GROUP)
      else requireGroup(state, call, true)
      // Its errors wait too.
      call.waitsFor = 'commit'
      return
    case 'DescribeGroups':
      return call.version < 6 ? undefined : requireGroup(state, call, !isConsumerGroup && !isShareGroup)
    case 'ConsumerGroupDescribe':
      return isConsumerGroup ? undefined : fail(call, errorCode.GROUP_ID_NOT_FOUND)
    case 'ShareGroupHeartbeat':
      return shareHeartbeat(term, state, call)
    case 'ShareGroupDescribe':
      return isShareGroup ? undefined : fail(call, errorCode.GROUP_ID_NOT_FOUND)
    case 'AlterShareGroupOffsets':
    case 'DeleteShareGroupOffsets':
      return reset(state, call)
  }
}

/** The error of a commit for a group that does not exist, or that has no offsets. */
function notFoundError({ api, version }: Call<CommitApi>): 'GROUP_ID_NOT_FOUND' | 'ILLEGAL_GENERATION' {
  return version >= (api === 'OffsetCommit' ? 9 : 6) ? 'GROUP_ID_NOT_FOUND' : 'ILLEGAL_GENERATION'
}

/** Anybody may commit while the group is empty. A transaction may also name no member, or commit during a rebalance (KIP-447). */
function commit(term: Term, state: GroupState, call: Call<CommitApi>): void {
  const { memberId, groupInstanceId } = call.body
  const isPlain = call.api === 'OffsetCommit'
  const generationId = call.body.generationIdOrMemberEpoch
  const isAnonymous = !isPlain && memberId === '' && groupInstanceId === null && generationId < 0
  call.waitsFor = 'commit'
  state.usedUs = term.nowUs
  if (generationId < 0 && !state.hasMembers) state.mayLinger ||= !state.classic && (isPlain || !state.consumer)
  else if (state.classic !== undefined) {
    if (isAnonymous || refuse(call, classic.senderErrors(state.classic, { ...call.body, generationId }))) return
    if (isPlain && state.classic.phase === 'CompletingRebalance') fail(call, errorCode.REBALANCE_IN_PROGRESS)
    // A plain commit counts as a heartbeat.
    else if (isPlain) classic.restartSession(term, state.classic.members.get(memberId))
  } else if (state.consumer === undefined) {
    refuse(call, codesIf({ UNKNOWN_MEMBER_ID: state.exists || state.mayLinger, [notFoundError(call)]: !state.exists }))
  } else if (!isAnonymous || generationId !== -1) {
    const member = state.consumer.members.get(memberId)
    const isOld = isPlain && member !== undefined && !member.isClassic && call.version < 9
    const ofSender =
      member && isOfKeptPartitions(term, member, call)
        ? []
        : consumer.epochErrors(state.consumer, memberId, generationId)
    refuse(call, ofSender, codesIf({ UNSUPPORTED_VERSION: isOld }))
  }
}

/** Whether a commit has an earlier epoch, since which the member has held each partition whose offset is valid (KIP-1251). */
function isOfKeptPartitions({ node }: Term, member: ConsumerMember, { body, catalog }: Call<CommitApi>): boolean {
  const epoch = body.generationIdOrMemberEpoch
  if (epoch >= member.epoch) return false
  return entriesOf<RequestOf<CommitApi>['topics'][number]>(body)
    .filter(({ committedMetadata }) => (committedMetadata ?? '').length <= node.setting('offset.metadata.max.bytes'))
    .flatMap(({ topic, topicId, index }) => catalog.topicNamed(topic, topicId)?.keys[index] ?? [])
    .every((key) => (member.heldSince.get(key) ?? Infinity) <= epoch)
}

/** The invariants check which committed version a fetch returns. */
function fetch({ stored }: GroupState, call: Call<'OffsetFetch'>): void {
  const { memberId = null, memberEpoch = -1 } = call.body.groups.find(({ groupId }) => groupId === call.groupId) ?? {}
  Object.assign(call, { waitsFor: 'commit', needsEnd: 0 })
  if (stored.consumer === undefined || (memberId === null && memberEpoch < 0)) return
  refuse(call, consumer.epochErrors(stored.consumer, memberId ?? '', memberEpoch))
}

function deleteOffsets(state: GroupState, call: Call<'OffsetDelete'>): void {
  const topics = call.body.topics.map(({ name, partitions }) => {
    const topic = call.catalog.topicNamed(name)
    const isUsed = isSubscribed(state, name)
    const results = partitions.map(({ partitionIndex: index }) => {
      const code = firstCode({
        UNKNOWN_TOPIC_OR_PARTITION: !topic?.keys[index],
        GROUP_SUBSCRIBED_TO_TOPIC: isUsed,
      })
      if (code === errorCode.NONE) call.removes = [...(call.removes ?? []), `${name}-${index}`]
      return { partitionIndex: index, errorCode: code }
    })
    return { name, partitions: results }
  })
  Object.assign(call, { expected: { topics }, waitsFor: 'commit' })
}

function requireGroup({ exists, mayLinger }: GroupState, call: Call, hasRightType: boolean): void {
  if (!hasRightType || !(exists || mayLinger)) fail(call, errorCode.GROUP_ID_NOT_FOUND)
  else if (!exists) call.possibleErrors = [errorCode.GROUP_ID_NOT_FOUND]
}

/** The errors with which a call may be answered now, including NONE. */
export function acceptableErrors(call: RoutedCall): readonly number[] {
  const { term, errors, waitsFor } = call
  const possible = [...call.possibleErrors, ...codesIf({ NOT_COORDINATOR: term?.state === 'over' })]
  if (waitsFor === 'states') return [...outcomesOfReset(call), ...possible]
  const errorsWait = call.api === 'DeleteGroups' && waitsFor === 'commit'
  if ((errors.length > 0 && !errorsWait) || waitsFor === 'members') return [...errors, ...possible]
  if (term === undefined || waitsFor === 'nothing') return [call.success, ...possible]
  // A member leaves a classic group even if the empty group cannot be stored.
  const needsWrite = call.api !== 'LeaveGroup' || call.before.consumer !== undefined
  const hasFailed = needsWrite && call.isAlone && call.writes.some((error) => error !== errorCode.NONE)
  const outcomes = errors.length > 0 ? errors : [call.success]
  const isDone = !hasFailed && term.isCommitted(call.needsEnd)
  return [...(isDone ? outcomes : []), ...possible, ...term.commitFailuresOf(call)]
}

const partitionErrors = codesOf('UNKNOWN_TOPIC_ID', 'UNKNOWN_TOPIC_OR_PARTITION', 'OFFSET_METADATA_TOO_LARGE')

/** The error of the group in a response, or UNKNOWN_SERVER_ERROR if the response omits the group. */
export function groupErrorOf({ api, version, groupId, response }: AnsweredCall): number {
  const among = (results: readonly { readonly groupId: string; readonly errorCode: number }[]): number =>
    results.find((result) => result.groupId === groupId)?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR
  if (api === 'OffsetCommit' || api === 'TxnOffsetCommit' || (api === 'OffsetFetch' && version === 1)) {
    const codes = response.topics.flatMap(({ partitions }) => partitions.map((one) => one.errorCode))
    return codes.find((code) => !partitionErrors.includes(code)) ?? errorCode.NONE
  }
  if (api === 'DeleteGroups') return among(response.results)
  if (api === 'DescribeGroups' || api === 'ConsumerGroupDescribe' || api === 'ShareGroupDescribe')
    return among(response.groups)
  return api === 'OffsetFetch' && version >= 8 ? among(response.groups) : response.errorCode
}

const loadingErrors = codesOf('NETWORK_EXCEPTION', 'COORDINATOR_LOAD_IN_PROGRESS')
const unavailableErrors = codesOf('UNKNOWN_TOPIC_OR_PARTITION', 'NOT_ENOUGH_REPLICAS', 'REQUEST_TIMED_OUT')
const movedErrors = codesOf('NOT_LEADER_OR_FOLLOWER', 'KAFKA_STORAGE_ERROR')

/** Replaces the errors that producers do not expect from this version of TxnOffsetCommit (KIP-890). */
export function errorForProducer(error: number, version: number): number {
  if (error === errorCode.STALE_MEMBER_EPOCH && version < 6) return errorCode.ILLEGAL_GENERATION
  if (loadingErrors.includes(error) && version >= 2) return errorCode.COORDINATOR_LOAD_IN_PROGRESS
  if (loadingErrors.includes(error) || unavailableErrors.includes(error)) return errorCode.COORDINATOR_NOT_AVAILABLE
  return movedErrors.includes(error) ? errorCode.NOT_COORDINATOR : error
}
