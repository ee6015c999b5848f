/**
 * OffsetFetch (key 9), versions 1 to 10: the positions that groups have committed; −1 where there is none.
 *
 * Null topics ask for everything a group has (from version 2). Several groups at once from version 8 (KIP-709). What is answered
 * was committed before and survives a failover: an answer waits until everything written so far does. Offsets of an open
 * transaction are worth waiting for to who says so from version 7 on (KIP-447). A member of the new protocol
 * says in which epoch it asks from version 9 on (KIP-848).
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { OffsetFetchRequest, OffsetFetchResponseInput } from '../../protocol/messages/09-offset-fetch.ts'
import { type Uuid, ZERO_UUID } from '../../protocol/uuid.ts'
import type { CommittedOffsets } from '../groups/offsets/committed-offsets.ts'
import type { OffsetKey } from '../groups/offsets/offset-records.ts'
import { handler, type Services } from './services.ts'

/** The first version that asks for several groups. */
const SEVERAL_SINCE = 8
/** The first version that names topics by their id. */
const TOPIC_IDS_SINCE = 10
/** The first version with an error for the whole group. */
const GROUP_ERRORS_SINCE = 2

type GroupAnswer = NonNullable<OffsetFetchResponseInput['groups']>[number]
type TopicAnswer = GroupAnswer['topics'][number]
type PartitionAnswer = TopicAnswer['partitions'][number]

interface AskedTopic {
  /** Undefined where nobody knows the id. */
  readonly name: string | undefined
  readonly topicId: Uuid
  readonly partitionIndexes: readonly number[]
}

interface AskedGroup {
  readonly groupId: string
  /** Null: all. */
  readonly topics: readonly AskedTopic[] | null
  /** Null and −1: somebody who does not say who it is. */
  readonly memberId: string | null
  readonly memberEpoch: number
}

export const handleOffsetFetch = handler(apis.offsetFetch, (services, { apiVersion }, request, answer) => {
  const asked = groupsAsked(services, apiVersion, request)
  const answers = new Array<GroupAnswer>(asked.length)
  let open = asked.length
  const respond = (): void => {
    const [first] = answers
    if (apiVersion >= SEVERAL_SINCE) answer({ groups: answers })
    else
      answer({
        topics: first!.topics.map(({ name, partitions }) => ({ name: name!, partitions })),
        errorCode: first!.errorCode ?? errorCode.NONE,
      })
  }
  if (open === 0) return respond()
  for (const [place, group] of asked.entries()) {
    answerGroup(services, request.requireStable, group, (found) => {
      answers[place] = typeof found === 'number' ? failure(apiVersion, group, found) : found
      open--
      if (open === 0) respond()
    })
  }
})

function groupsAsked({ image }: Services, apiVersion: number, request: OffsetFetchRequest): readonly AskedGroup[] {
  if (apiVersion < SEVERAL_SINCE) {
    const topics = request.topics?.map((topic) => ({ ...topic, topicId: ZERO_UUID })) ?? null
    return [{ groupId: request.groupId, topics, memberId: null, memberEpoch: -1 }]
  }
  return request.groups.map(({ groupId, topics, memberId, memberEpoch }) => ({
    groupId,
    memberId,
    memberEpoch,
    topics:
      topics?.map(({ name, topicId, partitionIndexes }) => ({
        topicId,
        partitionIndexes,
        name: apiVersion < TOPIC_IDS_SINCE ? name : image.topicById(topicId)?.name,
      })) ?? null,
  }))
}

/** `done` gets what the group has committed, or why that cannot be told. */
function answerGroup(
  { groups, image }: Services,
  requireStable: boolean,
  { groupId, topics, memberId, memberEpoch }: AskedGroup,
  done: (answer: GroupAnswer | ErrorCode) => void,
): void {
  const shard = groups.shardOf(groupId)
  if (typeof shard === 'number') return done(shard)
  const problem = shard.consumers.fetchProblem(groupId, memberId, memberEpoch)
  if (problem !== undefined) return done(problem)
  const { offsets, log } = shard
  const partitionOf = (topic: string, partition: number) =>
    committed(offsets, requireStable, { group: groupId, topic, partition })
  const found: TopicAnswer[] =
    topics?.map(({ name, topicId, partitionIndexes }) => ({
      name: name ?? '',
      topicId,
      partitions: partitionIndexes.map((index) =>
        name === undefined ? nothing(index, errorCode.UNKNOWN_TOPIC_ID) : partitionOf(name, index),
      ),
    })) ??
    [...(offsets.of(groupId) ?? [])].map(([name, partitions]) => ({
      name,
      topicId: image.topic(name)?.id ?? ZERO_UUID,
      partitions: [...partitions.keys()].map((index) => partitionOf(name, index)),
    }))
  log.whenCommitted((error) => {
    if (error === errorCode.NONE) done({ groupId, topics: found, errorCode: error })
    // Consumers before Kafka 3.9 do not try again after the other.
    else done(error === errorCode.COORDINATOR_NOT_AVAILABLE ? errorCode.NOT_COORDINATOR : error)
  })
}

function committed(offsets: CommittedOffsets, requireStable: boolean, key: OffsetKey): PartitionAnswer {
  if (requireStable && offsets.isUnstable(key)) return nothing(key.partition, errorCode.UNSTABLE_OFFSET_COMMIT)
  const found = offsets.of(key.group)?.get(key.topic)?.get(key.partition)
  if (found === undefined) return nothing(key.partition)
  const { offset: committedOffset, leaderEpoch: committedLeaderEpoch, metadata } = found
  return { partitionIndex: key.partition, committedOffset, committedLeaderEpoch, metadata, errorCode: errorCode.NONE }
}

function nothing(partitionIndex: number, code: ErrorCode = errorCode.NONE): PartitionAnswer {
  return { partitionIndex, committedOffset: -1, committedLeaderEpoch: -1, metadata: '', errorCode: code }
}

/** A version without room for the error of a group has it with each partition. */
function failure(apiVersion: number, { groupId, topics }: AskedGroup, code: ErrorCode): GroupAnswer {
  if (apiVersion >= GROUP_ERRORS_SINCE) return { groupId, topics: [], errorCode: code }
  const each = (topics ?? []).map(({ name = '', topicId, partitionIndexes }) => ({
    name,
    topicId,
    partitions: partitionIndexes.map((index) => nothing(index, code)),
  }))
  return { groupId, topics: each, errorCode: code }
}
