/**
 * Generates the plan of the workload *job queue*.
 *
 * Actors: `writer`, `clerk` (sends in transactions), `planner` (adds a partition), and for one or two groups, their members and an administrator.
 * The first group also lends its name to probes.
 */

import { chooseCompression } from '../choices/compression-choices.ts'
import { type Draft, numbered } from '../choices/operation-order.ts'
import { choosePartition, chooseTopics } from '../choices/topic-choices.ts'
import { choosePlainSends, chooseProducer, chooseTransaction } from '../transactions/transaction-choices.ts'
import type { Choose, WorkloadPlan } from '../workload.ts'
import { planProbes } from './probes/probes.ts'

const groupSets = [['builders'], ['billers'], ['billers'], ['builders', 'billers'], ['builders', 'watchers']]
/** The operations of members, by their frequency. */
export const memberKinds = ['work', 'work', 'work', 'work', 'work', 'stall', 'stall', 'renew', 'crash', 'leave']
/** More than the lowest limit on records in flight. */
const BURST_RECORDS = 120
/** How long the members stay away for a reset, in milliseconds. */
const BREAK_MS = 3500
/** If faults make a reset miss the break, it succeeds when the members have finished. */
const RESET_ATTEMPTS = 15

const step = (atMs: number, actor: string, kind: string, count = 1): Draft => ({
  atMs,
  actor,
  kind,
  topic: '',
  partition: 0,
  count,
})

/** Generates the topics and about `size` operations. */
export function planJobQueue(choose: Choose, size: number): WorkloadPlan {
  // Members compete for records only if they outnumber the partitions.
  const topics = chooseTopics(choose, choose('topics', 0, 4) === 0 ? ['jobs', 'chores'] : ['jobs'], 2)
  const spanMs = 8000 + choose('span', 0, 8001)
  const groups = groupSets[choose('groups', 0, groupSets.length)]!
  const growth = Array.from({ length: [0, 0, 1, 3][choose('grows', 0, 4)]! }, (_, ordinal) => ({
    ...step(choose('grow-when', ordinal, spanMs >> 1), 'planner', 'grow', 1 + choose('grow-count', ordinal, 8)),
    topic: topics[0]!.name,
  }))
  const sends = choosePlainSends(choose, Math.ceil(size / 4) - growth.length, spanMs, topics).map((send, ordinal) =>
    choose('burst', ordinal, 50) === 0 ? { ...send, count: BURST_RECORDS } : send,
  )
  const hasClerk = groups.includes('billers') || choose('clerk', 0, 2) === 0
  const transactions = Array.from({ length: hasClerk ? size >> 2 : 0 }, (_, ordinal) => ({
    ...step(choose('clerk-when', ordinal, spanMs), 'clerk', 'send', 1 + choose('clerk-count', ordinal, 4)),
    ...choosePartition(topics, (below) => choose('clerk-where', ordinal, below)),
    ...chooseCompression(choose, 0),
    transaction: chooseTransaction(choose, ordinal, chooseProducer(choose, 0, 'clerk')),
  }))
  const work = groups.flatMap((group) =>
    planGroup(
      (purpose, ...rest) => choose(`${group}-${purpose}`, ...rest),
      group,
      Math.ceil((2 * size) / 5 / groups.length),
      spanMs,
    ),
  )
  // Probes get through a backlog within a short run, and a large one takes them to the limit on records in flight.
  const backlog = (choose('backlog', 0, 2) === 0 ? [3, 7, 40, 50, 20, 4] : [3, 5, 8, 4]).map((count, ordinal) => ({
    ...step(ordinal * 10, 'writer', 'send', count),
    topic: topics[0]!.name,
  }))
  const early = transactions.slice(0, 3).map((each, ordinal) => ({
    ...each,
    atMs: 0,
    topic: topics[0]!.name,
    partition: 0,
    transaction: { ...each.transaction, pauseMs: 0, end: ordinal === 1 ? ('commit' as const) : ('abort' as const) },
  }))
  const probes = planProbes(choose, groups[0]!, 100)
  return {
    topics,
    operations: numbered([
      ...backlog,
      ...sends,
      ...growth,
      ...early,
      ...transactions.slice(early.length),
      ...work,
      ...probes,
    ]),
  }
}

function planGroup(choose: Choose, group: string, size: number, spanMs: number): readonly Draft[] {
  const members = Array.from({ length: 3 + choose('members', 0, 2) }, (_, index) => `${group}-${index}`)
  const steps = Array.from({ length: size }, (_, ordinal) => {
    const kind = memberKinds[choose('kind', ordinal, memberKinds.length)]!
    return step(
      choose('when', ordinal, spanMs),
      members[ordinal % members.length]!,
      kind,
      (kind === 'work' ? 2 : 5) + choose('polls', ordinal, 5),
    )
  })
  steps.push(step(choose('describe-when', 0, spanMs), adminOf(group), 'describe'), ...choosePreparation(choose, group))
  if (choose('resets', 0, 4) > 0 && choose('also-resets', 0, 3) > 0) return steps
  return withReset(choose, steps, { group, breakMs: spanMs >> 1, attempts: RESET_ATTEMPTS })
}

/** In most plans the internal topics are created at the start. In the others, the first member waits for one after the other. */
export function choosePreparation(choose: Choose, group: string): readonly Draft[] {
  return choose('prepares', 0, 4) > 0 ? [step(0, adminOf(group), 'prepare')] : []
}

/** The members leave at `breakMs` and take their later steps after a break, in which the group's offsets are reset. */
export function withReset(
  choose: Choose,
  steps: readonly Draft[],
  { group, breakMs, attempts }: { readonly group: string; readonly breakMs: number; readonly attempts: number },
): readonly Draft[] {
  const admin = adminOf(group)
  const members = [...new Set(steps.map(({ actor }) => actor))].filter((actor) => actor !== admin)
  const resetMs = breakMs + BREAK_MS - 300
  const reset = choose('deletes', 0, 3) === 0 ? 'delete-group' : choose('reset', 0, 2) === 0 ? 'rewind' : 'forget'
  // The sessions of a former member keep the old state loaded. If it disconnects after the reset, its records are released.
  const former = step(resetMs - 300, admin, 'linger', choose('holds', 0, 2) === 0 ? 1 : 3)
  return [
    ...steps.map((each) => (each.atMs < breakMs ? each : { ...each, atMs: each.atMs + BREAK_MS })),
    ...members.map((member) => step(breakMs, member, 'leave')),
    ...(choose('lingers', 0, 4) > 0 ? [former] : []),
    step(resetMs, admin, reset, attempts),
    ...(former.count > 1 && choose('disconnects', 0, 3) > 0 ? [step(resetMs + 1, admin, 'leave')] : []),
    step(resetMs + 2, admin, 'work', 6),
  ]
}

function adminOf(group: string): string {
  return `${group}-admin`
}
