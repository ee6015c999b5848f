/**
 * Draws the operations of the readers (`workloads/readers`). They join at once, and take most of their steps early and just after
 * something was written, because a short run sees only its first seconds and an empty poll costs as much as a full one.
 */

import { numbered, type Draft as Step } from '../../workloads/choices/operation-order.ts'
import type { MemberProfile } from '../../workloads/history/operation.ts'
import { choosePreparation, memberKinds, withReset } from '../../workloads/job-queue/plan.ts'
import { planProbes } from '../../workloads/job-queue/probes/probes.ts'
import { turns } from '../../workloads/order-processing/plan.ts'
import { READER_KIND } from '../../workloads/readers/readers.ts'
import type { PlannedOperation } from '../../workloads/workload.ts'
import type { Chooser } from '../draws/chooser.ts'
import { type Draft, membersOf, shareOperationsOf } from './draft.ts'

type Outline = Pick<Draft, 'workload' | 'features' | 'topics' | 'operations' | 'lastMs'>
type Reader = Pick<Step, 'actor' | 'member'>

const CONSUMER_GROUP = 'readers'
const shareGroups = ['builders', 'builders', 'billers', 'billers', 'billers', 'watchers']
/** The members of a group have joined by then, in milliseconds. */
const JOINED_MS = 1000
/** Of the topics that the workload creates, readers subscribe to at most this many. */
const LATE_TOPICS_MAX = 3
/** A reset fails again and again if one of its topics is missing. */
const RESET_ATTEMPTS = 3

/** The operations, numbered after those of the workload. A workload with share groups of its own gets no further one. */
export function drawReaders(choose: Chooser, outline: Outline): readonly PlannedOperation[] {
  const { features: { readers = 'none' } = {}, operations } = outline
  if (readers === 'none' || operations.length === 0) return []
  if (readers === 'share' && shareOperationsOf(outline).length > 0) return []
  const steps = readers === 'share' ? drawShareGroup(choose, outline) : drawConsumerGroup(choose, outline, readers)
  const firstId = Math.max(...operations.map(({ id }) => id)) + 1
  return numbered(steps).map((step) => ({ ...step, id: firstId + step.id, kind: READER_KIND, step: step.kind }))
}

function drawShareGroup(choose: Chooser, outline: Outline): readonly Step[] {
  const { lastMs } = outline
  const group = choose.pick('group', shareGroups)
  const members = choose.several('members', 2, 3, (_, index) => ({ actor: `${group}-${index}` }))
  const steps = [...drawSteps(choose, outline, members, memberKinds), ...choosePreparation(choose.draw, group)]
  const firstWriteMs = steps[members.length]!.atMs
  const probes = choose.oneIn('probes', 2) ? planProbes(choose.within('probes').draw, group, firstWriteMs) : []
  if (!choose.oneIn('resets', 4)) return [...steps, ...probes]
  const breakMs = choose.between('break', lastMs >> 3, lastMs >> 1)
  const isKept = ({ atMs, actor }: Step) => atMs <= lastMs || members.every((member) => member.actor !== actor)
  return [
    ...withReset(choose.within('reset').draw, steps, { group, breakMs, attempts: RESET_ATTEMPTS }).filter(isKept),
    ...probes,
  ]
}

function drawConsumerGroup(choose: Chooser, outline: Outline, protocol: 'classic' | 'consumer'): readonly Step[] {
  const names = [...outline.topics.map(({ name }) => name), ...lateTopicsOf(outline)]
  // With the consumer protocol, the brokers set one session timeout for all groups.
  const other = membersOf(outline).find(({ profile }) => profile.protocol === protocol)
  const profile: MemberProfile = {
    group: CONSUMER_GROUP,
    commits: choose.pick('commits', ['after', 'after', 'before']),
    ...(protocol === 'consumer' && { protocol }),
    assignor: choose.pick('assignor', ['range', protocol === 'consumer' ? 'uniform' : 'cooperative-sticky']),
    ...(names.length > 0 && choose.oneIn('by-pattern', 4) && { pattern: names.join('|') }),
    ...(choose.oneIn('reads-committed', 2) && { isolation: 'read_committed' }),
    sessionMs: other?.profile.sessionMs ?? choose.pick('session', [1500, 3000]),
    pollMs: choose.pick('poll-interval', [1000, 2500]),
    workMs: choose.pick('work-time', [5, 50, 300]),
  }
  const isStatic = choose.oneIn('static', 3)
  const members = choose.several('members', 2, 3, (_, index) => ({
    actor: `${CONSUMER_GROUP}-${index}`,
    member: isStatic ? { ...profile, instance: `desk-${index}` } : profile,
  }))
  // A member would linger after every poll.
  return drawSteps(choose, outline, members, turns).map((step) => (step.kind === 'work' ? step : { ...step, count: 1 }))
}

function drawSteps(choose: Chooser, outline: Outline, members: readonly Reader[], kinds: readonly string[]): Step[] {
  const { operations, workload } = outline
  const late = lateTopicsOf(outline)
  const stepOf = (each: Chooser, member: Reader, kind: string, atMs: number): Step => ({
    ...member,
    atMs,
    kind,
    topic: late.length === 0 ? '' : each.pick('topic', late),
    partition: 0,
    count: each.between('polls', 2, 5),
  })
  const writes = operations.filter(({ kind, transaction }) => kind.startsWith('send') || transaction !== undefined)
  const timesMs = (writes.length > 0 ? writes : operations).map(({ atMs }) => atMs)
  const joins = members.map((member, index) => {
    const own = choose.within(member.actor)
    return stepOf(own, member, 'work', index === 0 ? 0 : own.between('joins', 0, JOINED_MS))
  })
  const first = stepOf(choose.within('first'), members[0]!, 'work', Math.min(...timesMs))
  const others = choose.several('steps', 4, workload.writesRecords ? 14 : 6, (each) => {
    const atMs = Math.min(each.pick('when', timesMs), each.pick('or-when', timesMs))
    return stepOf(each, each.pick('who', members), each.pick('kind', kinds), atMs)
  })
  return [...joins, first, ...others]
}

/** The first of the other topics that the workload creates. */
function lateTopicsOf({ topics, operations }: Outline): readonly string[] {
  const created = new Set(operations.flatMap(({ kind, topic }) => (kind === 'create-topic' ? [topic] : [])))
  return [...created].filter((name) => topics.every((topic) => topic.name !== name)).slice(0, LATE_TOPICS_MAX)
}
