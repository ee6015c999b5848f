/**
 * Generates the plan of the workload *changing tables*.
 *
 * Actors: `writer-0` … (one writer for each partition), `tailer-0` … (each follows one topic from its beginning while
 * it is written), `loader` (repeatedly reads a partition from its beginning), `transactor` (changes rows in
 * transactions). An edited plan must still have only one writer for each partition.
 */

import { chooseCompression, chooseTopicCompression } from '../choices/compression-choices.ts'
import { type Draft, numbered } from '../choices/operation-order.ts'
import { rushOf } from '../choices/rushes.ts'
import { choosePartition, partitionsOf } from '../choices/topic-choices.ts'
import type { Choose, PlannedTopic, WorkloadPlan } from '../workload.ts'

/** The most changes in one operation. */
const burstMax = 8
/** The most polls in one operation of a reader. */
const pollsMax = 5

/** Generates the topics and about `size` operations. */
export function planChangingTables(choose: Choose, size: number): WorkloadPlan {
  const topics = chooseCompactedTopics(choose)
  const spanMs = 2000 + choose('span', 0, 18_001)
  const drafts: Draft[] = []
  const times = Math.max(2, size >> 3)
  for (let ordinal = 0; ordinal < times; ordinal++) {
    const atMs = ordinal === 0 ? 0 : ordinal === times - 1 ? spanMs : choose('tail-when', ordinal, spanMs)
    const count = 1 + choose('tail-polls', ordinal, pollsMax)
    drafts.push({ atMs, actor: 'tailer-0', kind: 'tail', topic: topics[0]!.name, partition: 0, count })
  }
  const readers = [
    ['loader', 'load', size >> 4],
    ['transactor', 'transact', choose('transactions', 0, 2 + (size >> 2))],
  ] as const
  for (const [actor, kind, count] of readers) {
    for (let ordinal = 0; ordinal < count; ordinal++) {
      drafts.push({
        atMs: choose(`${kind}-when`, ordinal, spanMs),
        actor,
        kind,
        ...choosePartition(topics, (below) => choose(`${kind}-where`, ordinal, below)),
        count: 1 + choose(`${kind}-count`, ordinal, pollsMax),
      })
    }
  }
  const writers = 1 + choose('writers', 0, 3)
  const all = partitionsOf(topics)
  const bursts = Math.max(size >> 1, size - drafts.length)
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

/** Topics with few partitions and small segments, which are cleaned early and often. */
function chooseCompactedTopics(choose: Choose): readonly PlannedTopic[] {
  const names = ['accounts', 'profiles'].slice(0, 1 + choose('topics', 0, 2))
  return names.map((name, ordinal) => {
    const pick = <T>(purpose: string, values: readonly T[]): T => values[choose(purpose, ordinal, values.length)]!
    const maybe = (setting: string, values: readonly (string | undefined)[]): Readonly<Record<string, string>> => {
      const value = pick(setting, values)
      return value === undefined ? {} : { [setting]: value }
    }
    return {
      name,
      partitions: 1 + choose('partitions', ordinal, 2),
      settings: {
        'cleanup.policy': 'compact',
        ...chooseTopicCompression(choose, ordinal),
        // The largest record fits into the smallest segment.
        'internal.segment.bytes': pick('segment-bytes', ['2200', '2200', '2500', '2500', '4000', '9000']),
        'min.cleanable.dirty.ratio': pick('dirty-ratio', ['0', '0.1', '0.5']),
        'delete.retention.ms': pick('delete-retention', ['0', '0', '150', '150', '1000', '5000']),
        ...maybe('min.compaction.lag.ms', [undefined, undefined, '100', '1000']),
        ...maybe('max.compaction.lag.ms', [undefined, undefined, '1500', '3000']),
        ...maybe('file.delete.delay.ms', [undefined, '0', '100']),
        ...maybe('flush.messages', [undefined, undefined, '1', '7']),
        ...maybe('index.interval.bytes', [undefined, '0', '300']),
      },
    }
  })
}
