/**
 * Computes the target assignment for a group epoch. It uses the assignor that most members prefer, and starts from the
 * previous target so that few partitions move. Source: Kafka's `TargetAssignmentBuilder`.
 */

import type { Uuid } from '../../../protocol/uuid.ts'
import { Digest } from '../../metadata/digest.ts'
import { type Assignment, isSameAssignment, nothing } from './assignment.ts'
import type { Applicant } from './assignors/assignor.ts'
import { assignors } from './assignors/table.ts'
import type { ConsumerGroup, ConsumerGroupRecordInput, ConsumerMember } from './consumer-group.ts'
import { targetEpochRecord, targetRecord } from './group-records.ts'
import type { Surroundings, TopicsOfCluster } from './group-step.ts'
import type { Identified } from './membership.ts'
import { topicsReadBy } from './subscriptions.ts'

export interface NewTarget {
  /** The targets that have changed, and the target epoch. */
  readonly records: readonly ConsumerGroupRecordInput[]
  readonly ofMember: Assignment
}

/** The epoch whose target members follow now: the group's, unless computing that target is deferred. */
export function epochToReach(
  { epoch, targetEpoch }: ConsumerGroup,
  { defersAssignment }: Pick<Surroundings, 'defersAssignment'>,
  groupEpoch = epoch,
): number {
  return defersAssignment && targetEpoch > 0 ? targetEpoch : Math.max(groupEpoch, targetEpoch)
}

/** The target for an epoch, with `member` added, updated, or replacing `replacedId`. */
export function newTarget(
  group: ConsumerGroup,
  epoch: number,
  { member, replacedId }: Identified,
  { topics, assignors: served, nowMs }: Pick<Surroundings, 'topics' | 'assignors' | 'nowMs'>,
): NewTarget {
  const members = membersWith(group, member, replacedId)
  const counts = new Map<Uuid, number>()
  /** Members with the same topic list and pattern share one set of ids. */
  const resolved = new Map<readonly string[], Map<string, ReadonlySet<Uuid>>>()
  const resolve = (subscriber: ConsumerMember): ReadonlySet<Uuid> => {
    const found = [...topicsReadBy([subscriber], group.matches)].flatMap((name) => topics.topic(name) ?? [])
    for (const { id, partitions } of found) counts.set(id, partitions.length)
    return new Set(found.map(({ id }) => id))
  }
  const applicants = members.map((each): Applicant => {
    const byPattern = resolved.get(each.topics) ?? new Map<string, ReadonlySet<Uuid>>()
    const topicIds = byPattern.get(each.pattern) ?? resolve(each)
    resolved.set(each.topics, byPattern.set(each.pattern, topicIds))
    const { id, instanceId } = each
    return { id, instanceId, topicIds, target: group.targetOf(id === member.id ? (replacedId ?? id) : id) }
  })
  const assign = assignors.get(assignorOf(group, served, { member, replacedId }))!
  const targets = assign(applicants, counts)
  const records = [...targets]
    .filter(([id, target]) => {
      const before = group.targets.get(id)
      return before === undefined || !isSameAssignment(target, before)
    })
    .map(([id, target]) => targetRecord(group.id, id, target))
  return {
    records: [...records, targetEpochRecord(group.id, epoch, nowMs)],
    ofMember: targets.get(member.id) ?? nothing(),
  }
}

/** The members of the group, with this one added or updated. */
export function membersWith(
  group: ConsumerGroup,
  member: ConsumerMember,
  replacedId: string | undefined,
): readonly ConsumerMember[] {
  return [...[...group.members.values()].filter(({ id }) => id !== member.id && id !== replacedId), member]
}

/** The available assignor that most members prefer, or the first if none has a preference. `sender` counts with its new preference. */
export function assignorOf(group: ConsumerGroup, served: readonly string[], sender?: Identified): string {
  const withdrawn = sender && group.members.get(sender.replacedId ?? sender.member.id)?.assignor
  let chosen = served[0]!
  let most = 0
  for (const name of served) {
    const votes = (group.votes.get(name) ?? 0) - Number(name === withdrawn) + Number(name === sender?.member.assignor)
    if (votes > most) {
      chosen = name
      most = votes
    }
  }
  return chosen
}

/** A hash of the topics' names, ids and partition counts. If it changes, the group needs a new target. */
export function hashOf(names: Iterable<string>, topics: TopicsOfCluster): string {
  const digest = new Digest()
  for (const name of names) {
    const topic = topics.topic(name)
    if (topic !== undefined) digest.begin().text(name).text(topic.id).integer(topic.partitions.length).add()
  }
  return digest.value
}
