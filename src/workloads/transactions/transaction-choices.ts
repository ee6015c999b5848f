/** The random choices that the plans of all workloads with transactions make. */

import { chooseCompression } from '../choices/compression-choices.ts'
import type { Draft } from '../choices/operation-order.ts'
import { choosePartition } from '../choices/topic-choices.ts'
import type { Choose, PlannedTopic, PlannedTransaction } from '../workload.ts'

/** The settings of a transactional producer. */
export type ProducerProfile = Omit<PlannedTransaction, 'pauseMs' | 'end'>

const timeoutsMs = [700, 1500, 4000, 10_000] as const
/** Mostly commits. An abort that follows a commit, or the reverse, is what a late EndTxn can tear. */
const ends = ['commit', 'commit', 'commit', 'commit', 'commit', 'commit', 'abort', 'abort', 'abort', 'abandon'] as const
const pausesMs = [0, 0, 0, 20, 100, 100, 300, 600] as const
/** One in this many transactions of a producer with a short timeout outlives it. */
const EXPIRES_ONE_IN = 8
/** Longer than a coordinator usually takes to notice a timeout, in milliseconds. */
const OVERDUE_MS = 1200
const POLLS_MAX = 4

/** In one plan of three all producers use version 2, in one all use the old protocol, and in one each has its own. */
export function chooseProducer(choose: Choose, ordinal: number, transactionalId: string): ProducerProfile {
  const mix = choose('transaction-protocols', 0, 3)
  const isOld = mix === 2 ? choose('transaction-protocol', ordinal, 2) === 0 : mix === 1
  const timeoutMs = timeoutsMs[choose('transaction-timeout', ordinal, timeoutsMs.length)]!
  return { transactionalId, ...(isOld ? { protocol: 'old' } : {}), timeoutMs }
}

/** One transaction of the producer. `ordinal` is unique among the transactions of the plan. */
export function chooseTransaction(choose: Choose, ordinal: number, producer: ProducerProfile): PlannedTransaction {
  const expires = producer.timeoutMs < 2000 && choose('transaction-expires', ordinal, EXPIRES_ONE_IN) === 0
  const pauseMs = expires
    ? producer.timeoutMs + OVERDUE_MS
    : pausesMs[choose('transaction-pause', ordinal, pausesMs.length)]!
  return { ...producer, pauseMs, end: ends[choose('transaction-end', ordinal, ends.length)]! }
}

/** The operations of a reader that follows all topics until `spanMs`. */
export function chooseTails(choose: Choose, count: number, spanMs: number): readonly Draft[] {
  return Array.from({ length: count }, (_, ordinal) => ({
    atMs: ordinal === 0 ? spanMs : choose('tail-when', ordinal, spanMs),
    actor: 'reader',
    kind: 'tail',
    topic: '',
    partition: 0,
    count: 1 + choose('tail-polls', ordinal, POLLS_MAX),
  }))
}

/** Sends without transactions. Their records come to lie between those of transactions, and behind open ones. */
export function choosePlainSends(
  choose: Choose,
  count: number,
  spanMs: number,
  topics: readonly PlannedTopic[],
): readonly Draft[] {
  return Array.from({ length: count }, (_, ordinal) => ({
    atMs: choose('plain-when', ordinal, spanMs),
    actor: 'writer',
    kind: 'send',
    ...choosePartition(topics, (below) => choose('plain-where', ordinal, below)),
    ...chooseCompression(choose, 9),
    count: 1 + choose('plain-count', ordinal, 5),
  }))
}
