/** Reads and resets the offsets of a share group, and deletes it. Nothing is retried, and a change returns whether it succeeded. */

import type { TopicPartition } from '../../client/topic-partition.ts'
import { type Api, apis } from '../../protocol/apis.ts'
import { COORDINATOR_KEY_TYPE } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Encodable, Message } from '../../protocol/schema.ts'
import { ZERO_UUID } from '../../protocol/uuid.ts'
import { Requester } from '../actor/requester.ts'
import type { ActorSession } from '../workload.ts'

const TIMEOUT_MS = 5000

export interface Lag extends TopicPartition {
  /** The number of unfinished offsets, or −1 if it is unknown. */
  readonly lag: number
}

/** Returns undefined if the request fails. */
export async function describeLags(session: ActorSession, groupId: string): Promise<readonly Lag[] | undefined> {
  const response = await ask(session, groupId, apis.describeShareGroupOffsets, { groups: [{ groupId, topics: null }] })
  const group = response?.groups[0]
  if (group?.errorCode !== errorCode.NONE) return undefined
  return group.topics.flatMap(({ topicName: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, lag }) => ({ topic, partition, lag })),
  )
}

/** Looks up the group's coordinator and a share coordinator, which creates both internal topics. Members never ask for the latter. */
export async function findCoordinators({ client }: ActorSession, groupId: string): Promise<void> {
  const requester = new Requester(client, TIMEOUT_MS)
  const find = (keyType: number, key: string) =>
    requester.send(apis.findCoordinator, { keyType, coordinatorKeys: [key] })
  await Promise.all([
    find(COORDINATOR_KEY_TYPE.group, groupId),
    find(COORDINATOR_KEY_TYPE.share, `${groupId}:${ZERO_UUID}:0`),
  ])
  requester.close()
}

/** Moves the group back to offset 0. */
export async function rewind(session: ActorSession, groupId: string): Promise<boolean> {
  const topics = session.topics.map(({ name, partitions: length }) => ({
    topicName: name,
    partitions: Array.from({ length }, (_, partitionIndex) => ({ partitionIndex, startOffset: 0 })),
  }))
  const response = await ask(session, groupId, apis.alterShareGroupOffsets, { groupId, topics })
  return (
    response !== undefined && haveSucceeded([response, ...response.responses.flatMap(({ partitions }) => partitions)])
  )
}

/** Deletes the group's offsets. */
export async function forget(session: ActorSession, groupId: string): Promise<boolean> {
  const topics = session.topics.map(({ name }) => ({ topicName: name }))
  const response = await ask(session, groupId, apis.deleteShareGroupOffsets, { groupId, topics })
  return response !== undefined && haveSucceeded([response, ...response.responses])
}

/** Deletes the group. Its next member creates it again. */
export async function deleteGroup(session: ActorSession, groupId: string): Promise<boolean> {
  const response = await ask(session, groupId, apis.deleteGroups, { groupsNames: [groupId] })
  return response !== undefined && haveSucceeded(response.results)
}

function haveSucceeded(results: readonly { readonly errorCode: number }[]): boolean {
  return results.every((result) => result.errorCode === errorCode.NONE)
}

async function ask<Request extends Message, Response extends Message>(
  { client }: ActorSession,
  groupId: string,
  api: Api<Request, Response>,
  body: Encodable<Request>,
) {
  const requester = new Requester(client, TIMEOUT_MS)
  await requester.describeCluster()
  const found = await requester.send(apis.findCoordinator, {
    keyType: COORDINATOR_KEY_TYPE.group,
    coordinatorKeys: [groupId],
  })
  const node = found?.coordinators[0]?.nodeId ?? -1
  const response = node < 0 ? undefined : await requester.send(api, body, { node })
  requester.close()
  return response
}
