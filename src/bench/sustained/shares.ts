/**
 * Divides a workload among shards and their generators by partition. A generator reads only what it wrote, so every latency
 * comes from one clock, and shards need no coordination. A topic that spans generators becomes one smaller topic in each,
 * except that existing topics are dealt out whole.
 */

import type { EndOffset, TopicPartition } from '../../client/topic-partition.ts'
import type { Workload } from './scenario.ts'
import { recordsOf } from './schedule.ts'

/** `index` counts from 1. */
export interface BenchShard {
  readonly index: number
  readonly count: number
}

interface TopicShare {
  readonly name: string
  /** The start of its transactional ids. */
  readonly idPrefix: string
  readonly partitions: number
  readonly producers: number
  readonly groups: readonly string[]
  readonly consumersPerGroup: number
}

export interface Share {
  readonly topics: readonly TopicShare[]
  /** The records that are due during the measurement. */
  readonly records: number
  readonly backlogRecords: number
  /** In existing topics: where the run's records begin, and the key of the header that has their numbers. */
  readonly starts?: readonly EndOffset[]
  readonly header?: string
}

export function partitionsOf({ topics }: Share): readonly TopicPartition[] {
  return topics.flatMap(({ name, partitions }) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition })),
  )
}

/** The parts of a workload that are dealt out. Each generator needs one. */
export function unitsOf({ topics, partitionsPerTopic, existingTopics }: Workload): {
  readonly name: string
  readonly count: number
} {
  return existingTopics === undefined
    ? { name: 'partition', count: topics * partitionsPerTopic }
    : { name: 'topic', count: topics }
}

/** How a run differs from its files if `splitsTopics`. */
export const SPLIT_TOPICS = 'topics split among the generators'

/** `generators` counts those of all shards. */
export function splitsTopics(workload: Workload, generators: number): boolean {
  return workload.topics % generators !== 0 && unitsOf(workload).count > workload.topics
}

/** Returns the share of each of a shard's generators. The workload must have a unit for every generator. */
export function sharesOf(
  workload: Workload,
  { index, count }: BenchShard,
  jobs: number,
  prefix: string,
): readonly Share[] {
  const total = unitsOf(workload).count
  const partitionsEach = (workload.topics * workload.partitionsPerTopic) / total
  const first = cut(total, index - 1, count)
  const end = cut(total, index, count)
  return Array.from({ length: jobs }, (_, job) => {
    const from = first + cut(end - first, job, jobs)
    const to = first + cut(end - first, job + 1, jobs)
    const part = (whole: number): number => cut(whole, to, total) - cut(whole, from, total)
    return {
      topics: topicsOf(workload, from * partitionsEach, to * partitionsEach, prefix),
      records: part(recordsOf(workload)),
      backlogRecords: part(Math.ceil(workload.backlogBytes / workload.recordBytes)),
    }
  })
}

/** The topics for the partitions `[from, to)`, which are numbered through all topics. */
function topicsOf(workload: Workload, from: number, to: number, prefix: string): readonly TopicShare[] {
  const size = workload.partitionsPerTopic
  const topics: TopicShare[] = []
  for (let topic = Math.floor(from / size); topic * size < to; topic++) {
    const first = Math.max(0, from - topic * size)
    const end = Math.min(size, to - topic * size)
    const part = (whole: number): number => Math.max(1, cut(whole, end, size) - cut(whole, first, size))
    const name = `${prefix}-${topic}-${first}`
    topics.push({
      name: workload.existingTopics?.[topic] ?? name,
      idPrefix: name,
      partitions: end - first,
      producers: part(workload.producersPerTopic),
      groups: Array.from({ length: workload.subscriptionsPerTopic }, (_, group) => `${name}-${group}`),
      consumersPerGroup: part(workload.consumersPerSubscription),
    })
  }
  return topics
}

function cut(whole: number, part: number, parts: number): number {
  return Math.floor((whole * part) / parts)
}
