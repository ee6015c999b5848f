/** Commits and fetches the offsets of a group. Fetches ask for stable offsets (KIP-447). */

import { apis } from '../../protocol/apis.ts'
import { NO_LEADER_EPOCH } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { OffsetFetchResponse } from '../../protocol/messages/09-offset-fetch.ts'
import { nearestSafeInteger } from '../../protocol/schema.ts'
import type { CoordinatorCalls } from '../coordinator-calls.ts'
import { afterIndefinite, amongOthers, failureOfCode, type Outcome } from '../outcomes.ts'
import type { EndOffset, TopicPartition } from '../topic-partition.ts'

/** The offset of the next record to process. */
export interface CommittedOffset extends EndOffset {
  /** The text that the application stored with the offset. Absent if it is empty. */
  readonly metadata?: string
  /** The leader epoch of the preceding record (KIP-320). Group members commit and use it automatically. */
  readonly leaderEpoch?: number
}

/** The identity under which offsets are committed. A client outside the group has no member id and no generation. */
export interface GroupMetadata {
  readonly groupId: string
  readonly memberId: string
  readonly generation: number
  readonly groupInstanceId: string | null
}

/** Later versions name topics by id. */
const VERSION_MAX = 9

/** Commits the offsets in one request. `done` also receives the first error code, which may concern the membership. */
export function commitOffsets(
  calls: CoordinatorCalls,
  { generation, ...who }: GroupMetadata,
  offsets: readonly CommittedOffset[],
  timeoutMs: number,
  done: (outcome: Outcome<readonly CommittedOffset[]>, code: number) => void,
): void {
  const body = { ...who, generationIdOrMemberEpoch: generation, topics: offsetsByTopic(offsets) }
  const call = { api: apis.offsetCommit, body, versionMax: VERSION_MAX, timeoutMs, codesOf: partitionCodes }
  calls.call({ retriedCodes: [errorCode.REQUEST_TIMED_OUT], ...call }, (failure, response, isUnknown) => {
    if (response === undefined) return done(failure!, errorCode.NONE)
    const codes = partitionCodes(response)
    const code = codes.find((one) => one !== errorCode.NONE) ?? errorCode.NONE
    if (code === errorCode.NONE) return done({ kind: 'ok', value: offsets }, code)
    const refused = failureOfCode(code, `committing offsets of the group ${who.groupId}`, null)
    done(isUnknown ? afterIndefinite(refused) : amongOthers(refused, codes), code)
  })
}

/** The offsets as OffsetCommit and TxnOffsetCommit list them. */
export function offsetsByTopic(offsets: readonly CommittedOffset[]) {
  return [...new Set(offsets.map(({ topic }) => topic))].map((name) => ({
    name,
    partitions: offsets
      .filter(({ topic }) => topic === name)
      .map(({ partition, offset, metadata = '', leaderEpoch = NO_LEADER_EPOCH }) => ({
        partitionIndex: partition,
        committedOffset: offset,
        committedLeaderEpoch: leaderEpoch,
        committedMetadata: metadata,
      })),
  }))
}

/** The error codes of all partitions in a response. */
export function partitionCodes(response: {
  readonly topics: readonly { readonly partitions: readonly { readonly errorCode: number }[] }[]
}): readonly number[] {
  return response.topics.flatMap(({ partitions }) => partitions.map((partition) => partition.errorCode))
}

/**
 * Fetches the offsets of these partitions, or all offsets. Partitions without one are omitted. It waits for open
 * transactions, except with `all-unstable`.
 */
export function fetchOffsets(
  calls: CoordinatorCalls,
  groupId: string,
  partitions: readonly TopicPartition[] | 'all' | 'all-unstable',
  timeoutMs: number,
  done: (outcome: Outcome<readonly CommittedOffset[]>) => void,
): void {
  if (partitions.length === 0) return done({ kind: 'ok', value: [] })
  const requireStable = partitions !== 'all-unstable'
  const topics = typeof partitions === 'string' ? null : indexesByTopic(partitions)
  const body = (version: number) =>
    version >= 8
      ? { groups: [{ groupId, topics }], requireStable }
      : { groupId, topics, requireStable: requireStable && version >= 7 }
  const codesOf = (response: OffsetFetchResponse): readonly number[] => {
    const group = groupIn(response)
    const ofPartitions = group.topics.flatMap((topic) => topic.partitions.map((partition) => partition.errorCode))
    return [group.errorCode, ...ofPartitions]
  }
  const call = { api: apis.offsetFetch, body, versionMax: VERSION_MAX, timeoutMs, codesOf }
  calls.call(call, (failure, response) => {
    if (response === undefined) return done(failure!)
    const code = codesOf(response).find((one) => one !== errorCode.NONE)
    if (code !== undefined) return done(failureOfCode(code, `fetching the offsets of the group ${groupId}`, null))
    const value = groupIn(response).topics.flatMap(({ name, partitions: answers }) =>
      answers
        .filter(({ committedOffset }) => committedOffset >= 0)
        .map(({ partitionIndex, committedOffset, committedLeaderEpoch, metadata }) => ({
          topic: name,
          partition: partitionIndex,
          offset: nearestSafeInteger(committedOffset),
          ...(metadata ? { metadata } : {}),
          ...(topics === null ? {} : { leaderEpoch: committedLeaderEpoch }),
        })),
    )
    done({ kind: 'ok', value })
  })
}

/** The partition indexes of each topic, in order of first appearance. */
export function indexesByTopic(partitions: readonly TopicPartition[]) {
  return [...new Set(partitions.map(({ topic }) => topic))].map((name) => ({
    name,
    partitionIndexes: partitions.filter(({ topic }) => topic === name).map(({ partition }) => partition),
  }))
}

function groupIn(response: OffsetFetchResponse): Pick<OffsetFetchResponse, 'topics' | 'errorCode'> {
  return response.groups[0] ?? response
}
