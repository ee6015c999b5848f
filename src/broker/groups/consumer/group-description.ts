/** The state name and assignments of a consumer group as clients see them, and the validation of offset commits and fetches. */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import type { Committer } from '../group-kind.ts'
import type { GroupRules } from '../rules.ts'
import { type Assignment, listed, partitionKey } from './assignment.ts'
import type { ConsumerGroup, ConsumerMember } from './consumer-group.ts'
import type { TopicsOfCluster } from './group-step.ts'
import { isReconciled } from './reconciling.ts'

/** Kafka's state names. Assigning: a new target is due. Reconciling: some members have not reached their target. */
export function stateOf({ members, epoch, targetEpoch }: ConsumerGroup): string {
  if (members.size === 0) return 'Empty'
  if (epoch > targetEpoch) return 'Assigning'
  for (const member of members.values()) if (!isReconciled(member, targetEpoch)) return 'Reconciling'
  return 'Stable'
}

/**
 * The error for an offset commit, if any. A client outside the group sends a negative generation, and may commit only
 * if the group is empty, or in a transaction: TxnOffsetCommit has no member id before version 3.
 */
export function commitProblem(group: ConsumerGroup, committer: Committer, rules: GroupRules): ErrorCode | undefined {
  const { memberId, generation } = committer
  if (generation < 0 && group.members.size === 0) return undefined
  if (committer.isTransactional && generation === -1 && memberId === '' && committer.instanceId === null)
    return undefined
  const member = group.members.get(memberId)
  if (member?.classic === null && !committer.knowsEpochs) return errorCode.UNSUPPORTED_VERSION
  if (member !== undefined && generation < member.epoch && hasKeptAll(member, committer, rules)) return undefined
  return epochProblem(member, generation, rules)
}

/** A commit may cross the heartbeat that raises the member's epoch. One partition that it has not kept fails the whole commit. */
function hasKeptAll(
  { assignmentEpochs }: ConsumerMember,
  { generation, partitions }: Committer,
  rules: GroupRules,
): boolean {
  return partitions.every(({ topicId, partition }) =>
    rules.isKeptSince(generation, assignmentEpochs.get(partitionKey(topicId, partition))),
  )
}

/** A classic member sends its epoch as the generation. */
function epochProblem(member: ConsumerMember | undefined, asked: number, rules: GroupRules): ErrorCode | undefined {
  if (rules.isCommitEpoch(asked, member?.epoch)) return undefined
  if (member === undefined) return errorCode.UNKNOWN_MEMBER_ID
  return member.classic === null ? errorCode.STALE_MEMBER_EPOCH : errorCode.ILLEGAL_GENERATION
}

/** The error for an OffsetFetch, if any. A client that does not claim to be a member may always fetch. */
export function fetchProblem(
  group: ConsumerGroup,
  memberId: string | null,
  epoch: number,
  rules: GroupRules,
): ErrorCode | undefined {
  if (memberId === null && epoch < 0) return undefined
  return epochProblem(group.members.get(memberId ?? ''), epoch, rules)
}

/** Lists partitions with the names of their topics. Deleted topics are omitted, because they have no name. */
export function named(assignment: Assignment, topics: TopicsOfCluster) {
  return listed(assignment).flatMap(({ topicId, partitions }) => {
    const topic = topics.topicById(topicId)
    return topic === undefined ? [] : [{ topicId, topicName: topic.name, partitions }]
  })
}
