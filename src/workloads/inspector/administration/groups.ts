/** Commits offsets of the workload's topics for a scratch group, deletes them and the group, and describes the workload's groups. */

import { apis } from '../../../protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { sleep } from '../../../world/sleep.ts'
import type { Inspection } from '../inspection.ts'
import { configure } from './topics.ts'

/** The first lookup may have to create the topic of the offsets. */
const LOOKUPS_MAX = 4
const RETRY_MS = 150
const groupSettings = [
  { name: 'share.auto.offset.reset', value: 'earliest' },
  { name: 'consumer.assignment.interval.ms', value: '0' },
  { name: 'consumer.heartbeat.interval.ms', value: '1' },
]

export async function administerGroups(at: Inspection): Promise<void> {
  const { dice } = at
  const groupId = `scratch-group-${dice.below(1000)}`
  const resource = { resourceType: CONFIG_RESOURCE.group, resourceName: groupId }
  await configure(at, resource, { ...dice.pick(groupSettings), configOperation: CONFIG_OPERATION.set })
  await at.send(apis.listConfigResources, (version) => ({ resourceTypes: version < 1 ? [] : [CONFIG_RESOURCE.group] }))
  const node = await coordinatorOf(at, groupId)
  if (node === undefined) return
  const topics = at.workloadTopics.slice(0, 2).map(({ name, topicId, partitions }) => ({
    name: name ?? '',
    topicId,
    partitions: partitions
      .slice(0, 2)
      .map(({ partitionIndex }) => ({ partitionIndex, committedOffset: dice.below(9), committedMetadata: null })),
  }))
  const commit = { groupId, generationIdOrMemberEpoch: -1, memberId: '', topics }
  await at.send(apis.offsetCommit, () => commit, node)
  const first = topics.slice(0, 1).map(({ name, partitions }) => ({ name, partitions: partitions.slice(0, 1) }))
  await at.send(apis.offsetDelete, () => ({ groupId, topics: first }), node)
  await describeAll(at, node)
  await at.send(apis.deleteGroups, () => ({ groupsNames: [groupId] }), node)
  await at.send(apis.offsetFetch, () => ({ groupId, topics: null }), node, { min: 2, max: 7 })
}

async function coordinatorOf(at: Inspection, key: string): Promise<number | undefined> {
  for (let count = 0; count < LOOKUPS_MAX; count++) {
    const found = await at.send(apis.findCoordinator, () => ({ key }), at.broker(), { min: 0, max: 3 })
    if (found?.errorCode === errorCode.NONE) return found.nodeId
    await sleep(at.world, RETRY_MS)
  }
  return undefined
}

/** Each API is asked for the groups of all types. */
async function describeAll(at: Inspection, node: number): Promise<void> {
  const groupIds = (await at.send(apis.listGroups, () => ({}), node))?.groups.map(({ groupId }) => groupId) ?? []
  if (groupIds.length === 0) return
  const request = { groupIds, includeAuthorizedOperations: at.dice.oneIn(2) }
  await at.send(apis.describeGroups, () => ({ groups: groupIds }), node)
  await at.send(apis.consumerGroupDescribe, () => request, node)
  await at.send(apis.shareGroupDescribe, () => request, node)
}
