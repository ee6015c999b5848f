/** Reads consumer groups of both protocols from the memory of their coordinators, so that a dead broker causes no wait. */

import type { MonitoredNode } from '../../../broker/broker.ts'
import { listed } from '../../../broker/groups/consumer/assignment.ts'
import type { GroupShard } from '../../../broker/groups/group-shard.ts'
import type { MetadataImage } from '../../../broker/metadata/image.ts'
import { partitionsIn } from '../../../client/group/member-metadata.ts'
import { OFFSETS_TOPIC } from '../../../protocol/constants.ts'
import { shortened } from './shortened.ts'

export interface Group {
  readonly name: string
  readonly members: readonly {
    readonly id: string
    readonly clientId: string
    readonly partitions: readonly string[]
  }[]
  /** By the name of the partition. The lag is undefined if no replica is online. */
  readonly committed: ReadonlyMap<string, { readonly offset: number; readonly lag: number | undefined }>
}

const GROUPS_MAX = 6

/** Groups with members come first. */
export function readGroups(nodes: readonly MonitoredNode[], image: MetadataImage | undefined) {
  if (image === undefined) return { groups: [], omitted: 0, hasAll: false }
  const shards = nodes.flatMap(({ groups }) => {
    const own = groups.shards()
    return typeof own === 'number' ? [] : [...own]
  })
  const all = [
    ...new Map(
      shards.flatMap((shard) =>
        [...shard.ids()].filter((id) => shard.shares.get(id) === undefined).map((id) => [id, shard] as const),
      ),
    ),
  ]
  const isEmpty = ([id, shard]: (typeof all)[number]) =>
    Number(!(shard.consumers.get(id) ?? shard.classic.get(id))?.members.size)
  const groups = all
    .sort((one, other) => isEmpty(one) - isEmpty(other) || (one[0] < other[0] ? -1 : 1))
    .slice(0, GROUPS_MAX)
    .map(
      ([id, shard]): Group => ({
        name: shortened(id),
        members: membersOf(shard, id, image),
        committed: committedOf(shard, id, nodes),
      }),
    )
  const hasAll = shards.length >= (image.topic(OFFSETS_TOPIC)?.partitions.length ?? 0)
  return { groups, omitted: all.length - groups.length, hasAll }
}

function membersOf({ classic, consumers }: GroupShard, group: string, image: MetadataImage): Group['members'] {
  const old = [...(classic.get(group)?.members.values() ?? [])].map(({ id, clientId, assignment }) => {
    const partitions = (partitionsIn(assignment) ?? []).map(({ topic, partition }) => `${topic}-${partition}`)
    return { id, clientId: shortened(clientId), partitions }
  })
  const current = [...(consumers.get(group)?.members.values() ?? [])].map(({ id, clientId, assigned }) => {
    const partitions = listed(assigned).flatMap((each) =>
      each.partitions.map((index) => `${image.topicById(each.topicId)?.name}-${index}`),
    )
    return { id, clientId: shortened(clientId), partitions }
  })
  return [...old, ...current]
}

function committedOf({ offsets }: GroupShard, group: string, nodes: readonly MonitoredNode[]): Group['committed'] {
  const entries = [...offsets.keysOf(group)].map((key) => {
    const offset = Number(offsets.get(key)?.offset ?? -1)
    const ends = nodes.flatMap(({ partitions }) => partitions.get(key.topic, key.partition)?.highWatermark ?? [])
    const lag = ends.length === 0 ? undefined : Math.max(offset, ...ends) - offset
    return [`${key.topic}-${key.partition}`, { offset, lag }] as const
  })
  return new Map(entries.filter(([, { offset }]) => offset >= 0))
}

/** The sum over those partitions that have a commit. Returns undefined if none has, or if a lag is unknown. */
export function lagOf({ committed }: Group, partitions: Iterable<string> = committed.keys()): number | undefined {
  const lags = [...partitions].flatMap((name) => committed.get(name) ?? []).map(({ lag }) => lag)
  return lags.length > 0 && lags.every((lag) => lag !== undefined) ? lags.reduce((sum, lag) => sum + lag) : undefined
}
