/** Reads the groups that this broker coordinates, with their committed offsets and their lag. */

import type { MonitoredNode } from '../../broker/broker.ts'
import type { GroupShard } from '../../broker/groups/group-shard.ts'
import { count } from '../../broker/groups/members/topic-lists.ts'
import { labelText } from './family.ts'
import { HighWatermarks } from './high-watermarks.ts'
import type { Pace } from './pace.ts'

/** A group's position in a partition, or the sums over the partitions of a topic. */
export interface OffsetReading {
  readonly labels: string
  readonly offset: number
  /** Undefined if a leader did not report its high watermark. */
  readonly lag: number | undefined
}

export interface GroupsReading {
  /** The number of groups by state, including those that are left out. */
  readonly states: ReadonlyMap<string, number>
  /** The same for share groups, which are in no other field. */
  readonly shareStates: ReadonlyMap<string, number>
  readonly groups: readonly { readonly labels: string; readonly members: number }[]
  readonly partitions: readonly OffsetReading[]
  readonly topics: readonly OffsetReading[]
  /** The number of groups that are left out because of the limit. */
  readonly omitted: number
}

interface Group {
  readonly id: string
  readonly members: number
  /** By topic and partition. */
  readonly offsets: ReadonlyMap<string, ReadonlyMap<number, number>>
}

/** Once a scrape has this many groups and offsets, it leaves out further groups. Any client can create them. */
const ENTRIES_MAX = 100_000

/** While a partition of `__consumer_offsets` is loading, no group is reported. */
export async function readGroups(node: MonitoredNode, pace: Pace): Promise<GroupsReading> {
  const shards = node.groups.shards()
  const highWatermarks = new HighWatermarks(node)
  const states = new Map<string, number>()
  const shareStates = new Map<string, number>()
  const groups = new Map<string, Group>()
  let entries = 0
  let omitted = 0
  for (const shard of typeof shards === 'number' ? [] : shards) {
    for (const id of shard.ids()) {
      if (pace.isDue) await pace.pause()
      if (!shard.has(id) || groups.has(id)) continue
      const { groupState, groupType } = shard.kindOf(id).summaryOf(id)
      count(groupType === 'share' ? shareStates : states, [groupState], 1)
      if (groupType === 'share') continue
      if (entries >= ENTRIES_MAX) omitted++
      else {
        const group = await readGroup(shard, id, highWatermarks, pace)
        groups.set(id, group)
        entries += [...group.offsets.values()].reduce((sum, { size }) => sum + size, 1)
      }
    }
  }
  await highWatermarks.askLeaders()
  return { states, shareStates, omitted, ...(await withLag(groups.values(), highWatermarks, pace)) }
}

async function readGroup(shard: GroupShard, id: string, highWatermarks: HighWatermarks, pace: Pace): Promise<Group> {
  const members = (shard.consumers.get(id) ?? shard.classic.get(id))?.members.size ?? 0
  const offsets = new Map<string, Map<number, number>>()
  for (const key of shard.offsets.keysOf(id)) {
    const { topic, partition } = key
    const offset = Number(shard.offsets.get(key)?.offset ?? -1)
    if (offset >= 0 && highWatermarks.want(topic, partition)) {
      offsets.set(topic, (offsets.get(topic) ?? new Map()).set(partition, offset))
    }
    if (pace.isDue) await pace.pause()
  }
  return { id, members, offsets }
}

async function withLag(read: Iterable<Group>, highWatermarks: HighWatermarks, pace: Pace) {
  const groups: GroupsReading['groups'][number][] = []
  const partitions: OffsetReading[] = []
  const topics: OffsetReading[] = []
  for (const { id: consumergroup, members, offsets } of read) {
    if (pace.isDue) await pace.pause()
    groups.push({ labels: labelText({ consumergroup }), members })
    for (const [topic, byPartition] of offsets) {
      const sums: { offset: number; lag: number | undefined } = { offset: 0, lag: 0 }
      for (const [partition, offset] of byPartition) {
        if (pace.isDue) await pace.pause()
        const end = highWatermarks.get(topic, partition)
        // A follower's high watermark can be behind a commit.
        const lag = end === undefined ? undefined : Math.max(end - offset, 0)
        partitions.push({ labels: labelText({ consumergroup, topic, partition }), offset, lag })
        sums.offset += offset
        sums.lag = lag === undefined || sums.lag === undefined ? undefined : sums.lag + lag
      }
      topics.push({ labels: labelText({ consumergroup, topic }), ...sums })
    }
  }
  return { groups, partitions, topics }
}
