/**
 * OffsetCommit (key 8), versions 2 to 10: stores a group's offsets, and responds when they are safe from a failover.
 *
 * A client outside the group commits with generation −1, which is allowed while the group is empty. Version 10 names
 * topics by id. Versions 2 to 4 may set a retention time. A partition that does not exist gets its own error.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { nearestSafeInteger } from '../../protocol/schema.ts'
import { OffsetCommit } from '../groups/offsets/offset-commit.ts'
import { handler } from './services.ts'

/** The first version that names topics by id. */
const TOPIC_IDS_SINCE = 10
/** The first version that supports the consumer protocol and GROUP_ID_NOT_FOUND. */
const EPOCHS_SINCE = 9

const needs = { required: ['Group:Read'], perResource: ['Topic:Read'] } as const

export const handleOffsetCommit = handler(
  apis.offsetCommit,
  needs,
  (services, { apiVersion, access }, request, answer) => {
    const { image, groups, world, settings } = services
    const { groupId, memberId, groupInstanceId, generationIdOrMemberEpoch: generation, retentionTimeMs } = request
    const topics = request.topics.map((topic) => {
      const name = apiVersion < TOPIC_IDS_SINCE ? topic.name : image.topicById(topic.topicId)?.name
      return { name, partitions: topic.partitions, isDenied: name !== undefined && !access.allows('Topic:Read', name) }
    })
    const commit = new OffsetCommit(image, groupId, topics)
    const respond = (error: ErrorCode): void => {
      commit.complete(error)
      answer({
        topics: request.topics.map(({ name, topicId }, at) => ({ name, topicId, partitions: commit.results[at]! })),
      })
    }
    if (commit.isEmpty) return respond(errorCode.NONE)
    const shard = groups.shardOf(groupId)
    if (typeof shard === 'number') return respond(shard)
    commit.limitMetadata(settings.value('offset.metadata.max.bytes'))
    const committer = {
      memberId,
      instanceId: groupInstanceId,
      generation,
      knowsEpochs: apiVersion >= EPOCHS_SINCE,
      isTransactional: false,
      partitions: commit.valid,
    }
    const problem = shard.commitProblem(groupId, committer)
    if (problem !== undefined) return respond(asKnown(problem, apiVersion))
    const committedMs = world.clock.wallMs()
    const expiresMs = retentionTimeMs < 0 ? -1 : nearestSafeInteger(committedMs + Number(retentionTimeMs))
    shard.log.write(commit.records({ committedMs, expiresMs }), respond)
  },
)

function asKnown(problem: ErrorCode, apiVersion: number): ErrorCode {
  return problem === errorCode.GROUP_ID_NOT_FOUND && apiVersion < EPOCHS_SINCE ? errorCode.ILLEGAL_GENERATION : problem
}
