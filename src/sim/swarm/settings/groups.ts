/**
 * What a plan has besides where groups process records: times so short that members and coordinators are missed while there is
 * traffic, and few partitions of `__consumer_offsets`, so that faults which go by partitions strike coordinators.
 */

import type { GroupProtocol } from '../../../client/group/group-options.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import { heartbeatMsOf } from '../../../workloads/actor/group-worker.ts'
import type { MemberProfile } from '../../../workloads/history/operation.ts'
import type { PlannedOperation, PlannedTopic } from '../../../workloads/workload.ts'
import { oneOf, type PlanDraw } from '../../draws/plan-draw.ts'

/** In one plan of four the records are processed by groups. */
export function isForGroups(draw: PlanDraw): boolean {
  return draw('workload.groups', 0, 4) === 0
}

/** Settings of every node; none where nobody is a member of a group. `others` are those that the plan has besides. */
export function generateGroupSettings(
  draw: PlanDraw,
  operations: readonly PlannedOperation[],
  others: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  if (!haveMembers(operations)) return {}
  const { 'default.replication.factor': factor, 'broker.session.timeout.ms': sessionMs } = others
  const pick = (purpose: string, values: readonly number[]): string => String(oneOf(draw, `groups.${purpose}`, values))
  return {
    ...sessionsByBrokers(operations),
    ...(areMoving(operations) ? { 'group.consumer.migration.policy': oneOf(draw, 'groups.policy', policies) } : {}),
    'group.min.session.timeout.ms': '100',
    'group.initial.rebalance.delay.ms': pick('delay', [0, 100, 1000]),
    'offsets.topic.num.partitions': pick('partitions', [1, 2, 3]),
    'offsets.topic.replication.factor': factor ?? '1',
    // Who is fenced between two heartbeats leads for a moment at a time, and no group ever gets stable.
    ...(sessionMs === undefined ? {} : { 'broker.heartbeat.interval.ms': pick('heartbeat', [200, 500]) }),
    'offsets.topic.segment.bytes': pick('segment', [1000, 4096, 1_048_576]),
    'log.cleaner.backoff.ms': pick('cleaner-backoff', [20, 100, 15_000]),
    'offsets.commit.timeout.ms': pick('commit-timeout', [500, 5000]),
  }
}

/** Where the coordinator assigns, it says how often members are to be heard of, and when they are missed. */
function sessionsByBrokers(operations: readonly PlannedOperation[]): Readonly<Record<string, string>> {
  const member = operations.find((operation) => operation.member?.protocol === 'consumer')?.member
  if (member === undefined) return {}
  return {
    'group.consumer.session.timeout.ms': String(member.sessionMs),
    'group.consumer.heartbeat.interval.ms': String(heartbeatMsOf(member)),
  }
}

/** The topics that faults may be about: with those of the plan, the one in which groups are kept. */
export function topicsToStrike(
  topics: readonly PlannedTopic[],
  settings: Readonly<Record<string, string>>,
): readonly PlannedTopic[] {
  const partitions = settings['offsets.topic.num.partitions']
  if (partitions === undefined) return topics
  return [...topics, { name: '__consumer_offsets', partitions: Number(partitions), settings: {} }]
}

/** Whether groups with members may change their protocol. Where not, the last one has to go first. */
const policies = ['bidirectional', 'bidirectional', 'bidirectional', 'upgrade', 'downgrade', 'disabled'] as const

function areMoving(operations: readonly PlannedOperation[]): boolean {
  const protocols = new Map<string, MemberProfile['protocol']>()
  return operations.some(({ member }) => {
    if (member === undefined) return false
    const { group, protocol } = member
    if (!protocols.has(group)) protocols.set(group, protocol)
    return protocols.get(group) !== protocol
  })
}

/** What members ask of coordinators in each protocol. */
const asked: Readonly<Record<GroupProtocol, readonly Api[]>> = {
  classic: [
    ...[apis.joinGroup, apis.syncGroup, apis.syncGroup, apis.heartbeat, apis.leaveGroup],
    ...[apis.offsetCommit, apis.offsetCommit, apis.offsetCommit, apis.offsetFetch, apis.findCoordinator],
  ],
  consumer: [
    ...[apis.consumerGroupHeartbeat, apis.consumerGroupHeartbeat, apis.consumerGroupHeartbeat],
    ...[apis.offsetCommit, apis.offsetCommit, apis.offsetFetch, apis.findCoordinator],
  ],
}

/** What members ask for, where there are any: faults go by that too. */
export function apisAskedFor(operations: readonly PlannedOperation[]): readonly Api[] {
  const protocols = operations.flatMap(({ member }): GroupProtocol[] =>
    member === undefined ? [] : [member.protocol ?? 'classic'],
  )
  return [...new Set(protocols)].flatMap((protocol) => asked[protocol])
}

function haveMembers(operations: readonly PlannedOperation[]): boolean {
  return operations.some(({ member }) => member !== undefined)
}
