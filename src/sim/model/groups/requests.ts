/** Decides what a broker must do with a request about a group. Source: the Kafka protocol guide, and the KIP of each API. */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import type { Node } from '../nodes/node.ts'
import { applicable, type Call, fail, isCommit, type RequestOf } from './call.ts'
import { topicIn, topicNamed } from './catalog.ts'
import { ClassicGroup } from './classic/classic-group.ts'
import * as classic from './classic/requests.ts'
import { usesClassicProtocol } from './consumer-group.ts'
import * as consumer from './consumer-requests.ts'
import { refuse } from './identity.ts'
import { isSubscribed } from './retention.ts'
import type { AnsweredCall, GroupState, RoutedCall, Term } from './term.ts'
import { commitInTransaction } from './transactional-commits.ts'

/** The errors that do not depend on the group. */
export function validationErrors(node: Node, assignors: readonly string[], call: Call): readonly ErrorCode[] {
  const noId = [call.groupId === '', errorCode.INVALID_GROUP_ID] as const
  const unserved = [!call.catalog.servesConsumerProtocol, errorCode.UNSUPPORTED_VERSION] as const
  switch (call.api) {
    case 'JoinGroup': {
      const ms = call.body.sessionTimeoutMs
      const isOutside =
        ms < node.setting('group.min.session.timeout.ms') || ms > node.setting('group.max.session.timeout.ms')
      return applicable(noId, [isOutside, errorCode.INVALID_SESSION_TIMEOUT])
    }
    case 'SyncGroup': {
      const isUnnamed = call.version >= 5 && (call.body.protocolType === null || call.body.protocolName === null)
      return applicable(noId, [isUnnamed, errorCode.INCONSISTENT_GROUP_PROTOCOL])
    }
    case 'ConsumerGroupHeartbeat': {
      const { serverAssignor } = call.body
      const isUnknown = serverAssignor !== null && !assignors.includes(serverAssignor)
      return applicable(
        unserved,
        [isMalformed(call.version, call.body), errorCode.INVALID_REQUEST],
        [isUnknown, errorCode.UNSUPPORTED_ASSIGNOR],
      )
    }
    case 'ConsumerGroupDescribe':
      return applicable(noId, unserved)
    case 'TxnOffsetCommit':
      return reachesGroup(call) ? applicable(noId) : []
    case 'Heartbeat':
    case 'LeaveGroup':
    case 'OffsetDelete':
      return applicable(noId)
    default:
      return []
  }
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
  return call.body.topics.some((topic) => {
    const count = topicIn(call.catalog, topic)?.partitions ?? 0
    return topic.partitions.some(({ partitionIndex }) => partitionIndex >= 0 && partitionIndex < count)
  })
}

/** Decides a valid call at the coordinator of its group. */
export function decide(term: Term, state: GroupState, call: Call): void {
  const isConsumerGroup = state.stored.consumer !== undefined
  const group = state.classic ?? new ClassicGroup()
  switch (call.api) {
    case 'JoinGroup':
      Object.assign(state, { usedUs: term.nowUs, mayLinger: state.mayLinger || call.body.memberId === '' })
      return isConsumerGroup && state.hasMembers ? consumer.join(term, state, call) : classic.join(term, group, call)
    case 'SyncGroup':
      return isConsumerGroup ? consumer.sync(state, call) : classic.sync(term, group, call)
    case 'Heartbeat':
      return isConsumerGroup ? consumer.heartbeat(term, state, call) : classic.heartbeat(term, group, call)
    case 'LeaveGroup':
      return isConsumerGroup ? consumer.leave(state, call) : classic.leave(group, call)
    case 'ConsumerGroupHeartbeat':
      return consumer.consumerHeartbeat(term, state, call)
    case 'OffsetCommit':
      return commit(term, state, call)
    case 'TxnOffsetCommit':
      return commitInTransaction(term, state, call)
    case 'OffsetFetch':
      return fetch(state, call)
    case 'OffsetDelete':
      deleteOffsets(state, call)
      return remove(state, call, group.phase !== 'Empty' && group.protocolType !== 'consumer')
    case 'DeleteGroups':
      remove(state, call, state.hasMembers)
      // Its errors wait too.
      call.waitsFor = 'commit'
      return
    case 'DescribeGroups':
      return call.version < 6 ? undefined : requireGroup(state, call, !isConsumerGroup)
    case 'ConsumerGroupDescribe':
      return isConsumerGroup ? undefined : fail(call, errorCode.GROUP_ID_NOT_FOUND)
    default:
      return
  }
}

function commit(term: Term, state: GroupState, call: Call<'OffsetCommit'>): void {
  const { memberId, generationIdOrMemberEpoch: epoch } = call.body
  const { consumer: group } = state.stored
  call.waitsFor = 'commit'
  state.usedUs = term.nowUs
  if (state.classic !== undefined) classic.commit(term, state.classic, call)
  else if (group !== undefined && (epoch >= 0 || state.hasMembers)) {
    const member = group.members.get(memberId)
    const isTooOld = member !== undefined && !usesClassicProtocol(member) && call.version < 9
    refuse(call, consumer.epochErrors(group, memberId, epoch), applicable([isTooOld, errorCode.UNSUPPORTED_VERSION]))
  } else if (epoch >= 0) {
    const notFound = call.version < 9 ? errorCode.ILLEGAL_GENERATION : errorCode.GROUP_ID_NOT_FOUND
    refuse(call, applicable([state.exists || state.mayLinger, errorCode.UNKNOWN_MEMBER_ID], [!state.exists, notFound]))
  } else state.mayLinger = true
}

/** The invariants check which committed version a fetch returns. */
function fetch({ stored }: GroupState, call: Call<'OffsetFetch'>): void {
  const { memberId = null, memberEpoch = -1 } = call.body.groups.find(({ groupId }) => groupId === call.groupId) ?? {}
  Object.assign(call, { waitsFor: 'commit', needsEnd: 0 })
  if (stored.consumer === undefined || (memberId === null && memberEpoch < 0)) return
  refuse(call, consumer.epochErrors(stored.consumer, memberId ?? '', memberEpoch))
}

function deleteOffsets(state: GroupState, call: Call<'OffsetDelete'>): void {
  const topics = call.body.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => {
      const [error = errorCode.NONE] = applicable(
        [
          partitionIndex < 0 || partitionIndex >= (topicNamed(call.catalog, name)?.partitions ?? 0),
          errorCode.UNKNOWN_TOPIC_OR_PARTITION,
        ],
        [isSubscribed(state, name), errorCode.GROUP_SUBSCRIBED_TO_TOPIC],
      )
      return { partitionIndex, errorCode: error }
    }),
  }))
  call.expected = { topics }
  call.deletes = topics.flatMap(({ name: topic, partitions }) =>
    partitions
      .filter((one) => one.errorCode === errorCode.NONE)
      .map(({ partitionIndex: partition }) => ({ topic, partition })),
  )
}

function remove(state: GroupState, call: Call, isInUse: boolean): void {
  call.waitsFor = 'commit'
  if (isInUse) fail(call, errorCode.NON_EMPTY_GROUP)
  else requireGroup(state, call, true)
}

function requireGroup({ exists, mayLinger }: GroupState, call: Call, hasRightType: boolean): void {
  if (!hasRightType || !(exists || mayLinger)) fail(call, errorCode.GROUP_ID_NOT_FOUND)
  else if (!exists) call.possibleErrors = [errorCode.GROUP_ID_NOT_FOUND]
}

/** The errors with which a call may be answered now, including NONE. */
export function acceptableErrors(call: RoutedCall): readonly ErrorCode[] {
  const { term, errors, waitsFor } = call
  const possible = [...call.possibleErrors, ...applicable([term?.state === 'over', errorCode.NOT_COORDINATOR])]
  const errorsWait = call.api === 'DeleteGroups' && waitsFor === 'commit'
  if ((errors.length > 0 && !errorsWait) || waitsFor === 'members') return [...errors, ...possible]
  if (term === undefined || waitsFor === 'nothing') return [call.success, ...possible]
  // A member leaves a classic group even if the empty group cannot be stored.
  const needsWrite = call.api !== 'LeaveGroup' || call.before.consumer !== undefined
  const hasFailed = needsWrite && call.isAlone && call.writes.some((error) => error !== errorCode.NONE)
  const outcomes = errors.length > 0 ? errors : [call.success]
  return [
    ...(!hasFailed && term.isCommitted(call.needsEnd) ? outcomes : []),
    ...possible,
    ...term.commitFailuresOf(call),
  ]
}

const partitionErrors: readonly number[] = [
  errorCode.UNKNOWN_TOPIC_ID,
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorCode.OFFSET_METADATA_TOO_LARGE,
]

/** The error of the group in a response, or UNKNOWN_SERVER_ERROR if the response omits the group. */
export function groupErrorOf(call: Omit<AnsweredCall, 'error'>): number {
  const answered = call as AnsweredCall
  const among = (results: readonly { readonly groupId: string; readonly errorCode: number }[]): number =>
    results.find(({ groupId }) => groupId === call.groupId)?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR
  const ofPartitions = (
    topics: readonly { readonly partitions: readonly { readonly errorCode: number }[] }[],
  ): number =>
    topics.flatMap(({ partitions }) => partitions).find((one) => !partitionErrors.includes(one.errorCode))?.errorCode ??
    errorCode.NONE
  switch (answered.api) {
    case 'OffsetCommit':
    case 'TxnOffsetCommit':
      return ofPartitions(answered.response.topics)
    case 'OffsetFetch':
      if (answered.version === 1) return ofPartitions(answered.response.topics)
      return answered.version < 8 ? answered.response.errorCode : among(answered.response.groups)
    case 'DeleteGroups':
      return among(answered.response.results)
    case 'DescribeGroups':
    case 'ConsumerGroupDescribe':
      return among(answered.response.groups)
    default:
      return answered.response.errorCode
  }
}
