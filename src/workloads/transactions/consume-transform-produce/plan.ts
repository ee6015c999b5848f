/**
 * Generates the plan of the workload *consume, transform, produce*.
 *
 * Actors: `transformer-0` … (the members of the group, each with its own transactional id), `source` (sends input in
 * transactions), `writer` (sends input without them) and `reader`.
 */

import { chooseCompression } from '../../choices/compression-choices.ts'
import { type Draft, numbered } from '../../choices/operation-order.ts'
import { choosePartition, chooseTopics } from '../../choices/topic-choices.ts'
import type { MemberProfile } from '../../history/operation.ts'
import type { Choose, WorkloadPlan } from '../../workload.ts'
import { choosePlainSends, chooseProducer, chooseTails, chooseTransaction } from '../transaction-choices.ts'
import { INPUT, OUTPUT } from './outputs.ts'

export const GROUP = 'transformers'

const POLLS_MAX = 5
const RECORDS_MAX = 5
/** One in this many operations of a member is a leave, and one in this many stalls for longer than the group waits. */
const LEAVES_ONE_IN = 10
const STALLS_ONE_IN = 8

/** Generates the topics and about `size` operations. */
export function planConsumeTransformProduce(choose: Choose, size: number): WorkloadPlan {
  const topics = chooseTopics(choose, [INPUT, OUTPUT], 3)
  const inputs = topics.slice(0, 1)
  const spanMs = 5000 + choose('span', 0, 11_001)
  const sends = size >> 2
  const transactional = choose('transactional-input', 0, 2) * (sends >> 1)
  const drafts: Draft[] = [
    ...chooseTails(choose, size >> 3, spanMs),
    ...choosePlainSends(choose, sends - transactional + (size >> 3), spanMs, inputs),
  ]
  for (let ordinal = 0; ordinal < transactional; ordinal++) {
    drafts.push({
      atMs: choose('source-when', ordinal, spanMs),
      actor: 'source',
      kind: 'send',
      ...choosePartition(inputs, (below) => choose('source-where', ordinal, below)),
      count: 1 + choose('source-count', ordinal, RECORDS_MAX),
      transaction: chooseTransaction(choose, size + ordinal, chooseProducer(choose, 9, 'source')),
    })
  }
  for (let ordinal = 0; drafts.length < size; ordinal++) drafts.push(chooseShift(choose, ordinal, spanMs))
  return { topics, operations: numbered(drafts) }
}

/** One operation of a member. */
function chooseShift(choose: Choose, ordinal: number, spanMs: number): Draft {
  const index = choose('who', ordinal, 2 + choose('members', 0, 2))
  const actor = `transformer-${index}`
  const member = chooseMember(choose)
  const common = { atMs: choose('when', ordinal, spanMs), actor, topic: '', partition: 0, member }
  if (choose('leaves', ordinal, LEAVES_ONE_IN) === 0) return { ...common, kind: 'leave', count: 1 }
  const transaction = chooseTransaction(choose, ordinal, chooseProducer(choose, index, actor))
  const stalls = choose('stalls', ordinal, STALLS_ONE_IN) === 0
  return {
    ...common,
    kind: 'work',
    count: 2 + choose('polls', ordinal, POLLS_MAX - 1),
    ...chooseCompression(choose, index),
    transaction: stalls ? { ...transaction, pauseMs: member.pollMs + member.sessionMs } : transaction,
  }
}

/** The profile of all members. */
function chooseMember(choose: Choose): MemberProfile {
  const pick = <T>(purpose: string, values: readonly T[]): T => values[choose(purpose, 0, values.length)]!
  const protocols = [
    { assignor: 'range' },
    { assignor: 'cooperative-sticky' },
    { protocol: 'consumer', assignor: 'range' },
    { protocol: 'consumer', assignor: 'uniform' },
  ] as const
  return {
    group: GROUP,
    commits: 'after',
    ...pick('protocol', protocols),
    sessionMs: pick('session', [600, 1500]),
    pollMs: pick('poll-interval', [1000, 2000]),
  }
}
