/**
 * Chooses the topics of a workload. The workload supplies the names, and the settings come from a short list of kinds
 * that matter to a log.
 *
 * They keep all records, unless the simulator adds retention or compaction (`sim/swarm/cleanup.ts`).
 */

import type { Choose, PlannedOperation, PlannedTopic } from '../workload.ts'
import { chooseTopicCompression } from './compression-choices.ts'
import { chooseTimestampType } from './timestamp-choices.ts'

/**
 * The batch size of the workloads' producers. It is small, so that one operation has several batches in flight at once,
 * and so that segments can be small.
 */
export const batchBytes = 512

const kept = { 'retention.ms': '-1', 'retention.bytes': '-1' }

/**
 * The kinds of topic settings: the broker's defaults, a flush before every acknowledgement, frequent segment rolls, and
 * combinations.
 */
export const topicKinds: readonly Readonly<Record<string, string>>[] = [
  kept,
  { ...kept, 'flush.messages': '1' },
  { ...kept, 'internal.segment.bytes': '2500', 'index.interval.bytes': '512' },
  { ...kept, 'flush.messages': '1', 'internal.segment.bytes': '4096', 'index.interval.bytes': '1024' },
  { ...kept, 'flush.messages': '7', 'internal.segment.bytes': '8192' },
  { ...kept, 'flush.ms': '300', 'segment.ms': '1500', 'index.interval.bytes': '0' },
]

/** One topic for each name, with 1…`partitionsMax` partitions and a random kind. */
export function chooseTopics(choose: Choose, names: readonly string[], partitionsMax: number): readonly PlannedTopic[] {
  return names.map((name, ordinal) => ({
    name,
    partitions: 1 + choose('partitions', ordinal, partitionsMax),
    settings: {
      ...topicKinds[choose('topic-kind', ordinal, topicKinds.length)]!,
      ...chooseTopicCompression(choose, ordinal),
      ...chooseTimestampType(choose, ordinal),
    },
  }))
}

/** Chooses uniformly among all partitions of the topics. */
export function choosePartition(
  topics: readonly PlannedTopic[],
  choose: (below: number) => number,
): { readonly topic: string; readonly partition: number } {
  const all = partitionsOf(topics)
  return all[choose(all.length)]!
}

/** The settings of an operation that creates a topic, for which null means the default. */
export function withoutNulls(settings: PlannedOperation['settings'] = {}): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(settings).flatMap(([setting, value]) => (value === null ? [] : [[setting, value]])),
  )
}

/** All partitions of the topics, in order. */
export function partitionsOf(
  topics: readonly Pick<PlannedTopic, 'name' | 'partitions'>[],
): readonly { readonly topic: string; readonly partition: number }[] {
  return topics.flatMap(({ name, partitions }) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition })),
  )
}
