/** After all faults have ended, a new member of each group of readers must get to the end of the topics that exist. */

import { OFFSETS_TOPIC } from '../../protocol/constants.ts'
import { sleep } from '../../world/sleep.ts'
import { partitionsOf } from '../choices/topic-choices.ts'
import { groupOf } from '../job-queue/groups.ts'
import { drain } from '../job-queue/job-queue.ts'
import { workOff } from '../order-processing/order-processing.ts'
import type { ActorSession, PlannedOperation, PlannedTopic } from '../workload.ts'
import { WorkloadStuck } from '../workload-errors.ts'
import { isOfReader, topicsOf, unrecorded } from './readers.ts'

const LIST_ATTEMPTS = 5
const RETRY_MS = 200

/** `operations` are all those of the plan. @throws {WorkloadStuck} if a group stops making progress */
export async function drainReaders(session: ActorSession, operations: readonly PlannedOperation[]): Promise<void> {
  const readers = operations.filter(isOfReader)
  const byGroup = new Map(readers.map((each) => [each.member?.group ?? groupOf(each.actor), each]))
  const names = topicsOf(session, readers).map(({ name }) => name)
  const isLimited = operations.some(({ settings }) => settings?.['message.max.bytes'] !== undefined)
  if (isLimited && byGroup.size > 0) await makeRoomForGroups(session, [...byGroup.keys()][0]!)
  const finish = ({ actor, member }: PlannedOperation, own: ActorSession): Promise<unknown> => {
    if (member === undefined) return drain(own, groupOf(actor), partitionsOf(own.topics).length)
    const { instance: _, workMs: __, pattern: ___, ...profile } = member
    return workOff(own, profile)
  }
  await Promise.all([...byGroup.values()].map((reader) => onExisting(session, names, (own) => finish(reader, own))))
}

/** As in Kafka, a low `message.max.bytes` also limits the state of groups. This follows the advice that the broker then logs. */
async function makeRoomForGroups({ client, world }: ActorSession, group: string): Promise<void> {
  for (let attempt = 1; attempt <= LIST_ATTEMPTS; attempt++) {
    // The first request for a group creates the topic.
    await client.committedOffsets(group)
    if ((await client.setTopicConfigs(OFFSETS_TOPIC, { 'max.message.bytes': '100000' })).kind === 'changed') return
    await sleep(world, RETRY_MS)
  }
}

/** A late request may still delete a topic, so the work is stuck only if the topics have not changed meanwhile. */
async function onExisting(
  session: ActorSession,
  names: readonly string[],
  work: (session: ActorSession) => Promise<unknown>,
): Promise<void> {
  const topics = await existingTopics(session, names)
  if (topics.length === 0) return
  try {
    await work(unrecorded({ ...session, topics }))
  } catch (error) {
    if (!(error instanceof WorkloadStuck)) throw error
    if (JSON.stringify(await existingTopics(session, names)) === JSON.stringify(topics)) throw error
    await onExisting(session, names, work)
  }
}

async function existingTopics(
  { client, world }: ActorSession,
  names: readonly string[],
): Promise<readonly (PlannedTopic & { readonly topicId: string })[]> {
  for (let attempt = 1; attempt <= LIST_ATTEMPTS; attempt++) {
    const listed = await client.describeTopics()
    if (listed.kind === 'ok') {
      return names
        .flatMap((name) => listed.value.filter((topic) => topic.name === name))
        .map(({ name, topicId, partitions }) => ({ name, topicId, partitions: partitions.length, settings: {} }))
    }
    await sleep(world, RETRY_MS)
  }
  throw new WorkloadStuck('The topics could not be listed, although all faults are healed.')
}
