/**
 * Generates the plan of the workload *order processing*.
 *
 * Actors: `shop-0` … (producers) and `NAME-0` … (the members of the group NAME, which read all topics). The members of
 * a group all commit before or all after processing, and use the same assignor. Some are static members, and
 * occasionally two have the same instance id. They use the same protocol, except while their group migrates
 * (`protocol-moves.ts`). In one plan of three, groups subscribe by pattern while topics are created (`late-topics.ts`).
 */

import { chooseCompression } from '../choices/compression-choices.ts'
import { type Draft, numbered } from '../choices/operation-order.ts'
import { rushOf } from '../choices/rushes.ts'
import { choosePartition, chooseTopics, partitionsOf } from '../choices/topic-choices.ts'
import type { MemberProfile } from '../history/operation.ts'
import type { Choose, PlannedTopic, WorkloadPlan } from '../workload.ts'
import { chooseLateTopics, ordersPattern } from './late-topics.ts'
import { chooseMoves, inOtherProtocol, movesOfMember } from './protocol-moves.ts'

/** The most orders in one operation. */
const burstMax = 10
/** The most polls in one operation of a member. */
const pollsMax = 6

/** The time that the last orders get to arrive, in milliseconds. */
const LAST_ORDERS_MS = 200

/** The operations of members. Most are `work`; `linger` and `crash` force the others to take over. */
export const turns = ['work', 'work', 'work', 'work', 'linger', 'leave', 'crash', 'crash'] as const

const sessionsMs = [600, 1500, 6000, 15_000] as const
const pollIntervalsMs = [1000, 2500, 6000] as const
/** Slower members are more often hit by a fault between processing and committing. */
const worksMs = [5, 50, 300] as const

/** Generates the topics and about `size` operations. */
export function planProcessing(choose: Choose, size: number): WorkloadPlan {
  const topics = chooseTopics(choose, ['orders', 'returns'].slice(0, 1 + choose('topics', 0, 2)), 4)
  const spanMs = 4000 + choose('span', 0, 16_001)
  const groups = ['billing', 'shipping'].slice(0, choose('groups', 0, 3) === 0 ? 2 : 1)
  const isByPattern = choose('by-pattern', 0, 3) === 0
  const members = groups
    .flatMap((group, ordinal) => chooseMembers(choose, ordinal, group, chooseMoves(choose, ordinal, spanMs)))
    .map((each) => (isByPattern ? { ...each, member: { ...each.member, pattern: ordersPattern } } : each))
  const drafts: Draft[] = members.map((member, ordinal) => ({
    ...ofMember(member, choose('first-when', ordinal, spanMs >> 1)),
    kind: 'work',
    count: 1 + choose('first-polls', ordinal, pollsMax),
  }))
  const shifts = Math.max(0, (size >> 1) - drafts.length)
  for (let ordinal = 0; ordinal < shifts; ordinal++) {
    const member = members[choose('shift-who', ordinal, members.length)]!
    const kind = turns[choose('shift-kind', ordinal, turns.length)]!
    const count = kind === 'work' ? 1 + choose('shift-polls', ordinal, pollsMax) : 1
    drafts.push({ ...ofMember(member, choose('shift-when', ordinal, spanMs)), kind, count })
  }
  // A restarted member continues at once.
  const restarts = members.flatMap((member) => member.movesMs.map((atMs) => ofMember(member, atMs)))
  const shops = 1 + choose('shops', 0, 2)
  const bursts = Math.max(1, size - drafts.length)
  for (let ordinal = 0; ordinal < bursts; ordinal++) {
    const { lead, afterMs } = rushOf(choose, ordinal)
    const shop = choose('who', lead, shops)
    drafts.push({
      atMs: Math.min(spanMs, choose('when', lead, spanMs) + afterMs),
      actor: `shop-${shop}`,
      kind: 'send',
      ...choosePartition(topics, (below) => choose('where', lead, below)),
      ...chooseCompression(choose, shop),
      count: 1 + choose('count', ordinal, burstMax),
    })
  }
  drafts.push(...restarts.map((restart): Draft => ({ ...restart, kind: 'work', count: pollsMax })))
  drafts.push(...lastRound(topics, members, Math.max(...drafts.map(({ atMs }) => atMs))))
  return { topics, operations: numbered(isByPattern ? [...drafts, ...chooseLateTopics(choose, spanMs)] : drafts) }
}

/** One more order for each partition, which the existing members must process. Of two with one instance id, the first does. */
function lastRound(topics: readonly PlannedTopic[], members: readonly PlannedMember[], atMs: number): readonly Draft[] {
  const isTwin = ({ member: { group, instance } }: PlannedMember, at: number): boolean =>
    instance !== undefined &&
    members.slice(0, at).some(({ member }) => member.group === group && member.instance === instance)
  return [
    ...partitionsOf(topics).map((partition) => ({ atMs, actor: 'shop-late', kind: 'send', ...partition, count: 1 })),
    ...members
      .filter((member, at) => !isTwin(member, at))
      .map((member) => ({ ...ofMember(member, atMs + LAST_ORDERS_MS), kind: 'finish', count: 1 })),
  ]
}

interface PlannedMember {
  readonly actor: string
  /** Its initial profile. */
  readonly member: MemberProfile
  /** The times at which it is restarted with the other protocol, in ascending order. */
  readonly movesMs: readonly number[]
}

/** The fields of a member's operation at that time, except for its kind. */
function ofMember(
  { actor, member, movesMs }: PlannedMember,
  atMs: number,
): Pick<Draft, 'atMs' | 'actor' | 'member' | 'topic' | 'partition'> {
  const hasMoved = movesMs.filter((moveMs) => moveMs <= atMs).length % 2 === 1
  return { atMs, actor, member: hasMoved ? inOtherProtocol(member) : member, topic: '', partition: 0 }
}

function chooseMembers(
  choose: Choose,
  ordinal: number,
  group: string,
  moves: readonly number[],
): readonly PlannedMember[] {
  const isAssigned = choose('protocol', ordinal, 2) === 0
  const assignorAt = choose('assignor', ordinal, 2)
  const ofGroup = {
    group,
    commits: (['after', 'after', 'before'] as const)[choose('commits', ordinal, 3)]!,
    ...(isAssigned
      ? { protocol: 'consumer' as const, assignor: (['range', 'uniform'] as const)[assignorAt]! }
      : { assignor: (['range', 'cooperative-sticky'] as const)[assignorAt]! }),
    // With the consumer protocol, the brokers set one session timeout for all groups.
    sessionMs: sessionsMs[choose('session', isAssigned || moves.length > 0 ? 0 : ordinal, sessionsMs.length)]!,
    pollMs: pollIntervalsMs[choose('poll-interval', ordinal, pollIntervalsMs.length)]!,
    workMs: worksMs[choose('work-time', ordinal, worksMs.length)]!,
  }
  const isStatic = choose('static', ordinal, 2) === 0
  const count = 2 + choose('members', ordinal, 2)
  // A second process was started with the settings of the first.
  const isDoubled = choose('doubled', ordinal, 3) === 0
  return Array.from({ length: count }, (_, index) => {
    const instance = `desk-${isDoubled && index === count - 1 ? 0 : index}`
    return {
      actor: `${group}-${index}`,
      member: isStatic ? { ...ofGroup, instance } : ofGroup,
      movesMs: movesOfMember(choose, ordinal, index, moves),
    }
  })
}
