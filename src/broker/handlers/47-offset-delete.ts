/**
 * OffsetDelete (key 47), version 0: deletes committed offsets, except those of topics that the group subscribes to
 * (KIP-496).
 *
 * A partition without an offset is not an error. An error of the group applies to the whole response.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { GroupShard } from '../groups/group-shard.ts'
import { type OffsetKey, offsetTombstone } from '../groups/offsets/offset-records.ts'
import { encoded } from '../groups/records/encoded.ts'
import { withoutTopics } from './needs.ts'
import { handler, type Services } from './services.ts'

const needs = { required: ['Group:Delete'], perResource: ['Topic:Read'], denied: withoutTopics } as const

export const handleOffsetDelete = handler(apis.offsetDelete, needs, (services, { access }, request, answer) => {
  const { groupId: group } = request
  const refuse = (code: ErrorCode): void => answer({ errorCode: code, topics: [] })
  if (group === '') return refuse(errorCode.INVALID_GROUP_ID)
  const shard = services.groups.shardOf(group)
  if (typeof shard === 'number') return refuse(shard)
  if (!shard.has(group)) return refuse(errorCode.GROUP_ID_NOT_FOUND)
  const problem = shard.kindOf(group).deletionProblem(group)
  if (problem !== undefined) return refuse(problem)
  const deleted: OffsetKey[] = []
  const topics = request.topics.map(({ name: topic, partitions }) => ({
    name: topic,
    partitions: partitions.map(({ partitionIndex: partition }) => {
      const key = { group, topic, partition }
      const code = access.allows('Topic:Read', topic)
        ? problemOf(services, shard, key)
        : errorCode.TOPIC_AUTHORIZATION_FAILED
      if (code === errorCode.NONE && isThere(shard, key)) deleted.push(key)
      return { partitionIndex: partition, errorCode: code }
    }),
  }))
  shard.log.write(encoded(deleted.map(offsetTombstone)), (error) => {
    if (error === errorCode.NONE) answer({ errorCode: error, topics })
    else refuse(error)
  })
})

function problemOf({ image }: Services, shard: GroupShard, { group, topic, partition }: OffsetKey): ErrorCode {
  if (image.topic(topic)?.partitions[partition] === undefined) return errorCode.UNKNOWN_TOPIC_OR_PARTITION
  return shard.kindOf(group).isSubscribed(group, topic) ? errorCode.GROUP_SUBSCRIBED_TO_TOPIC : errorCode.NONE
}

function isThere({ offsets }: GroupShard, key: OffsetKey): boolean {
  return offsets.get(key) !== undefined || offsets.isPending(key)
}
