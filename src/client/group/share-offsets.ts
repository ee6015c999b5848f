/** Admin calls that read and set the start offsets of a share group. */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Decoded } from '../../protocol/schema.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { getOrInsert } from '../../world/maps.ts'
import { CoordinatorCalls } from '../coordinator-calls.ts'
import { afterIndefinite, amongOthers, failureOfCode, type Outcome } from '../outcomes.ts'
import type { Services } from '../services.ts'
import type { EndOffset, TopicPartition } from '../topic-partition.ts'

/** How far a share group is in a partition. */
export interface ShareGroupOffset extends TopicPartition {
  readonly topicId: Uuid
  /** The epoch of the last leader that has served the group. */
  readonly leaderEpoch: number
  /** The stored start offset. Every record below it is finished. As in Kafka, it trails the last acknowledgement. */
  readonly offset: number
  /** How many offsets are not finished. Null if the broker does not know. */
  readonly lag: number | null
}

type Described = Decoded<typeof apis.describeShareGroupOffsets.response>
type Altered = Decoded<typeof apis.alterShareGroupOffsets.response>

/** Partitions without a start offset are left out. */
export function shareGroupOffsets(services: Services, groupId: string): Promise<Outcome<readonly ShareGroupOffset[]>> {
  const partitionsOf = ({ groups }: Described) =>
    groups
      .flatMap(({ topics }) => topics)
      .flatMap(({ topicName: topic, topicId, partitions }) => partitions.map((each) => ({ topic, topicId, ...each })))
  // A partition without a leader has an error too, but only its lag is missing.
  const codesOf = (response: Described) =>
    [...response.groups, ...partitionsOf(response).filter(({ startOffset }) => startOffset < 0)].map(
      (each) => each.errorCode,
    )
  const body = { groups: [{ groupId, topics: null }] }
  const call = { api: apis.describeShareGroupOffsets, body, codesOf }
  return new CoordinatorCalls(services, groupId).ask(call, (response) => {
    const code = codesOf(response).find((each) => each !== errorCode.NONE)
    if (code !== undefined) return failureOfCode(code, `reading the offsets of the group ${groupId}`, null)
    const value = partitionsOf(response).flatMap(
      ({ topic, topicId, partitionIndex: partition, startOffset: offset, leaderEpoch, lag }) =>
        offset < 0 ? [] : { topic, topicId, partition, offset, leaderEpoch, lag: lag < 0 ? null : lag },
    )
    return { kind: 'ok', value }
  })
}

/** The broker creates the group if it is missing, and refuses if it has members. */
export function setShareGroupOffsets(
  services: Services,
  groupId: string,
  offsets: readonly EndOffset[],
): Promise<Outcome<undefined>> {
  const byTopic = new Map<string, { partitionIndex: number; startOffset: number }[]>()
  for (const { topic, partition, offset } of offsets) {
    getOrInsert(byTopic, topic, () => []).push({ partitionIndex: partition, startOffset: offset })
  }
  const resultsOf = (response: Altered) => [response, ...response.responses.flatMap(({ partitions }) => partitions)]
  const call = {
    api: apis.alterShareGroupOffsets,
    body: { groupId, topics: Array.from(byTopic, ([topicName, partitions]) => ({ topicName, partitions })) },
    codesOf: (response: Altered) => resultsOf(response).map((each) => each.errorCode),
  }
  return new CoordinatorCalls(services, groupId).ask(call, (response, isUnknown) => {
    const failed = resultsOf(response).find((each) => each.errorCode !== errorCode.NONE)
    if (failed === undefined) return { kind: 'ok', value: undefined }
    const refused = failureOfCode(failed.errorCode, `setting the offsets of the group ${groupId}`, failed.errorMessage)
    const ofPartitions = call.codesOf(response).slice(1)
    return isUnknown ? afterIndefinite(refused) : amongOthers(refused, ofPartitions)
  })
}
