/**
 * OffsetCommit (key 8), versions 2 to 10: stores a group's offsets, and responds when they are safe from a failover.
 *
 * A client outside the group commits with generation −1, which is allowed while the group is empty. Version 10 names
 * topics by id. Versions 2 to 4 may set a retention time. A partition that does not exist gets its own error.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { OffsetCommitRequest } from '../../protocol/messages/08-offset-commit.ts'
import { nearestSafeInteger } from '../../protocol/schema.ts'
import { offsetRecord } from '../groups/offsets/offset-records.ts'
import { encoded } from '../groups/records/encoded.ts'
import { handler, type Services } from './services.ts'

/** The first version that names topics by id. */
const TOPIC_IDS_SINCE = 10
/** The first version that supports the consumer protocol and GROUP_ID_NOT_FOUND. */
const EPOCHS_SINCE = 9

type AskedTopic = OffsetCommitRequest['topics'][number]

/** A partition of the request, with its error code. */
interface Answer {
  readonly asked: AskedTopic['partitions'][number]
  readonly partitionIndex: number
  errorCode: ErrorCode
}

export const handleOffsetCommit = handler(apis.offsetCommit, (services, { apiVersion }, request, answer) => {
  const { groupId, memberId, groupInstanceId, generationIdOrMemberEpoch: generation } = request
  const topics = request.topics.map((topic) => {
    const name = apiVersion < TOPIC_IDS_SINCE ? topic.name : services.image.topicById(topic.topicId)?.name
    return { name, asked: topic, partitions: topic.partitions.map((one) => checked(services, name, one)) }
  })
  const respond = (): void =>
    answer({
      topics: topics.map(({ asked: { name, topicId }, partitions }) => ({
        name,
        topicId,
        partitions: partitions.map(({ partitionIndex, errorCode }) => ({ partitionIndex, errorCode })),
      })),
    })
  const there = topics.flatMap(({ name, partitions }) =>
    partitions.filter((one) => one.errorCode === errorCode.NONE).map((one) => ({ topic: name!, one })),
  )
  if (there.length === 0) return respond()
  const end = (error: ErrorCode): void => {
    // An error of the whole commit replaces OFFSET_METADATA_TOO_LARGE.
    if (error !== errorCode.NONE) for (const { one } of there) one.errorCode = error
    respond()
  }
  const shard = services.groups.shardOf(groupId)
  if (typeof shard === 'number') return end(shard)
  const committer = { memberId, instanceId: groupInstanceId, generation, knowsEpochs: apiVersion >= EPOCHS_SINCE }
  const problem = shard.commitProblem(groupId, committer)
  if (problem !== undefined) return end(asKnown(problem, apiVersion))
  const nowMs = services.world.clock.wallMs()
  const { retentionTimeMs } = request
  const expiresMs = retentionTimeMs < 0 ? -1 : nearestSafeInteger(nowMs + Number(retentionTimeMs))
  const metadataMax = services.settings.value('offset.metadata.max.bytes')
  const records = there.flatMap(({ topic, one }) => {
    const { partitionIndex: partition, committedMetadata: metadata } = one.asked
    if ((metadata?.length ?? 0) > metadataMax) {
      one.errorCode = errorCode.OFFSET_METADATA_TOO_LARGE
      return []
    }
    const { committedOffset: offset, committedLeaderEpoch: leaderEpoch } = one.asked
    const topicId = services.image.topic(topic)!.id
    const committed = { offset, topicId, leaderEpoch, metadata: metadata ?? '', committedMs: nowMs, expiresMs }
    return [offsetRecord({ group: groupId, topic, partition }, committed)]
  })
  shard.log.write(encoded(records), end)
})

/** Checks that the partition exists. */
function checked({ image }: Services, topic: string | undefined, asked: Answer['asked']): Answer {
  const { partitionIndex } = asked
  const isThere = topic !== undefined && image.topic(topic)?.partitions[partitionIndex] !== undefined
  const missing = topic === undefined ? errorCode.UNKNOWN_TOPIC_ID : errorCode.UNKNOWN_TOPIC_OR_PARTITION
  return { asked, partitionIndex, errorCode: isThere ? errorCode.NONE : missing }
}

function asKnown(problem: ErrorCode, apiVersion: number): ErrorCode {
  return problem === errorCode.GROUP_ID_NOT_FOUND && apiVersion < EPOCHS_SINCE ? errorCode.ILLEGAL_GENERATION : problem
}
