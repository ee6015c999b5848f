/**
 * OffsetFetch (key 9), versions 1 to 10: returns committed offsets, and −1 for a partition without one.
 *
 * Null topics ask for all offsets of the group (version 2). Several groups can be requested at once (version 8,
 * KIP-709). A member of a consumer group sends its epoch (version 9, KIP-848).
 *
 * Every returned offset survives a failover. Without `requireStable`, the response has the offsets as of the high
 * watermark and does not wait for commits in progress. With it (version 7, KIP-447), the response waits for them, and a
 * partition with an offset in an open transaction gets UNSTABLE_OFFSET_COMMIT. A group or partition that is requested
 * twice is returned twice, up to the limit of `limitRepeats`.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { OffsetFetchRequest, OffsetFetchResponseInput } from '../../protocol/messages/09-offset-fetch.ts'
import { type Uuid, ZERO_UUID } from '../../protocol/uuid.ts'
import { getOrInsert } from '../../world/maps.ts'
import type { Access } from '../authorization/access.ts'
import type { GroupShard } from '../groups/group-shard.ts'
import { isOfEarlierTopic, type OffsetKey } from '../groups/offsets/offset-records.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { limitRepeats } from './repeats.ts'
import { handler, type Services } from './services.ts'

/** The first version that asks for several groups. */
const SEVERAL_SINCE = 8
/** The first version that names topics by id. */
const TOPIC_IDS_SINCE = 10
/** The first version with an error for the whole group. */
const GROUP_ERRORS_SINCE = 2

type GroupAnswer = NonNullable<OffsetFetchResponseInput['groups']>[number]
type TopicAnswer = GroupAnswer['topics'][number]
type PartitionAnswer = TopicAnswer['partitions'][number]

interface AskedTopic {
  /** Undefined if the topic id is unknown. */
  readonly name: string | undefined
  readonly topicId: Uuid
  readonly partitionIndexes: readonly number[]
}

/** The parts of a request that apply to all of its groups. */
interface Asker {
  readonly apiVersion: number
  readonly access: Access<'Group:Describe' | 'Topic:Describe'>
  readonly requireStable: boolean
}

interface AskedGroup {
  readonly groupId: string
  /** Null requests all topics. */
  readonly topics: readonly AskedTopic[] | null
  /** Null and −1 if the client does not claim to be a member. */
  readonly memberId: string | null
  readonly memberEpoch: number
}

const needs = { perResource: ['Group:Describe', 'Topic:Describe'] } as const

export const handleOffsetFetch = handler(
  apis.offsetFetch,
  needs,
  (services, { apiVersion, access }, request, answer) => {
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
      answerGroup(services, { apiVersion, access, requireStable: request.requireStable }, group, (found) => {
        answers[place] = typeof found === 'number' ? failure(apiVersion, group, found) : found
        open--
        if (open === 0) respond()
      })
    }
  },
)

function groupsAsked({ image }: Services, apiVersion: number, request: OffsetFetchRequest): readonly AskedGroup[] {
  if (apiVersion < SEVERAL_SINCE) {
    const topics = request.topics?.map((topic) => ({ ...topic, topicId: ZERO_UUID })) ?? null
    return [{ groupId: request.groupId, topics, memberId: null, memberEpoch: -1 }]
  }
  const accepts = limitRepeats()
  const accepted = request.groups.filter(({ groupId }) => accepts(groupId))
  return accepted.map(({ groupId, topics, memberId, memberEpoch }) => ({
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

/** Calls `done` with the offsets of the group, or with an error for the whole group. */
function answerGroup(
  { groups, image }: Services,
  { apiVersion, access, requireStable }: Asker,
  { groupId, topics, memberId, memberEpoch }: AskedGroup,
  done: (answer: GroupAnswer | ErrorCode) => void,
): void {
  if (!access.allows('Group:Describe', groupId)) return done(errorCode.GROUP_AUTHORIZATION_FAILED)
  const shard = groups.shardOf(groupId)
  if (typeof shard === 'number') return done(shard)
  const problem = shard.consumers.fetchProblem(groupId, memberId, memberEpoch)
  if (problem !== undefined) return done(problem)
  const mustWait = requireStable || !shard.replicatedOffsets.isReadable
  const source = {
    image,
    access,
    shard,
    groupId,
    requireStable,
    offsets: mustWait ? shard.offsets : shard.replicatedOffsets,
  }
  const found = topics === null ? allOffsets(source, apiVersion) : requestedOffsets(source, topics)
  const answer = { groupId, topics: found, errorCode: errorCode.NONE }
  if (!mustWait) return done(answer)
  shard.log.whenCommitted((error) => {
    if (error === errorCode.NONE) done(answer)
    // Consumers before Kafka 3.9 do not retry after COORDINATOR_NOT_AVAILABLE.
    else done(error === errorCode.COORDINATOR_NOT_AVAILABLE ? errorCode.NOT_COORDINATOR : error)
  })
}

/** Where the offsets of one group are read. */
interface Source {
  readonly image: MetadataImage
  readonly access: Asker['access']
  readonly shard: GroupShard
  readonly groupId: string
  readonly requireStable: boolean
  readonly offsets: Pick<GroupShard['offsets'], 'get' | 'keysOf'>
}

/** As in Kafka, the topics that are unknown or denied come last. */
function requestedOffsets(source: Source, topics: readonly AskedTopic[]): TopicAnswer[] {
  const accepts = limitRepeats()
  const found: TopicAnswer[] = []
  const refused: TopicAnswer[] = []
  for (const { name: topic, topicId, partitionIndexes } of topics) {
    if (topic === undefined || !source.access.allows('Topic:Describe', topic)) {
      const error = topic === undefined ? errorCode.UNKNOWN_TOPIC_ID : errorCode.TOPIC_AUTHORIZATION_FAILED
      refused.push({ name: topic ?? '', topicId, partitions: partitionIndexes.map((index) => nothing(index, error)) })
      continue
    }
    const partitions = partitionIndexes
      .filter((partition) => accepts(`${partition} ${topic}`))
      .map((partition) => partitionAnswer(source, { group: source.groupId, topic, partition }) ?? nothing(partition))
    found.push({ name: topic, topicId, partitions })
  }
  return [...found, ...refused]
}

function allOffsets(source: Source, apiVersion: number): TopicAnswer[] {
  const byTopic = new Map<string, PartitionAnswer[]>()
  for (const key of source.offsets.keysOf(source.groupId)) {
    const answer = partitionAnswer(source, key)
    if (answer === undefined) continue
    getOrInsert(byTopic, key.topic, () => []).push(answer)
  }
  return [...byTopic]
    .filter(([name]) => source.access.allowsQuietly('Topic:Describe', name))
    .map(([name, partitions]) => ({ name, topicId: source.image.topic(name)?.id ?? ZERO_UUID, partitions }))
    .filter(({ topicId }) => apiVersion < TOPIC_IDS_SINCE || topicId !== ZERO_UUID)
}

/** Returns undefined if the partition has no offset. */
function partitionAnswer(
  { image, shard, requireStable, offsets }: Source,
  key: OffsetKey,
): PartitionAnswer | undefined {
  if (requireStable && shard.offsets.isUnstable(key)) return nothing(key.partition, errorCode.UNSTABLE_OFFSET_COMMIT)
  const found = offsets.get(key)
  const topicId = image.topic(key.topic)?.id
  if (found === undefined || (topicId !== undefined && isOfEarlierTopic(found, topicId))) return undefined
  const { offset: committedOffset, leaderEpoch: committedLeaderEpoch, metadata } = found
  return { partitionIndex: key.partition, committedOffset, committedLeaderEpoch, metadata, errorCode: errorCode.NONE }
}

function nothing(partitionIndex: number, code: ErrorCode = errorCode.NONE): PartitionAnswer {
  return { partitionIndex, committedOffset: -1, committedLeaderEpoch: -1, metadata: '', errorCode: code }
}

/** A version without a group-level error repeats the error for each partition. */
function failure(apiVersion: number, { groupId, topics }: AskedGroup, code: ErrorCode): GroupAnswer {
  if (apiVersion >= GROUP_ERRORS_SINCE) return { groupId, topics: [], errorCode: code }
  const each = (topics ?? []).map(({ name = '', topicId, partitionIndexes }) => ({
    name,
    topicId,
    partitions: partitionIndexes.map((index) => nothing(index, code)),
  }))
  return { groupId, topics: each, errorCode: code }
}
