/** OffsetCommit and OffsetFetch at any version, from members and from outside a group. */

import { apis } from '../../protocol/apis.ts'
import { ZERO_UUID } from '../../protocol/uuid.ts'
import type { Channel } from './channel.ts'

/** Whom a request claims to come from. The generation is the epoch in the consumer protocol. */
export interface Claim {
  readonly groupId: string
  readonly memberId: string
  readonly instanceId: string | null
  readonly generation: number
}

export function outsider(groupId: string): Claim {
  return { groupId, memberId: '', instanceId: null, generation: -1 }
}

/** Some partitions of some topics. A few of them do not exist. */
export function somePartitions(channel: Channel) {
  const unknown = { name: 'unknown', topicId: ZERO_UUID, partitions: 1 }
  const known = channel.topics.filter(({ name }) => !name.startsWith('__') && channel.below(3) > 0)
  return [...known, ...(channel.below(6) === 0 ? [unknown] : [])].map(({ name, topicId, partitions }) => {
    const indexes = Array.from({ length: partitions + channel.pick(0, 0, 0, 1) }, (_, index) => index)
    return { name, topicId, partitionIndexes: indexes.filter(() => channel.below(3) > 0) }
  })
}

export function commit(
  channel: Channel,
  { groupId, memberId, instanceId, generation }: Claim,
  version: number,
  chosen = somePartitions(channel),
): Promise<unknown> {
  const topics = chosen.map(({ name, topicId, partitionIndexes }) => ({
    name,
    topicId,
    partitions: partitionIndexes.map((partitionIndex) => ({
      partitionIndex,
      committedOffset: channel.below(100_000),
      committedLeaderEpoch: channel.pick(-1, 0, 3),
      committedMetadata: channel.pick(null, '', 'eight ch', 'nine char'),
    })),
  }))
  return channel.ask(groupId, apis.offsetCommit, version, {
    groupId,
    memberId,
    generationIdOrMemberEpoch: generation,
    topics,
    groupInstanceId: version >= 7 ? instanceId : null,
    retentionTimeMs: channel.pick(-1, -1, 0, 1500, 600_000),
  })
}

/** `others` are further groups to ask about, if the version allows that. */
export function fetchOffsets(
  channel: Channel,
  claim: Claim,
  version: number,
  others: readonly string[] = [],
): Promise<unknown> {
  const { groupId } = claim
  const topics = version >= 2 && channel.below(2) === 0 ? null : somePartitions(channel)
  const requireStable = version >= 7 && channel.below(2) === 0
  if (version < 8) return channel.ask(groupId, apis.offsetFetch, version, { groupId, topics, requireStable })
  const own = { groupId, topics, memberId: claim.memberId || null, memberEpoch: claim.generation }
  const groups = [own, ...others.filter((id) => id !== groupId).map((id) => ({ groupId: id, topics }))]
  return channel.ask(groupId, apis.offsetFetch, version, { groups, requireStable })
}
