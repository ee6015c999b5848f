/**
 * Generates the plan of the workload *messaging*.
 *
 * Actors: `writer-0` … (one writer for each partition), `tailer-0` … (each follows one topic from its beginning while
 * it is written), `auditor` (looks up offsets by time), `keeper` (changes the timestamp type of topics). An edited plan
 * must still have only one writer for each partition, because Kafka guarantees no order between two writers.
 */

import { chooseCompression } from '../choices/compression-choices.ts'
import { type Draft, numbered } from '../choices/operation-order.ts'
import { rushOf } from '../choices/rushes.ts'
import { chooseTimestampChanges } from '../choices/timestamp-choices.ts'
import { choosePartition, chooseTopics, partitionsOf } from '../choices/topic-choices.ts'
import type { Choose, PlannedTopic, WorkloadPlan } from '../workload.ts'

/** The most messages in one operation. */
const burstMax = 8
/** The most polls in one operation of a tailer. */
const pollsMax = 5
/** The most polls before a look-up. */
const lookUpPollsMax = 3
/** The auditor and each tailer get one in this many operations, so that most are left for the writers. */
const operationsPerRead = 8
/** A tailer reads at least at the start and at the end. */
const tailingsMin = 2
/** Each tailer has its own range of ordinals, so that two tailers draw different times and counts. */
const ordinalsPerTailer = 1000

/** Generates the topics and about `size` operations. */
export function planMessaging(choose: Choose, size: number): WorkloadPlan {
  const names = ['orders', 'payments'].slice(0, 1 + choose('topics', 0, 2))
  const topics = chooseTopics(choose, names, 3)
  const spanMs = 2000 + choose('span', 0, 18_001)
  const drafts: Draft[] = []
  const reads = Math.floor(size / operationsPerRead)
  for (let ordinal = 0; ordinal < reads; ordinal++) drafts.push(lookUp(choose, ordinal, topics, spanMs))
  const tailers = 1 + choose('tailers', 0, 2)
  for (let tailer = 0; tailer < tailers; tailer++) {
    const topic = topics[tailer % topics.length]!.name
    drafts.push(...tailings(choose, { tailer, topic, count: Math.max(tailingsMin, reads), spanMs }))
  }
  drafts.push(...chooseTimestampChanges(choose, topics, spanMs))
  const writers = 2 + choose('writers', 0, 2)
  const all = partitionsOf(topics)
  const bursts = Math.max(1, size - drafts.length)
  for (let ordinal = 0; ordinal < bursts; ordinal++) {
    const { lead, afterMs } = rushOf(choose, ordinal)
    const place = choose('where', lead, all.length)
    drafts.push({
      atMs: Math.min(spanMs, choose('when', lead, spanMs) + afterMs),
      actor: `writer-${place % writers}`,
      kind: 'send',
      ...all[place]!,
      ...chooseCompression(choose, place % writers),
      count: 1 + choose('count', ordinal, burstMax),
    })
  }
  return { topics, operations: numbered(drafts) }
}

/** The first begins with the run, so that it reads during the writes. The last is at its end, when the most can be read. */
function tailings(
  choose: Choose,
  { tailer, topic, count, spanMs }: { tailer: number; topic: string; count: number; spanMs: number },
): readonly Draft[] {
  const timeOf = (ordinal: number, drawn: number): number => {
    if (ordinal === 0) return 0
    return ordinal === count - 1 ? spanMs : choose('tailing-when', drawn, spanMs)
  }
  return Array.from({ length: count }, (_, ordinal) => {
    const drawn = tailer * ordinalsPerTailer + ordinal
    const atMs = timeOf(ordinal, drawn)
    const polls = 1 + choose('polls', drawn, pollsMax)
    return { atMs, actor: `tailer-${tailer}`, kind: 'tail', topic, partition: 0, count: polls }
  })
}

/** In the last three quarters of the run, so that there is something to find. */
function lookUp(choose: Choose, ordinal: number, topics: readonly PlannedTopic[], spanMs: number): Draft {
  const { topic, partition } = choosePartition(topics, (below) => choose('look-up-where', ordinal, below))
  const earliestMs = Math.floor(spanMs / 4)
  const atMs = earliestMs + choose('look-up-when', ordinal, spanMs - earliestMs)
  const count = 1 + choose('look-up-polls', ordinal, lookUpPollsMax)
  return { atMs, actor: 'auditor', kind: 'look-up', topic, partition, count }
}
